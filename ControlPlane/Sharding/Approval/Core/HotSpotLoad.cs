using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Sums the load of segments for one shard or node, with a plan and without it.</summary>
/// <param name="RoleOf">Its role for a shard's segments; null if it carries none of their load.</param>
/// <param name="BaseMillicores">What it uses beside its segments.</param>
/// <param name="Unit">Millicores per unit of the result: a node's capacity, or 1 for a shard.</param>
internal sealed record HotSpotLoad(Func<ShardInfo, LoadRole?> RoleOf, double BaseMillicores, double Unit)
{
    /// <summary>The past. Both sums are of the same measured load, so they differ only by the plan.</summary>
    /// <param name="changes">What all plans have changed since the first column, in the order of time.</param>
    public IReadOnlyList<TimelinePoint> Measured(
        Plan plan, MapTimeline maps, IReadOnlyList<PlacementChange> changes, SegmentMatrix lead, SegmentMatrix follow, DateTimeOffset now)
    {
        var points = new TimelinePoint[lead.Starts.Count];
        var reached = (Versions: -1, Changes: -1);
        (List<(int, LoadRole)> With, List<(int, LoadRole)> Without) carried = ([], []);
        for (var column = 0; column < points.Length; column++)
        {
            var span = now - lead.Starts[column] is var elapsed && elapsed < lead.Spans[column] ? elapsed : lead.Spans[column];
            var at = lead.Starts[column] + (span / 2);
            var position = (maps.CountUntil(at), changes.Count(c => c.At <= at));
            if (position != reached)
            {
                (reached, carried) = (position, CarriedAt(at, plan, maps, changes));
            }

            var (led, followed) = (lead.Values[column], follow.Values.ElementAtOrDefault(column) ?? []);
            points[column] = Array.Exists(led, float.IsFinite)
                ? new TimelinePoint(at, span, Sum(carried.With, led, followed), Sum(carried.Without, led, followed))
                : new TimelinePoint(at, span, double.NaN, double.NaN);
        }

        return points;
    }

    /// <summary>The future, with a point in the middle of what is left of each step.</summary>
    /// <param name="done">Numbers of the plan's actions that are in effect.</param>
    /// <param name="eta">When the others will have run.</param>
    public IReadOnlyList<TimelinePoint> Forecast(
        Plan plan, ShardMap map, IEnumerable<int> done, PlanEta eta, LoadField field, DateTimeOffset now, DateTimeOffset end)
    {
        var (with, without) = (eta.PerStep(field.Starts, pending => Scores(pending, isDone: true)), Scores(done, isDone: false));
        var points = new List<TimelinePoint>();
        for (var step = 0; step < field.StepCount; step++)
        {
            var start = field.Starts[step] > now ? field.Starts[step] : now;
            var span = field.Starts[step] + field.Spans[step] - start;
            if (span > TimeSpan.Zero && start < end)
            {
                points.Add(new TimelinePoint(start + (span / 2), span, with[step][step] / Unit, without[step] / Unit));
            }
        }

        return points;

        double[] Scores(IEnumerable<int> numbers, bool isDone)
        {
            var (placement, sum) = (new PlacementHistory(map), new LoadSum(field, BaseMillicores));
            numbers.ToList().ForEach(number => placement.Set(plan, number, isDone));
            placement.Carried(RoleOf).ForEach(c => sum.Add(c.Role, c.Segment));
            return sum.Scores();
        }
    }

    private (List<(int, LoadRole)> With, List<(int, LoadRole)> Without) CarriedAt(
        DateTimeOffset at, Plan plan, MapTimeline maps, IReadOnlyList<PlacementChange> changes)
    {
        // Before the record begins, the stored plans are the best evidence of the map.
        var (placement, recordStart) = (new PlacementHistory(maps.At(at).ToMap()), maps.Start ?? DateTimeOffset.MaxValue);
        changes.Where(c => c.At > at && c.At <= recordStart).Reverse().ToList().ForEach(placement.Undo);
        var actual = placement.Carried(RoleOf);
        changes.Where(c => c.At <= at && c.Plan.Hash == plan.Hash).ToList().ForEach(placement.Undo);
        return (actual, placement.Carried(RoleOf));
    }

    // A sum of which no part was measured is a gap, not an idle shard.
    private double Sum(List<(int Segment, LoadRole Role)> carried, float[] led, float[] followed)
    {
        var (sum, isKnown) = (BaseMillicores, carried.Count == 0);
        foreach (var (segment, role) in carried)
        {
            if ((role == LoadRole.Lead ? led : followed) is var values && segment < values.Length && float.IsFinite(values[segment]))
            {
                (sum, isKnown) = (sum + values[segment], true);
            }
        }

        return isKnown ? sum / Unit : double.NaN;
    }
}
