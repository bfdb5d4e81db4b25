using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>Says why the heaviest segments and shards of each hot spot stay where they are.</summary>
internal sealed class Refusals(LocalSearch search, Valuation value, int steps)
{
    private const int PerHotSpot = 8;
    private const int Targets = 32;

    private readonly Evaluation placement = search.Current;
    private readonly ClusterModel model = search.Model;
    private readonly PlanningInput input = search.Model.Input;
    private readonly Objective objective = Objective.ForOverload(steps, search.Options);

    /// <summary>Adds the refusals. If the result has no plan, the search's changes are taken back first.</summary>
    public static PlanningResult AddTo(PlanningResult result, LocalSearch search, Valuation found)
    {
        var value = result.Plan is null ? found.Baseline : found;
        var steps = search.Model.Field.StepsBefore(result.PlannedUntil ?? DateTimeOffset.MaxValue);
        search.Current = value.Placement;
        var (refusals, limit) = (new Refusals(search, value, steps), search.Options.MaxRefusals);
        var hot = limit > 0
            ? search.Current.Baseline.HotSpots(steps).Where(s => Diagnosis.IsAsked(search.Current.Baseline, s)).ToList()
            : [];
        var heaviest = hot.SelectMany(source => refusals.Heaviest(source).Select(segment => (source, segment))).DistinctBy(h => h.segment);
        return result with
        {
            Refusals = [.. heaviest.Take(limit).Select(h => refusals.OfSegment(h.source, h.segment))],
            TransferRefusals = [.. hot.SelectMany(refusals.OfLeader).DistinctBy(refusal => refusal.Shard).Take(limit)],
        };
    }

    private IEnumerable<int> Heaviest(Subject source)
    {
        var step = placement.Baseline.PeakStep(source, steps);
        return placement.CarriedBy(source).Select(c => (c.Segment, Load: source.Field.Means(c.Role, c.Segment)[step]))
            .Where(c => c.Load > 0 && placement.OwnerOf(c.Segment) == model.Owners[c.Segment])
            .Where(c => input.Only?.Contains(new SegmentId((ushort)c.Segment)) != false)
            .OrderByDescending(c => c.Load).ThenBy(c => c.Segment).Take(PerHotSpot).Select(c => c.Segment);
    }

    private Refusal OfSegment(Subject source, int segment)
    {
        var (to, reason) = (search.Rules.WhyStays(segment) ?? WhyTooHot(segment)) is { } stays ? (null, stays)
            : placement.Peak(source, steps) <= source.Limit ? (null, $"not needed: {source.Name} stays within its limit without this move")
            : NearestTarget(source, segment);
        var together = search.Rules.BundleOf(segment) is { } bundle ? $"{bundle.With(segment)}: " : "";
        return new Refusal(new SegmentId((ushort)segment), model.Map.Shards[placement.OwnerOf(segment)].Id, to, together + reason);
    }

    private string? WhyTooHot(int segment)
    {
        var sum = LoadSum.Of(model.Field, LoadRole.Lead, [.. search.Rules.UnitOf(segment)]);
        var (step, threshold) = (Scorer.PeakStep(sum.Scores(), steps), input.Scores.ThresholdMillicores);
        var key = input.HotKeys.FirstOrDefault(hot => hot.Segment.Value == segment) is { } found
            ? $". Hot key {found.Key} gets {Words.Percent(found.Share)} of its requests: cache it in the clients, or split it"
            : "";
        return sum.Score(step) <= threshold ? null
            : $"too hot for any shard: alone it reaches {Words.Millicores(sum.Score(step))} "
                + $"at {Words.Time(model.Field.Starts[step], input.Now)} "
                + $"(threshold {Words.Number(threshold)}), so spread its keys or cache them{key}";
    }

    // The target that comes closest to taking the segment, and what stands against it.
    private (ShardId? To, string Reason) NearestTarget(Subject source, int segment)
    {
        (ShardId? To, string? Reason, double Distance) nearest = (null, null, double.PositiveInfinity);
        foreach (var to in search.Targets(source, Targets, steps).Where(to => to != placement.OwnerOf(segment)))
        {
            var moves = search.Moves([segment], to);
            if (search.WhyNot(moves) is { } rule)
            {
                nearest.Reason ??= rule;
            }
            else if (search.Try(moves, objective) is var effect
                && (effect.Harm is { } harm ? harm.Score / harm.Subject.Limit : effect.Gain > 1e-6 ? 0 : 1) is var distance
                && distance < nearest.Distance)
            {
                nearest = (model.Map.Shards[to].Id, WhyNotTaken(source, moves, effect), distance);
            }
        }

        return (nearest.To, nearest.Reason ?? "there is no other shard");
    }

    private IEnumerable<TransferRefusal> OfLeader(Subject source)
    {
        // A follower holds as much memory as the leader.
        if (input.LeadersStay || !source.IsNode || source.Resource == NodeResource.Memory || placement.Peak(source, steps) <= source.Limit)
        {
            yield break;
        }

        var unrelieved = UnrelievedNodes.Of(input);
        foreach (var shard in model.Hosted[source.Owner].Where(shard => placement.LeaderOf(shard) == source.Owner).Take(PerHotSpot))
        {
            foreach (var to in model.Holders[shard].Where(node => node != source.Owner).Take(1))
            {
                Change[] transfer = [Change.Transfer(shard, source.Owner, to)];
                var reason = search.WhyNot(transfer) ?? (unrelieved?.HasNoRoomYet(shard, to) == true
                    ? $"{model.Members[to].Member.Name} has no headroom until the running migrations finish"
                    : WhyNotTaken(source, transfer, search.Try(transfer, objective)));
                yield return new TransferRefusal(
                    model.Map.Shards[shard].Id, model.Members[source.Owner].Member.Id, model.Members[to].Member.Id, reason);
            }
        }
    }

    private string WhyNotTaken(Subject source, Change[] changes, Effect effect) =>
        effect.Harm is { } harm ? Words.WouldReach(harm, input.Now)
        : effect.Gain <= 1e-6 ? $"would not offload {source.Name}, or would only shift its overload"
        : !changes[0].IsTransfer && value.Try(changes).Saved <= search.Price.Of(placement, changes)
        ? $"benefit too small to justify copying {Words.Bytes(changes.Sum(move => input.SegmentBytes[move.Item]))}"
        : placement.Changes.IsEmpty ? "benefit too small for a plan"
        : "deferred to the next plan";
}
