using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>What the loss of a primary leads to, in ascending severity.</summary>
internal enum LossOutcome
{
    Survives,

    /// <summary>Its successor needs more CPU than it has.</summary>
    Saturates,

    /// <summary>No replica can take over, or too few remain to elect one.</summary>
    Unavailable,
}

/// <summary>The worst loss of one primary within the outlook, at today's size and placement.</summary>
/// <param name="Primary">The name of the primary whose loss is worst.</param>
/// <param name="Utilisation">The CPU peak of its busiest successor, as a ratio of its capacity; NaN if there is none.</param>
/// <param name="At">The time of that peak.</param>
internal sealed record PrimaryLoss(LossOutcome Outcome, string Primary, double Utilisation, DateTimeOffset At)
{
    /// <summary>A Valkey or Redis Cluster elects a successor by a majority of its primaries.</summary>
    private const int Electors = 3;

    /// <summary>Null if no primary owns a segment.</summary>
    /// <param name="traffic">A factor on the load of each step.</param>
    public static PrimaryLoss? Worst(ScoreBoard board, Func<int, double> traffic)
    {
        var (alive, owned, field) = (Placement.Alive(board.Members), OwnedSegments.Of(board.Map), board.Field);
        var members = board.Members.Zip(board.Nodes).ToDictionary(node => node.First.Member.Id);
        var shards = board.Map.Shards.Where(shard => owned.Of(shard.Id).Length > 0).ToList();
        var isRaft = board.Members.All(member => member.IsPrimary is null);
        var losses = new List<PrimaryLoss>();
        foreach (var led in shards.GroupBy(shard => Placement.LeaderOf(shard, alive)).Where(led => alive.Contains(led.Key)))
        {
            var (name, left) = (members[led.Key].First.Member.Name, alive.Where(node => node != led.Key).ToHashSet());
            if (led.Any(shard => shard.Replicas.Count(left.Contains) is var copies
                && (isRaft ? 2 * copies <= shard.Replicas.Length : copies == 0 || shards.Count < Electors)))
            {
                losses.Add(new PrimaryLoss(LossOutcome.Unavailable, name, double.NaN, members[led.Key].Second.PeakAt));
                continue;
            }

            foreach (var taken in led.GroupBy(shard => Placement.LeaderOf(shard, left)))
            {
                int[] segments = [.. taken.SelectMany(shard => owned.Of(shard.Id))];
                var (lead, follow) = (LoadSum.Of(field, LoadRole.Lead, segments), LoadSum.Of(field, LoadRole.Follow, segments));
                var (successor, score) = members[taken.Key];
                var (step, load) = Enumerable.Range(0, field.StepCount)
                    .Select(k => (k, Load: traffic(k) * (score.PerStep[k] - follow.Score(k) + lead.Score(k)))).MaxBy(peak => peak.Load);
                var ratio = successor.Member.Capacity.CpuMillicores is > 0 and var capacity ? load / capacity : double.NaN;
                losses.Add(new PrimaryLoss(ratio > 1 ? LossOutcome.Saturates : LossOutcome.Survives, name, ratio, field.Starts[step]));
            }
        }

        return losses.MaxBy(loss => (loss.Outcome, loss.Utilisation));
    }
}
