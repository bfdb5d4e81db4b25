using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>What M's leader owes to the world.</summary>
/// <param name="Proposals">Commands for M's own log, in this order. A refused one is forgotten; it comes again while it is needed.</param>
/// <param name="Messages">For the leaders of shards.</param>
/// <param name="Reads">Read-index requests to make of M's Raft core; when one is confirmed and applied: <see cref="MetaLeaderCore.OnRead"/>.</param>
internal sealed record MetaWork(IReadOnlyList<MetaCommand> Proposals, IReadOnlyList<ShardMessage> Messages, IReadOnlyList<ulong> Reads)
{
    public static readonly MetaWork None = new([], [], []);
}
