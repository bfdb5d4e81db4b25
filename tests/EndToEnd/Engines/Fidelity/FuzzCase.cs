namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>A cluster and a workload. Each seed leaves out most features, because one trigger of a refusal would hide all others.</summary>
internal sealed record FuzzCase(int Seed)
{
    /// <summary>These lead to a hold or a refusal, and most seeds are to test the jobs without either.</summary>
    private static readonly string[] Rare = ["msetex", "pfdebug", "move", "group module", "group stream"];

    /// <summary>Chooses the workload's commands among those that the server lists.</summary>
    public Func<WriteCommand, bool> Includes { get; init; } = _ => true;

    /// <summary>The chosen commands, once the server has listed them.</summary>
    public IReadOnlyList<WriteCommand> Commands { get; init; } = [];

    public CallForm[] Forms { get; init; } = [CallForm.Alone];

    public int Databases { get; init; } = 1;

    /// <summary>The workload has run before the move begins.</summary>
    public bool WarmsUp { get; init; } = true;

    public bool HasLargeKeys { get; init; }

    public bool HasExpiringKeys { get; init; }

    /// <summary>How often the target's replica loses its link during the move.</summary>
    public int LinkDrops { get; init; }

    public bool DropsForceFullSync { get; init; }

    public bool NeedsReplicaToWrite { get; init; }

    /// <summary>A command that no server has.</summary>
    public string? Disabled { get; init; }

    public bool HasFullTarget { get; init; }

    public bool HasFullSource { get; init; }

    public static FuzzCase Draw(Engine engine, int seed)
    {
        var random = new Random(seed);
        bool OneIn(int cases) => random.Next(cases) == 0;

        var choices = new Dictionary<string, bool>();
        bool Chosen(string name) =>
            choices.TryGetValue(name, out var chosen) ? chosen : choices[name] = Rare.Contains(name) ? OneIn(4) : !OneIn(4);

        CallForm[] forms = [.. Enum.GetValues<CallForm>().Where(form => OneIn(form == CallForm.Mixed ? 6 : 3))];
        return new FuzzCase(seed)
        {
            Forms = forms is [] ? [CallForm.Alone] : forms,
            Databases = engine == Engine.Valkey && OneIn(8) ? 3 : 1,
            HasLargeKeys = OneIn(2),
            HasExpiringKeys = OneIn(2),
            LinkDrops = OneIn(2) ? random.Next(1, 4) : 0,
            DropsForceFullSync = OneIn(3),
            NeedsReplicaToWrite = OneIn(12),
            Disabled = OneIn(20) ? new[] { "RESTORE", "HMSET", "XSETID" }[random.Next(3)] : null,
            HasFullTarget = OneIn(12),
            HasFullSource = OneIn(10),
            Includes = command => command.Name == "set" || (Chosen($"group {command.Group}") && Chosen(command.Name)),
        };
    }

    public override string ToString() =>
        $"seed {Seed}: {string.Join(", ", Forms)}; {Databases} databases; large keys {HasLargeKeys}; expiring keys {HasExpiringKeys}; "
        + $"{LinkDrops} link drops, full sync {DropsForceFullSync}; min-replicas {NeedsReplicaToWrite}; disabled {Disabled ?? "none"}; "
        + $"full target {HasFullTarget}, source {HasFullSource}; {string.Join(' ', Commands.Select(command => command.Name))}";
}
