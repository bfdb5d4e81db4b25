using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>The causes of a node, whose shares are of <paramref name="Millicores"/>.</summary>
internal sealed record NodeCauses(double Millicores, IReadOnlyList<HeatCause> Causes);

/// <summary>Ranks causes by their excess over their usual load and over the same cause on the node's peers.</summary>
internal static class CauseRanking
{
    /// <summary>What has changed counts three times as much as what only sets a node apart.</summary>
    private const double ChangeWeight = 0.75;

    /// <summary>With less excess in all, nothing stands out, and the largest share comes first.</summary>
    private const double LeastExcess = 0.05;

    private const double Noise = 0.01;

    /// <summary>With a larger share, another tool probably sends the commands of ShardConsole's polls too.</summary>
    private const double MostPollShare = 0.5;

    public static List<HeatCause> Of(NodeCauses node, IReadOnlyList<NodeCauses> peers)
    {
        // A slot that has only kept pace with all the others is not what changed.
        var pace = PaceOf(node);
        var causes = node.Causes.Select(c => Judge(c, FollowsTraffic(c) ? pace : 1, OnPeers(c, peers) / node.Millicores)).ToList();

        // When traffic rises on all servers, that part of every slot's load belongs to the even rise.
        if (peers.Select(PaceOf).Order().ElementAtOrDefault((peers.Count - 1) / 2) is > 1 and var common && pace > 1)
        {
            var inStep = (1 - (1 / common)) * causes.Where(FollowsTraffic).Sum(c => c.Share);
            causes = causes.ConvertAll(c => FollowsTraffic(c) ? c with { Excess = c.Excess / common } : c)
                .ConvertAll(c => IsEven(c) ? c with { Excess = c.Excess + (ChangeWeight * inStep) } : c);
        }

        // Many slots together have to outweigh all that can be named, or a few hot keys would each lose to them.
        var (even, named) = (causes.Where(IsEven).Sum(c => c.Excess), causes.Where(c => !IsEven(c)).Sum(c => c.Excess));
        var standsOut = even >= LeastExcess || named >= LeastExcess;
        double? Rank(HeatCause cause) => !standsOut || cause.Excess < Noise || (IsEven(cause) && even <= named) ? 0 : cause.Excess;

        double? Together(HeatCause cause) => causes.Where(cause.RoseWith).DefaultIfEmpty(cause).Sum(Rank);
        return WithTies([.. causes.OrderByDescending(Together).ThenByDescending(Rank).ThenByDescending(cause => cause.Share)]);
    }

    /// <summary>Whether the first cause is the main one even without a baseline: it is new, or its kind takes most of the CPU.</summary>
    public static bool IsEvident(IReadOnlyList<HeatCause> ranked) => ranked is [var first, ..]
        && (first is { IsNew: true, Since: not null } || ranked.Where(cause => cause.Kind == first.Kind).Sum(cause => cause.Share) > 0.5);

    // A small remainder says nothing about the pace of the named slots.
    private static double PaceOf(NodeCauses node) =>
        node.Causes.FirstOrDefault(IsEven) is { UsualShare: > 0 } spread && HasRisen(spread, 1)
        && node.Causes.Where(FollowsTraffic).GroupBy(c => c.Slot is null).All(part => 2 * spread.Share > part.Sum(c => c.Share))
            ? spread.Share!.Value / spread.UsualShare.Value : 1;

    private static bool FollowsTraffic(HeatCause cause) => cause.Slot is not null || cause.Kind == CauseKind.Replication;

    private static bool IsEven(HeatCause cause) => cause.Kind is CauseKind.Spread or CauseKind.Unknown;

    // An estimate that drifts within its own range has not risen.
    private static bool HasRisen(HeatCause cause, double pace) =>
        cause.Since is not null && cause.Share > Baseline.Rise * pace * cause.UsualShare && !(cause.ShareLow < cause.UsualShare);

    private static HeatCause Judge(HeatCause cause, double pace, double onPeers)
    {
        // Our own polls get more frequent when something else has changed. A node's idle work is an estimate that drifts.
        if ((CommandLoad.IsPoll(cause.Command) && cause.Share < MostPollShare) || cause.Command == NodeWork.Raft)
        {
            return cause with { Excess = 0, Since = null };
        }

        var (share, hasRisen) = (cause.Share!.Value, HasRisen(cause, pace));
        var overUsual = hasRisen ? share - (pace * cause.UsualShare!.Value) : 0;

        // Even load that has not risen yields to anything that stands out, however idle the peers are.
        var overPeers = IsEven(cause) && !hasRisen ? 0 : Math.Max(0, share - onPeers);
        return cause with { Excess = double.Lerp(overPeers, overUsual, ChangeWeight), Since = hasRisen ? cause.Since : null };
    }

    // The median, in millicores.
    private static double OnPeers(HeatCause cause, IReadOnlyList<NodeCauses> peers) => peers
        .Select(peer => peer.Millicores * peer.Causes
            .Where(same => (same.Kind, same.Command, same.Slot) == (cause.Kind, cause.Command, cause.Slot)).Sum(same => same.Share ?? 0))
        .Order().ElementAtOrDefault((peers.Count - 1) / 2);

    private static List<HeatCause> WithTies(List<HeatCause> ranked)
    {
        bool Overlaps(HeatCause cause) => cause.ShareHigh >= ranked[0].ShareLow && (cause.Since is null) == (ranked[0].Since is null);

        return ranked.Count(Overlaps) > 1 ? ranked.ConvertAll(cause => cause with { Tied = Overlaps(cause) }) : ranked;
    }
}
