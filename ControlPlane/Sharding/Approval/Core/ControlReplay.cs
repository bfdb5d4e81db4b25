using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>
/// Drives the <see cref="ControlStep"/> and the rollout's check on a paper cluster, as if every plan were approved when it is due.
/// </summary>
/// <param name="everySeconds">How often the step gets a new forecast.</param>
/// <param name="forecasts">The newest forecast at a moment; null to react only.</param>
internal sealed class ControlReplay(
    ScoringOptions scoring, PlanningOptions planning, int everySeconds, Func<PaperMoment, PaperForecast?>? forecasts) : IPaperPolicy
{
    // A replay's refusals are never shown, and finding them takes as long as planning.
    private readonly SettingsSnapshot settings = new(
        0, null, "", "", new() { AutoApply = true, Policies = [new("replay", true, int.MaxValue, long.MaxValue, 0, 0)] },
        scoring with { ForecastMaxAgeMinutes = Math.Max(new ScoringOptions().ForecastMaxAgeMinutes, everySeconds / 60.0) },
        planning with { MaxRefusals = 0 });

    private readonly List<Approved> approved = [];
    private DateTimeOffset nextForecast, nextLook, nextSteering;
    private DateTimeOffset? measuredAt;
    private EpisodeLog episodes = EpisodeLog.Empty;

    /// <summary>Whether leader balancing runs before the step.</summary>
    public bool Steers { get; init; }

    /// <inheritdoc cref="PlanningInput.LeadersStay"/>
    public bool LeadersStay { get; init; }

    public IReadOnlySet<SegmentId> Pinned { get; init; } = new HashSet<SegmentId>();

    public IReadOnlySet<NodeId> Excluded { get; init; } = new HashSet<NodeId>();

    public IReadOnlyList<PlanConstraint> Constraints { get; init; } = [];

    public static ControlReplay Reactive(ScoringOptions scoring, PlanningOptions planning) => new(scoring, planning, 0, null);

    public PaperOrders Decide(PaperMoment moment)
    {
        // Scores take longer than all else, so they are made only when something may be due.
        var input = new Lazy<PlanningInput>(() => InputOf(moment));
        var steered = Steer(moment, input);
        if (IsDue(moment))
        {
            Step(moment, input.Value with { TransfersUnderWay = [.. steered.Select(t => new TransferUnderWay(t.Shard, t.To))] });
        }

        var orders = approved.ConvertAll(plan => Start(plan, moment.Now, input));
        approved.RemoveAll(plan => plan.Left.Count == 0);
        var transfers = orders.SelectMany(order => order.Transfers).ExceptBy(steered.Select(t => t.Shard), t => t.Shard);
        return new PaperOrders([.. orders.SelectMany(order => order.Moves)], [.. steered, .. transfers]);
    }

    private static PlanningInput Counting(PlanningInput input, IEnumerable<Approved> plans) => input with
    {
        UnderWay = [.. input.UnderWay, .. plans.SelectMany(plan => plan.Moves).Select(m => new MoveUnderWay(m.Segment, m.From, m.To))],
        TransfersUnderWay =
            [.. input.TransfersUnderWay, .. plans.SelectMany(plan => plan.Transfers).Select(t => new TransferUnderWay(t.Shard, t.To))],
    };

    private WantedTransfer[] Steer(PaperMoment moment, Lazy<PlanningInput> input)
    {
        if (!Steers || moment.Now < nextSteering)
        {
            return [];
        }

        nextSteering = moment.Now.AddSeconds(planning.LookSeconds);
        if (!SteeringPlanner.IsAnyoneAtRisk(input.Value.Scores))
        {
            return [];
        }

        var transfers = SteeringPlanner.Run(input.Value, settings.Planning)?.Plan!.Transfers ?? [];
        return [.. transfers.Select(transfer => new WantedTransfer(transfer.Shard, transfer.To, TransferCause.Steering))];
    }

    private bool IsDue(PaperMoment moment)
    {
        var load = new ClusterLoad(moment.Map, moment.Members, moment.Measured, scoring.ComfortZone, scoring.ThresholdMillicores);
        var before = episodes;
        (episodes, measuredAt) = (EpisodeTracker.Next(episodes, load, moment.Now, moment.Now - measuredAt ?? default), moment.Now);
        if (forecasts is not null && moment.Now >= nextForecast)
        {
            nextForecast = moment.Now.AddSeconds(everySeconds);
            return true;
        }

        return episodes.Open.Any(episode => episode.IsOver) && (moment.Now >= nextLook || episodes.HasNewsSince(before));
    }

    private void Step(PaperMoment moment, PlanningInput input)
    {
        var open = approved.ConvertAll(one => one.Left.Count == one.Plan.ActionCount
            ? new OpenPlan(one.Plan.Hash, PlanState.Scheduled, one.Plan, IsDeferredByPolicy: true)
            : new OpenPlan(one.Plan.Hash, PlanState.Running, one.Plan));
        var decision = ControlStep.Decide(new(PlanOccasion.Due, Counting(input, approved), settings, open, Restraints(moment), episodes));
        approved.RemoveAll(one => decision.Withdrawn.Any(withdrawn => withdrawn.Plan == one.Plan.Hash));
        if (decision is PlanDecision.Propose { Approval: not null, Result.Plan: { } plan })
        {
            approved.Add(new Approved(plan, decision.Result.Basis, [.. Enumerable.Range(1, plan.ActionCount)]));
        }

        nextLook = moment.Now.AddSeconds(planning.LookSeconds);
    }

    private PaperOrders Start(Approved one, DateTimeOffset now, Lazy<PlanningInput> input)
    {
        var moves = one.Moves.Where(move => !(move.StartAt > now)).ToList();
        var transfers = one.Transfers.Where(transfer => !(transfer.StartAt > now)).ToList();
        if (moves.Count + transfers.Count == 0)
        {
            return PaperOrders.None;
        }

        var demand = Counting(input.Value, approved.Where(other => other != one)) with { Episodes = episodes };
        var dropped = MoveReview.Of(demand, planning, one.Plan, one.Left, one.Basis);
        one.Left.ExceptWith(moves.Select(move => move.Number).Concat(transfers.Select(transfer => transfer.Number)));
        var cause = one.Basis.IsMeasured ? TransferCause.Measured : TransferCause.Forecast;
        return new PaperOrders(
            [.. moves.Where(m => !dropped.ContainsKey(m.Number)).Select(m => new WantedMove(m.Segment, m.From, m.To))],
            [.. transfers.Where(t => !dropped.ContainsKey(t.Number)).Select(t => new WantedTransfer(t.Shard, t.To, cause))]);
    }

    // In a simulation the load moves exactly with its segments, so no promise is ever missed.
    private static List<Restraint> Restraints(PaperMoment moment) =>
        [.. moment.UnderWay.Select(move => new Restraint(moment.Map.Find(move.From)!.PreferredLeader, "", "", IsMiss: false)).Distinct()];

    private ScoreInput Measured(PaperMoment moment)
    {
        var forecast = forecasts?.Invoke(moment);
        var primaries = moment.Map.Shards.Select(shard => shard.PreferredLeader).ToHashSet();
        var members = LeadersStay
            ? [.. moment.Members.Select(m => m with { IsPrimary = primaries.Contains(m.Member.Id) })] : moment.Members;
        return new ScoreInput(moment.Now, moment.Map, members, moment.Measured, forecast?.Cpu, forecast?.FollowerCpu);
    }

    private PlanningInput InputOf(PaperMoment moment) => new(moment.Now, Scorer.Run(Measured(moment), scoring), moment.SegmentBytes)
    {
        UnderWay = moment.UnderWay,
        Past = moment.Past,
        PastTransfers = moment.PastTransfers,
        Pinned = Pinned,
        Excluded = Excluded,
        Constraints = Constraints,
        LeadersStay = LeadersStay,
        Frozen = moment.Limits.Frozen,
        MovesAtOnce = moment.Limits.MovesAtOnce,
        MovesPerNode = moment.Limits.MovesPerNode,
        NodeBytesPerSecond = moment.Limits.NodeBytesPerSecond,
        ClusterBytesPerSecond = moment.Limits.ClusterBytesPerSecond,
    };

    /// <param name="Left">The numbers of the actions that have not started.</param>
    private sealed record Approved(Plan Plan, PlanBasis Basis, HashSet<int> Left)
    {
        public IEnumerable<Move> Moves => Plan.Moves.Where(move => Left.Contains(move.Number));

        public IEnumerable<LeaderTransfer> Transfers => Plan.Transfers.Where(transfer => Left.Contains(transfer.Number));
    }
}
