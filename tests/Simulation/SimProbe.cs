using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.Simulation;

/// <summary>Gives the run on the calling thread the thresholds of its seed, and counts its rare paths.</summary>
internal sealed class SimProbe : IProbe
{
    private static readonly SimProbe Instance = new();

    [ThreadStatic]
    private static Run? current;

    /// <summary>The paths that a range of seeds has to reach. The others belong to the drivers, which only real nodes have.</summary>
    public static RarePath[] Expected(SimOptions options) => options.Corrupts ? [RarePath.Repair]
        : options.MigrationEveryMs > 400 ? [RarePath.RollbackWindowEnded]
        : [RarePath.RollbackWindowEnded, RarePath.EffectLogOverflow, RarePath.MigrationForgotten];

    public static Verdict Judge(SimOptions options, PathCounts counts)
    {
        Probe.Attached = Instance;
        var run = current = new Run(options, new PathTally(cell => counts.Add(cell, 1)));
        try
        {
            // The simulator's segments are tiny, so its own limits are the upper bounds.
            var (own, drawn) = (options.Migration, new MigrationOptions());
            var migration = own with
            {
                MaxLogEntries = Math.Min(own.MaxLogEntries, drawn.MaxLogEntries),
                WindowMessages = Math.Min(own.WindowMessages, drawn.WindowMessages),
            };
            return Verdict.Of(options with { Migration = migration, RestartsAtEnd = true }, world => run.World = world);
        }
        finally
        {
            current = null;
        }
    }

    // A simulated log is never compacted, so the replay of a FLUSHALL needs all owners.
    public int? SeedOf(string threshold, bool isReplicated) =>
        current is not { Options: var options } || (options.Aims && threshold == nameof(OwnershipHistory.MaxChanges)) ? null : options.Seed;

    public void Hit(RarePath path) => current?.Tally.Hit(path, current.World?.Now ?? 0);

    private sealed record Run(SimOptions Options, PathTally Tally)
    {
        public World? World { get; set; }
    }
}
