using System.Globalization;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

/// <summary>Whether a plan still holds. The epoch is information only: what counts is what the plan rests on.</summary>
internal static class PlanPreconditionCheck
{
    /// <summary>Difference of a peak that never makes a plan stale, mcore.</summary>
    private const double NegligibleMillicores = 5;

    /// <summary>Each shard's newest predicted peak, with the moves under way counted as done.</summary>
    public static IReadOnlyDictionary<ShardId, double> ShardPeaks(ScoreBoard board, IReadOnlyList<MoveUnderWay> underWay)
    {
        var placement = Evaluation.Of(new PlanningInput(board.MadeAt, board, []) { UnderWay = underWay });
        return board.Map.Shards.Zip(placement.Model.Subjects).ToDictionary(s => s.First.Id, s => placement.Scores(s.Second).Max());
    }

    /// <summary>The failed preconditions in words; empty when the plan holds.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="map">The map in force.</param>
    /// <param name="alive">Members that are alive.</param>
    /// <param name="shardPeaks">Newest predicted peak per shard, mcore, moves under way of *other* plans counted as done; a missing shard is not judged.</param>
    /// <param name="underWay">Moves that run or wait in other plans.</param>
    /// <param name="constraints">What operators have forbidden by now.</param>
    /// <param name="finished">Moves of this plan that have started or are done (by number): their segments may have changed owner.</param>
    public static IReadOnlyList<string> Failures(
        Plan plan, ShardMap map, IReadOnlySet<NodeId> alive, IReadOnlyDictionary<ShardId, double> shardPeaks,
        IReadOnlyList<MoveUnderWay> underWay, IReadOnlySet<int>? finished = null, IReadOnlyList<PlanConstraint>? constraints = null)
    {
        var failures = new List<string>();
        var forbidden = new PlanConstraints(constraints ?? []);
        foreach (var move in plan.Moves)
        {
            if (finished?.Contains(move.Number) != true)
            {
                CheckOwner(move, map, underWay, failures);
            }
        }

        foreach (var transfer in plan.Transfers)
        {
            if (finished?.Contains(transfer.Number) != true && map.Find(transfer.Shard) is { } led)
            {
                CheckLeader(transfer, led, map.Epoch, failures);
            }
        }

        foreach (var one in plan.Replacements)
        {
            if (finished?.Contains(one.Number) != true && map.Find(one.Shard) is { } held)
            {
                failures.AddRange(WhyNot(one, held, map.Epoch, alive));
            }
        }

        failures.AddRange(Enumerable.Range(1, plan.ActionCount).Where(n => finished?.Contains(n) != true).SelectMany(n => Forbidden(plan, n, map, forbidden)));

        foreach (var shard in plan.Preconditions.ShardsUsed)
        {
            if (map.Find(shard) is null)
            {
                failures.Add($"shard {shard} is no longer in the map (epoch {map.Epoch})");
            }
        }

        foreach (var member in plan.Preconditions.MembersUsed)
        {
            if (!alive.Contains(member))
            {
                failures.Add($"node {member} is down");
            }
        }

        // Once moves have landed, the peaks differ because of them.
        if (finished is null || finished.Count == 0)
        {
            CheckPeaks(plan, shardPeaks, failures);
        }

        return failures;
    }

    private static void CheckLeader(LeaderTransfer transfer, ShardInfo shard, ulong epoch, List<string> failures)
    {
        if (shard.PreferredLeader != transfer.From)
        {
            failures.Add($"epoch {epoch}: {shard.Id} is led by {shard.PreferredLeader}, the plan takes it from {transfer.From}");
        }
        else if (!shard.Replicas.Contains(transfer.To))
        {
            failures.Add($"epoch {epoch}: {transfer.To} no longer has a replica of {shard.Id}");
        }
    }

    private static IEnumerable<string> WhyNot(ReplicaReplacement one, ShardInfo shard, ulong epoch, IReadOnlySet<NodeId> alive)
    {
        if (!shard.Replicas.Contains(one.From))
        {
            yield return $"epoch {epoch}: {one.From} no longer has a replica of {shard.Id}";
        }

        if (shard.Replicas.Contains(one.To))
        {
            yield return $"epoch {epoch}: {one.To} already has a replica of {shard.Id}";
        }

        if (one.Cause == ReplacementCause.Dead && alive.Contains(one.From))
        {
            yield return $"node {one.From} is up again";
        }
    }

    /// <summary>Nodes that have less memory left than the moves of a plan bring them, in words; empty where all have room.</summary>
    /// <param name="board">Newest scores; what is not measured or not limited has room.</param>
    /// <param name="begun">Moves that have begun, by number: their room is taken already.</param>
    public static IEnumerable<string> WithoutRoom(Plan plan, ScoreBoard board, IReadOnlySet<int> begun)
    {
        foreach (var (member, score) in board.Members.Zip(board.Nodes))
        {
            var coming = plan.Moves.Where(m => !begun.Contains(m.Number) && board.Map.Find(m.To)?.Replicas.Contains(member.Member.Id) == true).Sum(m => m.Bytes);
            if (coming > 0 && coming - Freed(plan, board.Map, member) > score.MemoryHeadroomBytes)
            {
                yield return $"{member.Member.Name} has {Words.Bytes((long)Math.Max(0, score.MemoryHeadroomBytes))} of memory left for moves, but the plan adds {Words.Bytes(coming)}";
            }
        }
    }

