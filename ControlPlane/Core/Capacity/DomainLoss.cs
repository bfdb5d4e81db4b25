using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>The worst loss of nodes that fail together, within the outlook, at today's size and placement.</summary>
/// <param name="Name">The host or zone whose loss is worst.</param>
/// <param name="Utilisation">The CPU peak of the busiest node that takes over, as a ratio of its capacity; NaN if there is none.</param>
/// <param name="At">The time of that peak.</param>
internal sealed record DomainLoss(LossOutcome Outcome, string Name, double Utilisation, DateTimeOffset At)
{
    /// <summary>Null if no domain holds a copy of a segment.</summary>
    /// <param name="traffic">A factor on the load of each step.</param>
    /// <param name="domainOf">Empty for a node that belongs to none.</param>
    public static DomainLoss? Worst(ScoreBoard board, Func<int, double> traffic, Func<MemberLoad, string> domainOf)
    {
        var (alive, owned) = (Placement.Alive(board.Members), OwnedSegments.Of(board.Map));
        var shards = board.Map.Shards.Where(shard => owned.Of(shard.Id).Length > 0).ToList();
        var members = board.Members.Zip(board.Nodes).ToDictionary(node => node.First.Member.Id);
        var isRaft = board.Members.All(member => member.IsPrimary is null);
        var losses = new List<DomainLoss>();
        foreach (var domain in board.Members.Where(member => member.Alive).GroupBy(domainOf).Where(domain => domain.Key.Length > 0))
        {
            var left = alive.Except(domain.Select(member => member.Member.Id)).ToHashSet();
            var hit = shards.FindAll(shard => shard.Replicas.Any(node => alive.Contains(node) && !left.Contains(node)));

            // A Valkey or Redis Cluster elects a successor by a majority of its primaries.
            var electors = shards.Count(shard => left.Contains(Placement.LeaderOf(shard, alive)));
            if (hit.Exists(shard => shard.Replicas.Count(left.Contains) is var copies
                && (isRaft ? 2 * copies <= shard.Replicas.Length : copies == 0 || 2 * electors <= shards.Count)))
            {
                losses.Add(
                    new DomainLoss(LossOutcome.Unavailable, domain.Key, double.NaN, members[domain.First().Member.Id].Second.PeakAt));
                continue;
            }

            foreach (var taken in hit.SelectMany(shard => Changes(shard, alive, left, id => members[id].First)).GroupBy(c => c.Node))
            {
                var sums = taken.Select(change => (
                    change, Lead: LoadSum.Of(board.Field, LoadRole.Lead, owned.Of(change.Shard)),
                    Follow: LoadSum.Of(board.Field, LoadRole.Follow, owned.Of(change.Shard)))).ToList();
                var (node, score) = members[taken.Key];
                double LoadAt(int k) =>
                    score.PerStep[k] + sums.Sum(sum => (sum.change.Lead * sum.Lead.Score(k)) + (sum.change.Follow * sum.Follow.Score(k)));

                var (step, load) = Enumerable.Range(0, board.Field.StepCount).Select(k => (k, Load: traffic(k) * LoadAt(k)))
                    .MaxBy(p => p.Load);
                var ratio = node.Member.Capacity.CpuMillicores is > 0 and var capacity ? load / capacity : double.NaN;
                losses.Add(
                    new DomainLoss(ratio > 1 ? LossOutcome.Saturates : LossOutcome.Survives, domain.Key, ratio, board.Field.Starts[step]));
            }
        }

        return losses.MaxBy(loss => (loss.Outcome, loss.Utilisation));
    }

    /// <summary>What the remaining copies of a shard take on, in multiples of its leader's and of one follower's load.</summary>
    private static IEnumerable<(NodeId Node, ShardId Shard, double Lead, double Follow)> Changes(
        ShardInfo shard, IReadOnlySet<NodeId> alive, HashSet<NodeId> left, Func<NodeId, MemberLoad> memberOf)
    {
        var (before, after) = (Placement.LeaderOf(shard, alive), Placement.LeaderOf(shard, left));
        var replicas = shard.Replicas.Where(node => node != before && alive.Contains(node)).ToList();
        var remaining = replicas.FindAll(node => node != after && left.Contains(node));

        // The reads of a replica that fails or is promoted go to the remaining ones, or else to the primary.
        var reads = replicas.Except(remaining).Sum(node => memberOf(node).ReadShare);
        var promoted = after == before ? 0 : 1;
        return remaining.Where(_ => reads > 0).Select(node => (node, shard.Id, 0.0, reads / remaining.Count))
            .Concat(promoted + reads > 0 ? [(after, shard.Id, promoted, (remaining.Count == 0 ? reads : 0) - promoted)] : []);
    }
}
