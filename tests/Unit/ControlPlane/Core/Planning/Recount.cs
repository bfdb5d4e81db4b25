using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Loads of shards and nodes added up anew for any placement: what a planner says is held against it. Shares no code with the search.</summary>
internal sealed class Recount
{
    private readonly PlanningInput input;
    private readonly PlanningOptions options;
    private readonly LoadField field;
    private readonly HashSet<NodeId> alive;
    private readonly Dictionary<ShardId, NodeId> leaders;
    private readonly List<(string Name, double Limit, double Base, Func<ShardId, LoadRole?> Role, Func<ShardId, LoadRole?> Former)> all = [];

    public Recount(PlanningInput input, PlanningOptions options, Plan? plan)
    {
        (this.input, this.options, field) = (input, options, input.Scores.Field);
        alive = [.. input.Scores.Members.Where(m => m.Alive).Select(m => m.Member.Id)];
        var former = input.Scores.Map.Shards.ToDictionary(s => s.Id, s => alive.Contains(s.PreferredLeader) || !s.Replicas.Any(alive.Contains) ? s.PreferredLeader : s.Replicas.First(alive.Contains));
        leaders = former.ToDictionary(l => l.Key, l => plan?.Transfers.FirstOrDefault(t => t.Shard == l.Key)?.To ?? l.Value);
        Before = [.. input.Scores.Map.Owners];
        foreach (var move in input.UnderWay)
        {
            Before[move.Segment.Value] = move.To;
        }

        After = [.. Before];
        foreach (var move in plan?.Moves ?? [])
        {
            After[move.Segment.Value] = move.To;
        }

        foreach (var shard in input.Scores.Map.Shards)
        {
            all.Add((shard.Id.ToString(), input.Scores.ThresholdMillicores, 0, Own, Own));
            LoadRole? Own(ShardId id) => id == shard.Id ? LoadRole.Lead : null;
        }

        for (var i = 0; i < input.Scores.Members.Count; i++)
        {
            var (member, id) = (input.Scores.Members[i], input.Scores.Members[i].Member.Id);
            if (member.Alive && member.Member.Capacity.CpuMillicores > 0)
            {
                all.Add((member.Member.Name, input.Scores.ComfortZone * member.Member.Capacity.CpuMillicores, input.Scores.Nodes[i].BaseMillicores,
                    s => RoleBy(leaders, s), s => RoleBy(former, s)));
                LoadRole? RoleBy(Dictionary<ShardId, NodeId> by, ShardId s) => by[s] == id ? LoadRole.Lead : input.Scores.Map.Find(s)!.Replicas.Contains(id) ? LoadRole.Follow : null;
            }
        }
    }

    /// <summary>Owners before the plan, moves under way counted as done.</summary>
    public ShardId[] Before { get; }

    /// <summary>Owners when the plan is done.</summary>
    public ShardId[] After { get; }

    /// <summary>Everyone with a limit, and the scores per step under some owners.</summary>
    public IReadOnlyList<(string Name, double Limit, double[] Scores)> Of(ShardId[] owners) => [.. all.Select(one => (one.Name, one.Limit, Scores(owners, one.Role, one.Base)))];

    /// <summary>What is over the limits, minutes × ratio, and whether anybody is pushed over one.</summary>
    public (double Excess, bool Harms) Judge(ShardId[] owners)
    {
        var (keep, excess, harms) = (field.Deviations > 0 ? 1 : 1 - options.Hysteresis, 0.0, false);
        foreach (var ((old, now), one) in Of(Before).Zip(Of(owners)).Zip(all))
        {
            // Half as far above the mean as what is judged, under the leaders before the plan: what is less likely to pass the limit is let be.
            var isRelieved = Scores(Before, one.Former, one.Base, 0.5).Any(s => s > old.Limit);
            for (var k = 0; k < field.StepCount; k++)
            {
                harms |= now.Scores[k] > (keep * now.Limit) + 1e-3 && now.Scores[k] > old.Scores[k] + 1e-3;
                excess += isRelieved ? field.SpanMinutes[k] * Math.Max(0, (now.Scores[k] / (keep * now.Limit)) - 1) : 0;
            }
        }

        return (excess, harms);
    }

    /// <summary>Whether the hard constraints let a segment go to a shard once the plan is done.</summary>
    public bool MayGo(SegmentId segment, ShardInfo to, Plan? plan)
    {
        var kept = input.Constraints;
        bool IsFull(int node)
        {
            var id = input.Scores.Members[node].Member.Id;
            bool Holds(ShardId shard) => input.Scores.Map.Find(shard)!.Replicas.Contains(id);
            var coming = input.UnderWay.Where(m => Holds(m.To)).Sum(m => input.SegmentBytes[m.Segment.Value]) + (plan?.Moves ?? []).Where(m => Holds(m.To)).Sum(m => m.Bytes);
            return to.Replicas.Contains(id) && input.SegmentBytes[segment.Value] + coming > input.Scores.Nodes[node].MemoryHeadroomBytes;
        }

        return to.Id != After[segment.Value] && to.Replicas.Count(alive.Contains) * 2 > to.Replicas.Length
            && !to.Replicas.Any(r => input.Excluded.Contains(r) || kept.Any(c => c.Kind == ConstraintKind.Exclude && c.Nodes.Contains(r)))
            && !kept.Any(c => c.Kind == ConstraintKind.Apart && c.Segments.Contains(segment) && c.Segments.Any(o => o != segment && After[o.Value] == to.Id))
            && !input.Past.Any(p => p.Segment == segment && p.From == to.Id && (input.Now - p.EndedAt).TotalMinutes < options.ReturnCoolDownMinutes)
            && !Enumerable.Range(0, input.Scores.Members.Count).Any(IsFull);
    }

    private double[] Scores(ShardId[] owners, Func<ShardId, LoadRole?> roleIn, double fixedLoad, double share = 1)
    {
        var roles = input.Scores.Map.Shards.ToDictionary(s => s.Id, s => roleIn(s.Id));
        var (means, variances, loadings) = (new double[field.StepCount], new double[field.StepCount], new double[field.StepCount * field.FactorCount]);
        for (var s = 0; s < owners.Length; s++)
        {
            if (roles[owners[s]] is not { } role)
            {
                continue;
            }

            for (var k = 0; k < means.Length; k++)
            {
                means[k] += field.Means(role, s)[k];
                variances[k] += field.OwnVariances(role, s)[k];
            }

            for (var i = 0; i < loadings.Length; i++)
            {
                loadings[i] += field.Loadings(role, s)[i];
            }
        }

        var deviations = share * Normal.InvCDF(0, 1, input.Scores.Quantile);
        return [.. means.Select((m, k) => fixedLoad + m + (deviations * Math.Sqrt(variances[k] + loadings.Skip(k * field.FactorCount).Take(field.FactorCount).Sum(l => l * l))))];
    }
}
