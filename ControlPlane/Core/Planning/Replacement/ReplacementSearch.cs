using System.Globalization;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Replacement;

/// <summary>
/// Which nodes take over the replicas of one that is dead or is to be empty: first who brings a zone in which the shard has no other replica, then who stays inside its comfort zone,
/// then who holds the fewest, then who is emptiest, then the lowest id. Nobody is pushed out of the comfort zone to empty a node; where a node is dead the missing copy weighs more.
/// </summary>
internal static class ReplacementSearch
{
    /// <summary>The replacements. The same input gives the same result.</summary>
    public static ReplacementResult Run(ReplacementInput input)
    {
        var alive = Placement.Alive(input.Members);
        var (constraints, held, coming) = (new PlanConstraints(input.Constraints), Held(input), Coming(input));
        List<ReplicaReplacement> found = [];
        List<ReplacementRefusal> refused = [];
        var loads = new Lazy<ReplacementLoads>(() => new ReplacementLoads(input.Scores, input.Map, alive));
        List<(NodeId Node, double Ratio)> before = [];
        foreach (var shard in input.Map.Shards.Where(s => s.Replicas.Contains(input.Leaving)).OrderBy(s => s.Replicas.Count(alive.Contains)).ThenBy(s => s.Id))
        {
            if (WhyNone(input, shard, alive) is { } none)
            {
                refused.Add(new ReplacementRefusal(shard.Id, input.Leaving, null, none));
                continue;
            }

            List<Candidate> candidates = [];
            foreach (var member in input.Members.Where(m => !shard.Replicas.Contains(m.Member.Id)))
            {
                if (WhyNot(input, constraints, shard, member, coming.GetValueOrDefault(member.Member.Id)) is { } no)
                {
                    refused.Add(new ReplacementRefusal(shard.Id, input.Leaving, member.Member.Id, no));
                    continue;
                }

                before = before.Count > 0 ? before : [.. input.Members.Select(m => (m.Member.Id, loads.Value.Ratio(m.Member.Id)))];
                var after = With(shard, input.Leaving, member.Member.Id);
                var rest = input.Members.Select(m => m.Member).Where(m => m.Id != input.Leaving && shard.Replicas.Contains(m.Id)).Select(m => m.FailureDomain());
                candidates.Add(new Candidate(member.Member, after, !rest.Contains(member.Member.FailureDomain()), loads.Value.RatioWith(member.Member.Id, after), held.GetValueOrDefault(member.Member.Id)));
            }

            Choose(input, shard, alive, candidates, found, refused);
            if (found.Count > 0 && found[^1].Shard == shard.Id)
            {
                loads.Value.Change(shard, With(shard, input.Leaving, found[^1].To));
                held[found[^1].To] = held.GetValueOrDefault(found[^1].To) + 1;
                coming[found[^1].To] = coming.GetValueOrDefault(found[^1].To) + found[^1].Bytes;
            }
        }

        return new ReplacementResult(found, refused, [.. before.Select(b => new NodeRatioEffect(b.Node, b.Ratio, loads.Value.Ratio(b.Node)))]);
    }

    private static void Choose(
        ReplacementInput input, ShardInfo shard, IReadOnlySet<NodeId> alive, List<Candidate> candidates, List<ReplicaReplacement> found, List<ReplacementRefusal> refused)
    {
        var limit = input.Scores?.ComfortZone ?? double.PositiveInfinity;

        // Written so that an unknown load refuses nobody.
        bool IsOver(Candidate c) => c.Ratio > limit;
        var best = candidates.Where(c => input.Cause == ReplacementCause.Dead || (!IsOver(c) && KeepsZones(input, shard, c)))
            .OrderBy(c => c.BringsZone ? 0 : 1).ThenBy(c => IsOver(c) ? 1 : 0).ThenBy(c => c.Held).ThenBy(c => double.IsNaN(c.Ratio) ? 0 : c.Ratio).ThenBy(c => c.Member.Id).FirstOrDefault();
        refused.AddRange(candidates.Where(c => c != best).Select(c => new ReplacementRefusal(shard.Id, input.Leaving, c.Member.Id, WhyWorse(input, shard, c, best, limit))));
        if (best is not null)
        {
            found.Add(new ReplicaReplacement(
                found.Count + 1, shard.Id, input.Leaving, best.Member.Id, Placement.LeaderOf(best.After, alive) == best.Member.Id, input.BytesOf(shard.Id), input.Cause, Reason(input, shard, alive, best, limit)));
        }
    }

    private static string? WhyNone(ReplacementInput input, ShardInfo shard, IReadOnlySet<NodeId> alive) =>
        input.Changing.ContainsKey(shard.Id) ? "a replica change is already in progress"
        : 2 * shard.Replicas.Count(alive.Contains) <= shard.Replicas.Length
            ? $"no quorum: {shard.Replicas.Count(alive.Contains)} of {shard.Replicas.Length} replicas up"
        : null;

