using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Optional for an <see cref="IFleet"/>: the checks that guard its moves, and the override of one of them.</summary>
internal interface IMoveSafety
{
    /// <summary>Every check, judged on the last poll.</summary>
    IReadOnlyList<MigrationCheck> Checks();

    /// <summary>Why moves between these shards would lower the redundancy of slots; null if none would.</summary>
    FewerCopies? FewerCopiesOf(string planHash, IEnumerable<(ShardId From, ShardId To)> moves);

    /// <summary>Why a check would refuse any move between two shards, with the remedy; null if none would.</summary>
    string? WhyRefused(ShardId from, ShardId to, bool acceptsFewerCopies);

    /// <summary>Lets the moves of one plan lower redundancy.</summary>
    Task<FleetAnswer> AcceptFewerCopiesAsync(string planHash, CancellationToken cancellation);
}
