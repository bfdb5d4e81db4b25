using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>Who decides about moves on a paper cluster.</summary>
internal interface IPaperPolicy
{
    /// <summary>
    /// Asked at the beginning of every step in which something may begin. A move whose segment is elsewhere by now, or already under way, is left out; so is a transfer to a node that is away or holds no replica.
    /// </summary>
    PaperOrders Decide(PaperMoment moment);
}

/// <summary>What a policy may know at a moment: never a load that is still to come.</summary>
/// <param name="Now">Beginning of the step.</param>
/// <param name="Map">Who owns what.</param>
/// <param name="Members">All members, the lost ones not alive.</param>
/// <param name="SegmentBytes">Bytes per segment.</param>
/// <param name="UnderWay">Moves that wait or run.</param>
/// <param name="Past">Moves that ended within the last day.</param>
/// <param name="PastTransfers">Transfers of leadership within the last day.</param>
/// <param name="Measured">The load of the last step, with that of the minutes before.</param>
/// <param name="Limits">What the cluster may do.</param>
internal sealed record PaperMoment(
    DateTimeOffset Now, ShardMap Map, IReadOnlyList<MemberLoad> Members, IReadOnlyList<long> SegmentBytes, IReadOnlyList<MoveUnderWay> UnderWay,
    IReadOnlyList<PastMove> Past, IReadOnlyList<PastTransfer> PastTransfers, MeasuredLoad Measured, PaperOptions Limits);

/// <summary>What a policy asks for. Transfers of leadership are made at once, before the moves.</summary>
internal readonly record struct PaperOrders(IReadOnlyList<WantedMove> Moves, IReadOnlyList<WantedTransfer> Transfers)
{
    /// <summary>Nothing.</summary>
    public static PaperOrders None => new([], []);
}

/// <summary>Nothing ever moves.</summary>
internal sealed class NoMovesPolicy : IPaperPolicy
{
    /// <inheritdoc/>
    public PaperOrders Decide(PaperMoment moment) => PaperOrders.None;
}

/// <summary>Given orders at a given time: a plan that is looked at.</summary>
internal sealed class GivenPolicy(DateTimeOffset at, PaperOrders orders) : IPaperPolicy
{
    private bool done;

    /// <inheritdoc/>
    public PaperOrders Decide(PaperMoment moment)
    {
        if (done || moment.Now < at)
        {
            return PaperOrders.None;
        }

        done = true;
        return orders;
    }
}
