using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>Finds out whether distance or disk I/O chose the target of a move. It uses none of the search's budget.</summary>
internal sealed class TargetExplainer(LocalSearch search, Valuation current)
{
    private const int MaxRivals = 6;

    /// <summary>Null if load alone chose the target.</summary>
    /// <param name="moves">The best moves, before they are taken.</param>
    /// <param name="targets">The shards that were considered, the emptiest first.</param>
    public TargetChoice? Explain(Subject source, Change[] moves, int[] targets)
    {
        var (placement, from, to) = (search.Current, moves[0].From, moves[0].To);
        var (chosen, price) = (current.Try(moves), search.Price.Of(placement, moves));
        var rivals = targets.Where(shard => shard != from && placement.LeaderOf(shard) is >= 0 and var n && n != placement.LeaderOf(to));
        foreach (var rival in rivals.Take(MaxRivals))
        {
            var instead = Array.ConvertAll(moves, move => move with { To = rival });
            var isDiskBusy = search.Rules.IsClosedByDisk(rival);
            if (!isDiskBusy && search.WhyNot(instead) is not null)
            {
                continue;
            }

            var effect = current.Try(instead);
            isDiskBusy |= effect.Filled is { Subject.Resource: NodeResource.Disk };
            if (effect.Filled is { Subject.Resource: not NodeResource.Disk })
            {
                continue;
            }

            bool IsAsGood(double theirs, double ours) =>
                theirs / search.Price.Of(placement, instead) >= (ours - (1e-6 * Math.Abs(ours))) / price;

            var name = search.Model.Members[placement.LeaderOf(rival)].Member.Name;
            if (isDiskBusy || !IsAsGood(effect.Rank, chosen.Rank))
            {
                // A move that relieves a disk says so anyway.
                if (source.Resource != NodeResource.Disk && IsAsGood(effect.Rank - effect.DiskRank, chosen.Rank - chosen.DiskRank))
                {
                    return new TargetChoice.DiskIo(name);
                }
            }
            else if (IsClearlyNearer(from, to, rival))
            {
                var trips = (MeasuredMicros(from, to), MeasuredMicros(from, rival));
                return new TargetChoice.Distance(name, trips is ( > 0, > 0) ? trips : null);
            }
        }

        return null;
    }

    // A move within a node uses no network, and two nodes of one host differ only in how busy they are.
    private bool IsClearlyNearer(int from, int to, int rival)
    {
        string HostOf(int shard) => search.Model.Members[search.Current.LeaderOf(shard)].Member.Addresses.Host;

        var near = search.Price.RoundTripMicros(search.Current, from, to);
        return near > 0 && search.Price.RoundTripMicros(search.Current, from, rival) >= 2 * near && HostOf(rival) != HostOf(to);
    }

    private int MeasuredMicros(int from, int to) => search.Model.Input.RoundTripMicros.GetValueOrDefault(
        (search.Model.Members[search.Current.LeaderOf(from)].Member.Id, search.Model.Members[search.Current.LeaderOf(to)].Member.Id));
}
