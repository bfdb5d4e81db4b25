using System.Collections.Immutable;
using System.Globalization;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Replacement;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Gathers what <see cref="ReplacementSearch"/> needs, and says which dead members are due for a plan. It keeps nothing.</summary>
internal sealed class ReplacementPlans(LoadIntake intake, ScoreKeeper scores, PlanningInputs inputs, ApprovalOptions options)
{
    /// <summary>What operators have forbidden.</summary>
    public IReadOnlyList<PlanConstraint> Constraints => inputs.ConstraintsOf(null);

    /// <summary>Members that have been dead for long enough and still hold replicas of shards; those that are drained are the cluster's own business.</summary>
    public IReadOnlyList<NodeId> Due(FleetState state) =>
    [
        .. state.Nodes.Where(n => n.Health == NodeHealth.Dead && !(DeadFor(state, n) < TimeSpan.FromSeconds(options.ReplaceDeadAfterSeconds)) && !state.Draining.Contains(n.Id)
            && state.Map.Shards.Any(s => s.Replicas.Contains(n.Id))).Select(n => n.Id),
    ];

    /// <summary>How long a member has not been heard, real time; null where it never was.</summary>
    public static TimeSpan? DeadFor(FleetState state, FleetNode node) => node.HeardAt is { } heard && state.AnsweredAt is { } now ? now - heard : null;

    /// <summary>Who could take over the replicas of a member.</summary>
    public ReplacementResult Search(FleetState state, NodeId node)
    {
        var found = state.Find(node);
        var (name, isDead) = (found?.Member.Name ?? node.ToString(), found is not { IsServing: true });
        var since = isDead && found is not null && DeadFor(state, found) is { } time
            ? string.Create(CultureInfo.InvariantCulture, $"{name} has been down for {(time.TotalSeconds < 120 ? $"{time.TotalSeconds:0} s" : $"{time.TotalMinutes:0} min")}")
            : $"{name} is down";
        return ReplacementSearch.Run(new ReplacementInput(
            state.Map, [.. state.Nodes.Select(n => new MemberLoad(n.Member, n.IsServing, intake.Live?.UseOf(n.Id)))], node,
            isDead ? ReplacementCause.Dead : ReplacementCause.Drain, isDead ? since : $"{name} is being drained")
        {
            Scores = scores.Newest,
            Draining = state.Draining.ToHashSet(),
            Constraints = Constraints,
            Changing = DrainBook.Open(state).Where(c => c.Group != GroupId.Meta).GroupBy(c => c.Group.Shard).ToDictionary(g => g.Key, g => DrainBook.Target(g.First())),
            BytesOf = BytesOf(state),
        });
    }

    /// <summary>The replicas that give a new node its share, as far as its memory reaches beside the fill's segments.</summary>
    public IReadOnlyList<ReplicaReplacement> Fill(FleetState state, NodeId node, long segmentBytes, double comfortZone)
    {
        if (new PlanConstraints(Constraints).WhyExcluded(node) is not null || state.Find(node) is not { } member)
        {
            return [];
        }

        var bytesOf = BytesOf(state);
        var limit = member.Member.Capacity.MemoryBytes > 0 ? comfortZone * member.Member.Capacity.MemoryBytes : double.PositiveInfinity;
        var room = (((member.Evicts ? limit / comfortZone : limit) - (scores.Prices?.MemoryBase ?? 0)) / (scores.Prices?.Memory ?? 1))
            - segmentBytes - state.Map.Shards.Where(shard => shard.Replicas.Contains(node)).Sum(shard => bytesOf(shard.Id));
        return
        [
            .. FillPlanner.Plan(state, node, bytesOf, waitsForAll: true).TakeWhile(move => (room -= move.Bytes) >= 0)
                .Select(m => new ReplicaReplacement(0, m.Shard, m.From, m.To, m.TakesLead, m.Bytes, ReplacementCause.Fill, m.Reason)),
        ];
    }

    /// <summary>What a plan has replaced and nothing has replaced since, the other way round; only where the former node serves again or still.</summary>
    public IReadOnlyList<ReplicaReplacement> Back(FleetState state, StoredPlan done) =>
    [
        .. done.Plan.Replacements.Where(r => done.Moves.Any(m => m.Number == r.Number && m.Outcome == "done") && state.Map.Find(r.Shard) is { } shard && shard.Replicas.Contains(r.To) && !shard.Replicas.Contains(r.From)
                && state.Find(r.From) is { IsServing: true } && !state.Draining.Contains(r.From))
            .Select(r => new ReplicaReplacement(
                0, r.Shard, r.To, r.From, state.Map.Find(r.Shard)!.PreferredLeader == r.To, BytesOf(state)(r.Shard), ReplacementCause.Undo,
                $"Plan {done.Id[..4]} moved this replica from {Name(state, r.From)} to {Name(state, r.To)}.")),
    ];

    /// <summary>What must hold for replacements and, where there are some, the moves beside them: what a member brings or takes away does not hang on a forecast.</summary>
    public static PlanPreconditions Preconditions(FleetState state, IReadOnlyList<ReplicaReplacement> replacements, PlanPreconditions? moves = null) => new(
        [.. replacements.Select(r => r.Shard).Concat(moves?.ShardsUsed ?? []).Distinct().Order()],
        [.. replacements.Select(r => r.To).Concat(replacements.Where(r => r.Cause == ReplacementCause.Fill).Select(r => r.From)).Concat(moves?.MembersUsed ?? []).Where(n => state.Find(n) is not null).Distinct().Order()], 1, []);

    private static string Name(FleetState state, NodeId node) => state.Find(node)?.Member.Name ?? node.ToString();

    private Func<ShardId, long> BytesOf(FleetState state)
    {
        var bytes = intake.Live?.Now(LoadMetric.DataBytes);
        if (bytes is null || bytes.Length != state.Map.SegmentCount)
        {
            return _ => 0;
        }

        var sums = state.Map.Owners.Select((o, s) => (Owner: o, Bytes: float.IsNaN(bytes[s]) ? 0L : (long)bytes[s])).GroupBy(x => x.Owner).ToImmutableDictionary(g => g.Key, g => g.Sum(x => x.Bytes));
        return shard => sums.GetValueOrDefault(shard);
    }
}
