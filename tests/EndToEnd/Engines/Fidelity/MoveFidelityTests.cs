using System.Globalization;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>Whether a move is done or refused, every acknowledged write is on the slots' owner and on its replica afterwards.</summary>
public sealed class MoveFidelityTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, FuzzCase> Triggers = new()
    {
        ["a script in a transaction"] = Using("incr", "rpush") with { Forms = [CallForm.Mixed] },
        ["MSETEX"] = Using("msetex", "append"),
        ["several databases"] = Using("incr") with { Databases = 2 },
        ["min-replicas-to-write"] = Using("rpush") with { NeedsReplicaToWrite = true, LinkDrops = 3 },
        ["a disabled command"] = Using("hset") with { Disabled = "RESTORE" },
        ["trimmed pending entries"] = Using("xreadgroup", "xtrim") with { HasLargeKeys = true },
        ["a full target"] = Using("incr") with { HasFullTarget = true },
    };

    public static TheoryData<Engine, string> KnownLosses => new()
    {
        { Engine.Valkey, "a script in a transaction" },
        { Engine.Valkey, "MSETEX" },
        { Engine.Redis8, "MSETEX" },
        { Engine.Valkey, "several databases" },
        { Engine.Redis8, "min-replicas-to-write" },
        { Engine.Redis8, "a disabled command" },
        { Engine.Valkey, "trimmed pending entries" },
        { Engine.Valkey, "a full target" },
    };

    /// <summary>Three seeds on each engine, unless the environment names a range.</summary>
    public static MatrixTheoryData<Engine, int> Seeds => new(
        [Engine.Valkey, Engine.Redis8], Enumerable.Range(Setting("SHARDCONSOLE_SOAK_FIRST", 1), Setting("SHARDCONSOLE_SOAK_CASES", 3)));

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(KnownLosses))]
    public Task A_known_defect_of_the_engine_loses_nothing(Engine engine, string trigger) => MoveAsync(engine, Triggers[trigger]);

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public Task A_drawn_workload_loses_nothing(Engine engine, int seed) => MoveAsync(engine, FuzzCase.Draw(engine, seed));

    private static FuzzCase Using(params string[] commands) => new(1) { Includes = command => commands.Contains(command.Name) };

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : otherwise;

    private static async Task<MigrationStatus> EndOfMoveAsync(FuzzRun run, Steering steering)
    {
        var move = await steering.MoveAsync(0, run.Cluster.B);
        await steering.UntilAsync(move, "it has started", status => status.Phase != MigrationPhase.Preparing);
        await run.DropReplicaLinksAsync();
        return await steering.UntilAsync(move, "it has ended", status => status.Phase.IsEnded());
    }

    private async Task MoveAsync(Engine engine, FuzzCase drawn)
    {
        await using var run = await FuzzRun.StartAsync(engine, drawn);
        await using var steering = await Steering.StartAsync(run.Cluster, options =>
        {
            options.AllowEvictionPercent = drawn.HasFullTarget ? 20 : 0;

            // A further attempt can wait for the workload's own errors to fall, which they never do.
            options.MoveDeadlineSeconds = 60;
        });
        output.WriteLine(run.Case.ToString());

        var ended = await run.DuringAsync(() => EndOfMoveAsync(run, steering));

        output.WriteLine($"{ended.Phase}: {ended.Log[^1].Reason}");
        await run.AssertNoDifferenceAsync();

        // A move that has lost nothing must not fail its verification either.
        var hasMoved = await run.Cluster.OwnerOfAsync(0) == run.Cluster.B;
        Assert.Equal(hasMoved, ended.Phase == MigrationPhase.Done);
    }
}