    private static string? WhyNot(ReplacementInput input, PlanConstraints constraints, ShardInfo shard, MemberLoad member, long coming)
    {
        var (name, left) = (member.Member.Name, input.Scores?.Nodes.FirstOrDefault(n => n.Node == member.Member.Id)?.MemoryHeadroomBytes - coming);
        return !member.Alive ? $"{name} is down"
            : input.Draining.Contains(member.Member.Id) ? $"{name} is draining"
            : constraints.WhyExcluded(member.Member.Id) is { } excluded ? $"{name} {excluded}"
            : left < input.BytesOf(shard.Id)
                ? $"{name} has {Words.Bytes((long)Math.Max(0, left.Value))} of memory left for moves{(coming > 0 ? " after its planned replicas" : "")}, but {shard.Id} needs {Words.Bytes(input.BytesOf(shard.Id))}"
            : null;
    }

    private static string WhyWorse(ReplacementInput input, ShardInfo shard, Candidate c, Candidate? best, double limit) =>
        c.Ratio > limit ? $"{c.Member.Name} would reach {Words.Percent(c.Ratio)} (comfort zone {Words.Percent(limit)})"
        : best is null || !KeepsZones(input, shard, c) ? $"{c.Member.Name} is in zone {c.Member.Zone}, where {shard.Id} has another replica, so it would span fewer zones"
        : best.BringsZone && !c.BringsZone ? $"{c.Member.Name} is {(c.Member.Zone.Length > 0 ? "in zone" : "on host")} {c.Member.FailureDomain()}, where {shard.Id} has another replica"
        : c.Held > best.Held ? $"{c.Member.Name} has more replicas than {best.Member.Name} ({c.Held} vs {best.Held})"
        : c.Ratio > best.Ratio ? $"{c.Member.Name} would be busier than {best.Member.Name} ({Words.Percent(c.Ratio)} vs {Words.Percent(best.Ratio)})"
        : $"{c.Member.Name} is no better than {best.Member.Name}";

    private static string Reason(ReplacementInput input, ShardInfo shard, IReadOnlySet<NodeId> alive, Candidate best, double limit)
    {
        var living = shard.Replicas.Count(r => alive.Contains(r));
        var without = input.Cause == ReplacementCause.Dead
            ? string.Create(CultureInfo.InvariantCulture, $"{input.Why}; {shard.Id} has {living} of {shard.Replicas.Length} replicas up.")
            : $"{input.Why}; {shard.Id} has a replica there.";
        var zone = best.Member.Zone.Length == 0 ? "" : best.BringsZone ? $" It is in zone {best.Member.Zone}, where {shard.Id} has no other replica." : $" It shares zone {best.Member.Zone} with another replica, because no other zone has room.";
        var load = double.IsNaN(best.Ratio) ? "" : best.Ratio > limit
            ? $" and would reach {Words.Percent(best.Ratio)} of its CPU (comfort zone {Words.Percent(limit)}), but no node is better and redundancy comes first"
            : $" and is predicted to reach at most {Words.Percent(best.Ratio)} of its CPU";
        return string.Create(CultureInfo.InvariantCulture, $"{without} Target {best.Member.Name} holds {best.Held} {(best.Held == 1 ? "replica" : "replicas")}{load}.{zone}");
    }

    private static ShardInfo With(ShardInfo shard, NodeId from, NodeId to) => shard with
    {
        Replicas = [.. shard.Replicas.Where(r => r != from).Append(to).Order()],
        PreferredLeader = shard.PreferredLeader == from ? to : shard.PreferredLeader,
    };

    // Emptying a node may not leave a shard in fewer zones than now; a dead one stands in none any more.
    private static bool KeepsZones(ReplacementInput input, ShardInfo shard, Candidate candidate) =>
        input.Cause == ReplacementCause.Dead || Zones(input, candidate.After.Replicas).Count >= Zones(input, shard.Replicas).Count;

    private static HashSet<string> Zones(ReplacementInput input, IEnumerable<NodeId> nodes) =>
        nodes.Select(n => input.Members.FirstOrDefault(m => m.Member.Id == n)?.Member.Zone ?? "").Where(z => z.Length > 0).ToHashSet(StringComparer.Ordinal);

    private static Dictionary<NodeId, int> Held(ReplacementInput input) => input.Map.Shards.SelectMany(s => input.Changing.GetValueOrDefault(s.Id) ?? [.. s.Replicas])
        .GroupBy(n => n).ToDictionary(g => g.Key, g => g.Count());

    // Bytes of the replicas that changes under way bring to each node. How much of them is there already is not known: they count whole.
    private static Dictionary<NodeId, long> Coming(ReplacementInput input) => input.Changing
        .SelectMany(c => c.Value.Except(input.Map.Find(c.Key)?.Replicas ?? []).Select(n => (Node: n, Bytes: input.BytesOf(c.Key))))
        .GroupBy(c => c.Node).ToDictionary(g => g.Key, g => g.Sum(c => c.Bytes));

    private sealed record Candidate(Member Member, ShardInfo After, bool BringsZone, double Ratio, int Held);
}