    /// <summary>The bytes that will leave a server, if the plan may count on their memory. Only one that evens out does.</summary>
    public static long Freed(Plan plan, ShardMap map, MemberLoad server) => plan.Kind == BalancePlanner.Kind && server.ReusesMemory
        ? plan.Moves.Where(m => map.OwnerOf(m.Segment) == m.From && map.Find(m.From)!.Replicas.Contains(server.Member.Id)).Sum(m => m.Bytes)
        : 0;

    /// <summary>Which constraints are against an action of a plan, in words; empty where none is. What an operator forbids after a plan was made holds for that plan too, also while it runs.</summary>
    /// <param name="number">Of the move, the transfer or the replacement.</param>
    /// <param name="abandoned">Moves of the plan that will not happen, by number. Their segments stay where they are.</param>
    public static IReadOnlyList<string> Forbidden(
        Plan plan, int number, ShardMap map, PlanConstraints forbidden, IReadOnlySet<int>? abandoned = null)
    {
        if (number > plan.Moves.Length)
        {
            var to = plan.TransferOf(number)?.To ?? plan.ReplacementOf(number)?.To;
            return to is { } node && forbidden.WhyExcluded(node) is { } no ? [$"node {node} {no}"] : [];
        }

        var failures = new List<string>();
        var move = plan.Moves[number - 1];
        if (forbidden.WhyPinned(move.Segment) is { } pinned)
        {
            failures.Add($"segment {move.Segment} is {pinned}");
        }

        foreach (var replica in map.Find(move.To)?.Replicas ?? [])
        {
            if (forbidden.WhyExcluded(replica) is { } excluded)
            {
                failures.Add($"node {replica}, which holds a replica of {move.To}, {excluded}");
            }
        }

        var going = plan.Moves.Where(m => abandoned?.Contains(m.Number) != true);
        ShardId? Then(SegmentId other) => going.FirstOrDefault(m => m.Segment == other)?.To ?? (other.Value < map.SegmentCount ? map.OwnerOf(other) : null);
        if (forbidden.WhyApart(move.Segment, other => Then(other) == move.To) is { } apart)
        {
            failures.Add($"segment {move.Segment} cannot move to {move.To}: {apart}");
        }

        foreach (var constraint in forbidden.All.Where(c => c.Kind == ConstraintKind.Together && c.Segments.Contains(move.Segment)))
        {
            // Who stays behind; one that the plan takes along may have gone already.
            foreach (var other in constraint.Segments.Order().Where(o => o != move.Segment && o.Value < map.SegmentCount && map.OwnerOf(o) == move.From && !going.Any(m => m.Segment == o && m.To == move.To)).Take(1))
            {
                failures.Add($"segment {move.Segment} cannot leave {move.From} alone: the constraint “{constraint.Name}” keeps it together with segment {other}");
            }
        }

        return failures;
    }

    private static void CheckOwner(Move move, ShardMap map, IReadOnlyList<MoveUnderWay> underWay, List<string> failures)
    {
        if (move.Segment.Value >= map.SegmentCount)
        {
            failures.Add($"segment {move.Segment} is not in the map (0..{map.SegmentCount - 1})");
            return;
        }

        var owner = map.OwnerOf(move.Segment);
        if (owner != move.From)
        {
            failures.Add($"epoch {map.Epoch}: segment {move.Segment} belongs to {owner}, the plan moves it from {move.From}");
        }

        var other = underWay.FirstOrDefault(m => m.Segment == move.Segment);
        if (other is not null)
        {
            failures.Add(other.HasArrived ? $"segment {move.Segment} has moved from {other.From} to {other.To} and is in its rollback window"
                : $"segment {move.Segment} is already moving from {other.From} to {other.To}");
        }
    }

    // What would make the plan wrong: that those it relieves need it no more, or that those who take on, or are handed over, get more by themselves. How much is
    // measured by the threshold, or by a peak above it: a shard far below it may double without any harm.
    private static void CheckPeaks(Plan plan, IReadOnlyDictionary<ShardId, double> shardPeaks, List<string> failures)
    {
        var preconditions = plan.Preconditions;
        var gives = plan.Moves.Select(m => m.From).Concat(plan.Transfers.Select(t => t.Shard)).ToHashSet();
        var takes = plan.Moves.Select(m => m.To).Concat(plan.Transfers.Select(t => t.Shard)).ToHashSet();
        for (var i = 0; i < preconditions.ShardsUsed.Length && i < preconditions.ShardPeaks.Length; i++)
        {
            var (shard, planned) = (preconditions.ShardsUsed[i], preconditions.ShardPeaks[i]);
            if (!shardPeaks.TryGetValue(shard, out var newest) || double.IsNaN(newest))
            {
                continue;
            }

            var byThreshold = preconditions.ThresholdMillicores > 0;
            var allowed = Math.Max(NegligibleMillicores, preconditions.ForecastTolerance * Math.Max(preconditions.ThresholdMillicores, planned));
            var wrong = byThreshold ? (takes.Contains(shard) && newest - planned > allowed) || (gives.Contains(shard) && planned - newest > allowed) : Math.Abs(newest - planned) > allowed;
            if (wrong)
            {
                failures.Add(string.Create(
                    CultureInfo.InvariantCulture,
                    $"the predicted peak of {shard} changed from {planned:0} to {newest:0} millicores (tolerance {allowed:0})"));
            }
        }
    }
}
