using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

/// <summary>Checks what a plan does to the loads. It adds them up anew, and shares no code with the evaluation or the search.</summary>
internal static class LoadVerifier
{
    public static IEnumerable<string> Violations(PlanningInput input, PlanningResult result, Plan plan)
    {
        var board = input.Scores;
        int[] steps = [.. Enumerable.Range(0, board.Field.StepCount).Where(k => !(board.Field.Starts[k] >= result.PlannedUntil))];
        var loads = Loads(input, null, steps).Zip(Loads(input, plan, steps), (before, after) => (Before: before, After: after)).ToList();
        // A full node may use room that is measured, whatever is predicted. The past is no part of the outlook.
        var isFull = board.Members.Any(node => node.IsSaturated)
            || loads.Exists(l => l.Before.IsNode && l.Before.Scores[0] > PlanLimits.Full * l.Before.Capacity);
        var isForPast = result.Findings.Any(finding => finding.Basis == FindingBasis.History);
        foreach (var (before, after) in loads.Where(_ => !isFull && !isForPast))
        {
            // A target may exceed its limit to relieve a hotter subject of its kind, but a node exceeds 90 % only to relieve one that
            // would be saturated.
            var hottest = loads.Select(l => l.Before).Where(other => !before.IsNode || (other.IsNode && other.Resource == before.Resource))
                .Max(other => other.Scores.Max() / other.Capacity);
            var allowed = Math.Max(before.Limit, before.Capacity
                * Math.Min(hottest - PlanLimits.Margin, before.IsNode && hottest <= 1 ? PlanLimits.Full : double.MaxValue));
            foreach (var k in steps.Where(k => after.Scores[k] > (Math.Max(allowed, before.Scores[k]) * (1 + 1e-5)) + 1e-3))
            {
                yield return $"the plan pushes {before.Name} from {before.Scores[k]:0.###} to {after.Scores[k]:0.###} "
                    + $"in step {k}, limit {before.Limit:0.###}";
            }
        }

        double MinutesOver(List<Load> all) =>
            steps.Where(k => all.Any(load => load.Scores[k] > load.Limit)).Sum(k => board.Field.SpanMinutes[k]);

        // The figures are of the likely load, unless the plan is for a risk.
        var shown = result.Findings is [{ Kind: FindingKind.Risk }, ..] || board.Outlook.Likely is not { } likely
            ? input : input with { Scores = board with { Outlook = likely.Value, Quantile = 0.5 } };
        var (without, with) = (MinutesOver([.. Loads(shown, null, steps)]), MinutesOver([.. Loads(shown, plan, steps)]));
        if (Math.Abs(result.Figures.MinutesOverBefore - without) > 0.01 || Math.Abs(result.Figures.MinutesOverAfter - with) > 0.01)
        {
            yield return $"minutes over the limits are {without:0} and {with:0}, but the figures differ";
        }

        if (!loads.Exists(l => l.Before.Scores.Max() - l.After.Scores.Max() >= 0.0499 * l.Before.Capacity)
            && plan.Kind != RebalancePlanner.Kind && !isForPast && !result.Basis.IsUrgent)
        {
            yield return "the plan lowers no peak by five points";
        }
    }

    private static IEnumerable<Load> Loads(PlanningInput input, Plan? plan, int[] steps)
    {
        var board = input.Scores;
        var alive = board.Members.Where(m => m.Alive).Select(m => m.Member.Id).ToHashSet();
        var owners = board.Map.Owners.ToArray();
        foreach (var (segment, to) in input.UnderWay.Select(m => (m.Segment, m.To))
            .Concat((plan?.Moves ?? []).Select(m => (m.Segment, m.To))))
        {
            owners[segment.Value] = to;
        }

        double[] Scores(LoadField field, double basis, Func<ShardId, LoadRole?> roleOf) =>
            Array.ConvertAll(steps, step => Score(field, board.Quantile, Array.ConvertAll(owners, owner => roleOf(owner)), step, basis));

        foreach (var shard in board.Map.Shards)
        {
            var scores = Scores(board.Field, 0, id => id == shard.Id ? LoadRole.Lead : null);
            var threshold = board.ThresholdMillicores;
            yield return new Load(shard.Id.ToString(), false, null, threshold, threshold / PlanLimits.ThresholdShare, scores);
        }

        foreach (var (i, node) in board.Members.Index().Where(member => member.Item.Alive))
        {
            var roles = board.Map.Shards.Where(shard => shard.Replicas.Contains(node.Member.Id))
                .ToDictionary(shard => shard.Id,
                    shard => (LoadRole?)(LeaderOf(shard, input, plan, alive) == node.Member.Id ? LoadRole.Lead : LoadRole.Follow));
            var resources =
                board.Field.Beside.Select(other => ((NodeResource?)other.Resource, other.Field, other.Base, Capacity: other.Capacities[i]))
                .Prepend((null, board.Field, board.Nodes[i].BaseMillicores, node.Member.Capacity.CpuMillicores));
            foreach (var (resource, field, basis, capacity) in resources.Where(resource => resource.Capacity > 0))
            {
                yield return new Load(node.Member.Name, true, resource, board.ComfortZone * capacity, capacity,
                    Scores(field, basis, roles.GetValueOrDefault));
            }
        }
    }

    private static NodeId LeaderOf(ShardInfo shard, PlanningInput input, Plan? plan, HashSet<NodeId> alive) =>
        (plan?.Transfers ?? []).Where(transfer => transfer.Shard == shard.Id).Select(transfer => transfer.To)
            .Concat(input.TransfersUnderWay.Where(transfer => transfer.Shard == shard.Id).Select(transfer => transfer.To))
            .Append(shard.PreferredLeader).Concat(shard.Replicas)
            .FirstOrDefault(node => alive.Contains(node) && shard.Replicas.Contains(node), shard.PreferredLeader);

    private static double Score(LoadField field, double quantile, LoadRole?[] roles, int step, double basis)
    {
        var (mean, variance, loadings) = (basis, 0.0, new double[field.FactorCount]);
        for (var segment = 0; segment < roles.Length; segment++)
        {
            if (roles[segment] is { } role)
            {
                mean += field.Means(role, segment)[step];
                variance += field.OwnVariances(role, segment)[step];
                for (var factor = 0; factor < loadings.Length; factor++)
                {
                    loadings[factor] += field.Loadings(role, segment)[(step * loadings.Length) + factor];
                }
            }
        }

        return Math.Max(0, mean + (Normal.InvCDF(0, 1, quantile) * Math.Sqrt(variance + loadings.Sum(loading => loading * loading))));
    }

    private sealed record Load(string Name, bool IsNode, NodeResource? Resource, double Limit, double Capacity, double[] Scores);
}
