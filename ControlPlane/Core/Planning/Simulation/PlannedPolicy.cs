using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>Forecasts of what leading and following cost.</summary>
internal readonly record struct PaperForecast(ForecastResult Cpu, ForecastResult? FollowerCpu);

/// <summary>
/// The product's planner, asked regularly. Without forecasts it is the reactive policy: the largest load of the last five minutes is taken to go on, and a plan begins at
/// once. With forecasts a move begins when its start has come; until then the plan is made anew with what is known by then. Load over a limit that was measured is answered within a minute, as without forecasts.
/// </summary>
/// <param name="everySeconds">Time between two looks, s, above 0.</param>
/// <param name="forecasts">The newest forecast at a moment; null where there is none (yet).</param>
internal sealed class PlannedPolicy(ScoringOptions scoring, PlanningOptions planning, int everySeconds, Func<PaperMoment, PaperForecast?>? forecasts) : IPaperPolicy
{
    // Nobody reads on paper why something does not move; finding it out takes as long as planning.
    private readonly PlanningOptions planning = planning with { MaxRefusals = 0 };
    private readonly List<(DateTimeOffset At, WantedMove Move)> moves = [];
    private readonly List<(DateTimeOffset At, WantedTransfer Transfer)> leaders = [];
    private DateTimeOffset next = DateTimeOffset.MinValue;
    private DateTimeOffset look = DateTimeOffset.MinValue;
    private DateTimeOffset steer = DateTimeOffset.MinValue;
    private (ImmutableArray<ShardInfo> Shards, PaperBurden Burden)? known;

    /// <summary>Whether leadership is steered as well, before the planner is asked (<see cref="SteeringPlanner"/>).</summary>
    public bool Steers { get; init; }

    /// <inheritdoc cref="PlanningInput.LeadersStay"/>
    public bool LeadersStay { get; init; }

    /// <summary>Segments that must stay where they are.</summary>
    public IReadOnlySet<SegmentId> Pinned { get; init; } = new HashSet<SegmentId>();

    /// <summary>Nodes that must take nothing on.</summary>
    public IReadOnlySet<NodeId> Excluded { get; init; } = new HashSet<NodeId>();

    /// <summary>What operators have forbidden.</summary>
    public IReadOnlyList<PlanConstraint> Constraints { get; init; } = [];

    /// <summary>Every this many seconds, on measured load, as the product's fallback does.</summary>
    public static PlannedPolicy Reactive(ScoringOptions scoring, PlanningOptions planning, int everySeconds = 60) => new(scoring, planning, everySeconds, null);

    /// <inheritdoc/>
    public PaperOrders Decide(PaperMoment moment)
    {
        var steered = Steer(moment);
        if (steered.Length == 0)
        {
            Plan(moment, []);
            return Due(moment.Now);
        }

        // What an older plan was to do with the leadership of these shards rests on who led them before.
        leaders.RemoveAll(l => Array.Exists(steered, t => t.Shard == l.Transfer.Shard));
        Plan(moment, steered);
        var due = Due(moment.Now);
        return due with { Transfers = [.. steered.Select(t => new WantedTransfer(t.Shard, t.To, TransferCause.Steering)), .. due.Transfers] };
    }

    // Scores take longer than all else, and are only made where somebody is at risk.
    private TransferUnderWay[] Steer(PaperMoment moment)
    {
        if (!Steers || moment.Now < steer)
        {
            return [];
        }

        steer = moment.Now.AddSeconds(planning.LookSeconds);
        var measured = Measured(moment);
        return !new NodeRisks(Nowcast.Of(measured, scoring.ForecastMaxAgeMinutes), moment.Map, moment.Members, scoring.ComfortZone).AtRisk().Any() ? []
            : [.. (SteeringPlanner.Run(InputOf(moment, measured), planning)?.Plan!.Transfers ?? []).Select(t => new TransferUnderWay(t.Shard, t.To))];
    }

    // With forecasts a plan is made every so often, and in between as soon as measured load is over a limit.
    private void Plan(PaperMoment moment, TransferUnderWay[] steered)
    {
        if (moment.Now < next && (forecasts is null || moment.Now < look || IsQuiet(moment)))
        {
            return;
        }

        look = moment.Now.AddSeconds(planning.LookSeconds);
        next = moment.Now < next ? next : moment.Now.AddSeconds(everySeconds);
        if (forecasts is null && IsQuiet(moment))
        {
            return;
        }

        var result = Planner.Run(InputOf(moment, Measured(moment)) with { TransfersUnderWay = steered }, planning);
        var cause = result.Basis.IsMeasured ? TransferCause.Measured : TransferCause.Forecast;
        moves.Clear();
        leaders.Clear();
        leaders.AddRange((result.Plan?.Transfers ?? []).Select(t => (t.StartAt ?? moment.Now, new WantedTransfer(t.Shard, t.To, cause))));
        moves.AddRange((result.Plan?.Moves ?? []).Select(m => (m.StartAt ?? moment.Now, new WantedMove(m.Segment, m.From, m.To))));
    }

    private ScoreInput Measured(PaperMoment moment)
    {
        var forecast = forecasts?.Invoke(moment);
        return new ScoreInput(moment.Now, moment.Map, moment.Members, moment.Measured, forecast?.Cpu, forecast?.FollowerCpu);
    }

    private PlanningInput InputOf(PaperMoment moment, ScoreInput measured)
    {
        var limits = moment.Limits;
        return new PlanningInput(moment.Now, Scorer.Run(measured, scoring), moment.SegmentBytes)
        {
            UnderWay = moment.UnderWay, Past = moment.Past, PastTransfers = moment.PastTransfers, Pinned = Pinned, Excluded = Excluded, Constraints = Constraints, Frozen = limits.Frozen,
            LeadersStay = LeadersStay,
            MovesAtOnce = limits.MovesAtOnce, MovesPerNode = limits.MovesPerNode, ClockFactor = limits.ClockFactor,
            NodeBytesPerSecond = limits.ClockFactor * limits.NodeBytesPerSecond, ClusterBytesPerSecond = limits.ClockFactor * limits.ClusterBytesPerSecond,
        };
    }

    // What the newest plan begins by now.
    private PaperOrders Due(DateTimeOffset now)
    {
        var due = new PaperOrders([.. moves.Where(m => m.At <= now).Select(m => m.Move)], [.. leaders.Where(l => l.At <= now).Select(l => l.Transfer)]);
        moves.RemoveAll(m => m.At <= now);
        leaders.RemoveAll(l => l.At <= now);
        return due;
    }

    // On measured load alone, the planner does nothing where nobody is over a limit: looking is cheaper than planning. Moves under way count as done.
    private bool IsQuiet(PaperMoment moment)
    {
        if (known?.Shards != moment.Map.Shards)
        {
            known = (moment.Map.Shards, new PaperBurden(moment.Map, moment.Members, Placement.Alive(moment.Members)));
        }

        var burden = known.Value.Burden;
        var owners = moment.Map.Owners.ToBuilder();
        foreach (var move in moment.UnderWay)
        {
            owners[move.Segment.Value] = move.To;
        }

        var nodes = burden.Of(moment.Measured, owners.ToImmutable());
        return burden.Led.All(l => l <= scoring.ThresholdMillicores)
            && nodes.Select((load, n) => (Load: load, moment.Members[n].Member.Capacity.CpuMillicores)).All(x => x.CpuMillicores <= 0 || x.Load <= scoring.ComfortZone * x.CpuMillicores);
    }
}
