using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Accounts.Core;

/// <summary>The CPU time of one interval on any engine, in microseconds.</summary>
/// <param name="Slots">Including <paramref name="Replication"/>.</param>
/// <param name="Keyless">By command, or by a name of <see cref="CommandLoad"/>.</param>
/// <param name="Slow">The part of the slots' time that slow commands took, by command.</param>
internal sealed record CpuInterval(
    double Total, double Slots, double Replication, IReadOnlyDictionary<string, double> Keyless, IReadOnlyDictionary<string, double> Slow)
{
    public IReadOnlyDictionary<int, LoadRange> Ranges { get; init; } = new Dictionary<int, LoadRange>();

    /// <summary>The part of the slots' time that is inside scripts which the server charges to no slot.</summary>
    public double Scripts { get; init; }
}

/// <summary>Moving means of what a server's CPU is spent on, in millicores. Immutable.</summary>
internal sealed record CpuAccount(
    CpuParts Parts, IReadOnlyDictionary<string, double> Keyless, IReadOnlyDictionary<string, double> Slow,
    IReadOnlyDictionary<int, double> ReadSlots)
{
    private const int MostEntries = 16;

    /// <summary>An entry below this share of the server's CPU is dropped.</summary>
    private const double LeastShare = 0.01;

    /// <summary>With this share of a server's CPU inside scripts, an error in their division can mislead a plan.</summary>
    private const double ScriptShare = 0.1;

    /// <summary>A server's first reading may be of its start or of a bulk load, so the mean of this long is its usual load.</summary>
    private const double LearningSeconds = 120;

    /// <summary>The load without a key that will go on. While slots move key by key, all of it may be that tool's.</summary>
    public double LastingKeyless => Keyless.Keys.Any(name => name is "migrate" or "restore-asking" or "cluster|setslot") ? 0
        : Keyless.Where(entry => !CommandLoad.IsUpkeep(entry.Key)).Sum(entry => entry.Value);

    /// <inheritdoc cref="ServerAccount.SlotRanges"/>
    public IReadOnlyDictionary<int, LoadRange> Ranges { get; init; } = new Dictionary<int, LoadRange>();

    /// <inheritdoc cref="ServerAccount.UsualSlots"/>
    public Baseline UsualSlots { get; init; }

    /// <inheritdoc cref="ServerAccount.UsualKeyless"/>
    public IReadOnlyDictionary<string, Baseline> UsualKeyless { get; init; } = new Dictionary<string, Baseline>();

    /// <inheritdoc cref="CpuInterval.Scripts"/>
    public double Scripts { get; init; }

    private double AgeSeconds { get; init; }

    /// <param name="before">Null at the first interval.</param>
    /// <param name="readSlots">The microseconds of a replica's slots.</param>
    /// <param name="weight">Of this interval, 0..1.</param>
    public static CpuAccount After(
        CpuAccount? before, CpuInterval split, IEnumerable<(int, double)> readSlots, int intervalMs, double weight)
    {
        weight = before is null ? 1 : weight;
        if (before?.Parts is { } mean
            && Baseline.HasJumped([(mean.Slots + mean.Replication, split.Slots / intervalMs)], split.Total / intervalMs))
        {
            weight = Math.Max(weight, Baseline.JumpWeight);
        }

        double Mean(double? old, double micros) => double.Lerp(old ?? 0, micros / intervalMs, weight);

        var (slots, parts) = (split.Slots, before?.Parts);
        parts = new CpuParts(
            Mean(parts?.Slots, slots - split.Replication), Mean(parts?.Keyless, Math.Max(0, split.Total - slots)),
            Mean(parts?.Replication, split.Replication))
        {
            Unexplained = Mean(parts?.Unexplained, split.Keyless[CommandLoad.Unexplained]),
        };
        Dictionary<T, double> Means<T>(IReadOnlyDictionary<T, double>? old, IReadOnlyDictionary<T, double> micros)
            where T : notnull => micros.Keys.Union(old?.Keys ?? [])
            .Select(key => (key, Millicores: Mean(old?.GetValueOrDefault(key), micros.GetValueOrDefault(key))))
            .Where(entry => entry.Millicores > LeastShare * weight * parts.Total).OrderByDescending(entry => entry.Millicores)
            .Take(MostEntries).ToDictionary();

        return new CpuAccount(
            parts, Means(before?.Keyless, split.Keyless), Means(before?.Slow, split.Slow),
            Means(before?.ReadSlots, readSlots.ToDictionary()))
        {
            Ranges = split.Ranges,
            Scripts = Mean(before?.Scripts, split.Scripts),
        };
    }

    /// <summary>The same with the baselines of an earlier account, brought up to date. The first account is its own baseline.</summary>
    public CpuAccount WithBaselines(CpuAccount? before, double seconds, DateTimeOffset now)
    {
        Baseline Next(Baseline? old, double load) => old?.After(load, Parts.Total, seconds, now) ?? new Baseline(load);

        var (slots, age) = (Parts.Slots + Parts.Replication, seconds + (before?.AgeSeconds ?? 0));
        var usual = Next(before?.UsualSlots, slots);
        return this with
        {
            AgeSeconds = age,
            UsualSlots = age is > 0 and < LearningSeconds ? usual with { Usual = double.Lerp(usual.Usual, slots, seconds / age) } : usual,
            UsualKeyless = Keyless.Keys.Union(before?.UsualKeyless.Keys ?? []).Take(2 * MostEntries)
                .ToDictionary(name => name, name => Next(before?.UsualKeyless.GetValueOrDefault(name), Keyless.GetValueOrDefault(name))),
        };
    }

    public ServerAccount AddTo(ServerAccount account) => account with
    {
        Cpu = Parts,
        LastingKeyless = LastingKeyless,
        KeylessCommands = Ranked(Keyless),
        SlowCommands = Ranked(Slow),
        ReadSlots = ReadSlots,
        SlotRanges = Ranges,
        EstimatesScripts = Scripts > ScriptShare * Parts.Total,
        BaselineSeconds = AgeSeconds,
        UsualSlots = UsualSlots,
        UsualKeyless = UsualKeyless,
    };

    private static List<CommandLoad> Ranked(IReadOnlyDictionary<string, double> commands) =>
        [.. commands.OrderByDescending(command => command.Value).Select(command => new CommandLoad(command.Key, command.Value))];
}
