using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Prediction.Scores;

/// <summary>
/// Keeps the newest scores: as the cluster stands, and as it would be after the newest plan that waits or runs. Safe for concurrent use;
/// <see cref="ScoreRefresher"/> refreshes it.
/// </summary>
internal sealed class ScoreKeeper(
    IFleet fleet, LoadIntake intake, ForecastStore forecasts, SettingsStore settings, HistoryStore history, ModelClock clock,
    Func<CancellationToken, Task<(Plan Plan, PlanEta Eta)?>> newestOpenPlan)
{
    /// <summary>However slow forecasts come, none is steered by that is older than this, model minutes.</summary>
    private const double MostMinutes = 360;

    /// <summary>Part that one look has in what nodes are taken to need of their resources: what they write in a moment says little.</summary>
    private const double PriceWeight = 0.02;

    private readonly SizeHistory sizeHistory = new(history);
    private volatile ScoreBoard? newest;
    private volatile ScoreBoard? afterPlan;
    private volatile MeasuredLoad recent = new([], []);
    private volatile IReadOnlyList<IReadOnlyList<SizeSample>> sizes = [];
    private volatile ResourcePrices? prices;
    private volatile Skew skew = Skew.Unknown;
    private DateTimeOffset recentUntil;
    private DateTimeOffset? seen;
    private double achievedMinutes;

    /// <summary>The newest scores; null until the cluster was measured.</summary>
    public ScoreBoard? Newest => newest;

    /// <summary>
    /// The newest scores by the limits in force. They are made anew where a limit has changed since the last: a plan that was made for the new one would be judged by the old. Null until
    /// the cluster was measured.
    /// </summary>
    public ScoreBoard? Current
    {
        get
        {
            var limits = settings.Now.Scoring;
            return newest is { } board && board.ThresholdMillicores == limits.ThresholdMillicores && board.ComfortZone == limits.ComfortZone ? board : newest = Score();
        }
    }

    /// <summary>The likely load with the newest open plan, from the time at which it will have run; null where there is none.</summary>
    public ScoreBoard? AfterPlan => afterPlan;

    /// <summary>What nodes take of their resources for the bytes that segments hold and exchange; null until a node has said what it uses.</summary>
    public ResourcePrices? Prices => prices;

    /// <summary>The skew in the newest scores.</summary>
    public Skew Skew => skew;

    /// <summary>Raised whenever the scores were made anew. Handlers must not block.</summary>
    public event Action? Refreshed;

    /// <summary>No forecast has been made since the start. The stored one lacks short and possible peaks.</summary>
    public bool HasRestoredForecast => forecasts.LatestResult(LoadMetric.Cpu) is null && forecasts.Latest(LoadMetric.Cpu) is not null;

    /// <summary>The limits that scores are judged by.</summary>
    public ScoringOptions Options => settings.Now.Scoring;

    /// <summary>Scores made now from the present map and load; null until the cluster was measured.</summary>
    public ScoreBoard? Score() => Score(fleet.State.Map);

    /// <summary>The same under other limits, for asking what they would change.</summary>
    public ScoreBoard? Score(ScoringOptions limits) => Score(fleet.State.Map, limits: limits);

    /// <summary>The same for a cluster with other members.</summary>
    public ScoreBoard? Score(FleetState state, ScoringOptions limits) => Score(state.Map, limits, state.Nodes);

    /// <summary>Scores made now; those of an idle cluster until it was measured.</summary>
    public ScoreBoard ScoreOrIdle(FleetState state) => Score(state.Map) ?? Scorer.Run(
        new ScoreInput(clock.GetUtcNow(), state.Map, [.. state.Nodes.Select(n => new MemberLoad(n.Member, n.IsServing, null))], new([], []), null, null),
        Options);

    /// <summary>Makes the scores anew.</summary>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        var map = fleet.State.Map;
        ObservePace();
        await ReadRecentAsync(cancellation);
        sizes = await sizeHistory.ReadAsync(clock.GetUtcNow(), cancellation);
        newest = InputOf(map) is { } measured ? Score(WithObservedPrices(measured), settings.Now.Scoring) : null;
        var leftOut = FairShares.LeftOut(fleet.State.Draining, ConstraintRules.For(settings.Now.Values.Constraints, fleet.State));
        skew = newest is { } scored ? FairShares.SkewOf(scored, leftOut) : Skew.Unknown;
        afterPlan = await newestOpenPlan(cancellation) is var (plan, eta) && newest is { } now ? Under(now.Likely(), plan, eta) : null;
        Refreshed?.Invoke();
    }

    private ScoreBoard? Under(ScoreBoard now, Plan plan, PlanEta eta) => InputOf(now.Map) is not { } input ? null : StagedScores.Join(eta.PerStep(
        now.Field.Starts, done => Scorer.Under(now, input with { Map = After(now.Map, plan.Part(done)) }, settings.Now.Scoring)));

    // What a segment's load is taken to be where no forecast speaks for it: the hour before now, read again when a bucket is over.
    private async Task ReadRecentAsync(CancellationToken cancellation)
    {
        var until = ForecastInput.Floor(clock.GetUtcNow());
        if (until == recentUntil)
        {
            return;
        }

        var lead = await history.ReadAsync(LoadMetric.Cpu, until.AddHours(-1), until, ForecastInput.Bucket, cancellation);
        var follow = await history.ReadAsync(LoadMetric.FollowerCpu, until.AddHours(-1), until, ForecastInput.Bucket, cancellation);
        recent = new MeasuredLoad([], []) { RecentCpu = lead.Values, RecentFollowerCpu = follow.Values };
        recentUntil = until;
    }

    private ScoreInput WithObservedPrices(ScoreInput input)
    {
        if (ResourcePrices.Of(input, Placement.Alive(input.Members)) is { } now)
        {
            prices = prices?.Toward(now, PriceWeight) ?? now;
        }

        return input with { Prices = prices };
    }

    /// <summary>
    /// How old a forecast really gets before the next one comes. On a slow or busy machine that is more than the schedule says, and a limit that no
    /// forecast can keep would leave steering without one for ever.
    /// </summary>
    private void ObservePace()
    {
        if (forecasts.Latest(LoadMetric.Cpu)?.MadeAt is not { } made || seen == made)
        {
            return;
        }

        var now = clock.GetUtcNow();
        achievedMinutes = Math.Min(MostMinutes, 1.25 * ((now - (seen ?? made)).TotalMinutes + (now - made).TotalMinutes));
        seen = made;
    }

    /// <summary>Who owns and leads what when a plan is carried out.</summary>
    public static ShardMap After(ShardMap map, Plan plan)
    {
        foreach (var transfer in plan.Transfers)
        {
            if (map.Find(transfer.Shard) is { } shard && shard.Replicas.Contains(transfer.To))
            {
                map = map.Apply(new ReplicasChanged(shard.Id, shard.Replicas, transfer.To));
            }
        }

        foreach (var one in plan.Replacements)
        {
            if (map.Find(one.Shard) is { } shard && shard.Replicas.Contains(one.From) && !shard.Replicas.Contains(one.To))
            {
                map = map.Apply(new ReplicasChanged(shard.Id, [.. shard.Replicas.Where(r => r != one.From).Append(one.To).Order()], shard.PreferredLeader == one.From ? one.To : shard.PreferredLeader));
            }
        }

        foreach (var move in plan.Moves)
        {
            if (move.Segment.Value < map.SegmentCount && map.Find(move.To) is not null)
            {
                map = map.Apply(new SegmentMoved(move.Segment, move.To, move.Reason));
            }
        }

        return map;
    }

    private ScoreBoard? Score(ShardMap map, ScoringOptions? limits = null, IReadOnlyList<FleetNode>? nodes = null) =>
        InputOf(map, nodes) is { } input ? Score(input, limits ?? settings.Now.Scoring) : null;

    private ScoreBoard Score(ScoreInput input, ScoringOptions options) =>
        Scorer.Run(input, options with { ForecastMaxAgeMinutes = Math.Max(options.ForecastMaxAgeMinutes, achievedMinutes) });

    // After a restart the forecast that was kept serves until the next one is there, here as on the heatmap.
    private ForecastResult? ForecastOf(LoadMetric metric) => forecasts.LatestResult(metric) ?? (forecasts.Latest(metric) is { } kept ? KeptForecast.Of(kept) : null);

    // The scores give the load of a leader that is down to the first replica that is up. That has to be the one that was elected.
    private ShardMap WithElectedFirst(ShardMap map)
    {
        var state = fleet.State;
        ShardInfo Ordered(ShardInfo shard) =>
            state.Find(shard.PreferredLeader) is { IsServing: false } && state.ClaimedLeaderOf(shard.Id) is { } elected
                ? shard with { Replicas = [.. shard.Replicas.OrderBy(replica => replica != elected)] } : shard;
        return state.Nodes.All(node => node.IsServing) ? map : map with { Shards = [.. map.Shards.Select(Ordered)] };
    }

    private ScoreInput? InputOf(ShardMap map, IReadOnlyList<FleetNode>? nodes = null)
    {
        if (intake.Live is not { } live || map.SegmentCount != live.Segments)
        {
            return null;
        }

        var window = live.Window(clock.CurrentFactor);
        double BaseOf(FleetNode node) => Math.Min(
            Math.Max(live.BaseOf(node.Id).Millicores, node.Account?.LastingKeyless ?? 0),
            window?.SustainedKeyless(node.Id) ?? double.MaxValue);
        nodes ??= fleet.State.Nodes;
        var members = nodes.Zip(nodes.Select(BaseOf), (n, basis) => new MemberLoad(n.Member, n.IsServing, live.UseOf(n.Id))
        {
            BaseMillicores = basis,
            RecentMillicores = Math.Max(0, basis - live.BaseOf(n.Id).Standing),
            LatestMillicores = live.LatestOf(n.Id),
            PassingMillicores = Math.Max(0, (n.Account?.LastingKeyless ?? 0) - basis),
            IsPrimary = fleet.Capabilities.HasPrimaries ? n.Replicas.Any(FleetNode.Leads) : null,
            IsSaturated = live.IsSaturated(n.Id),
            Evicts = n.Evicts,
            DataBytes = n.Account is { LeadsAndFollows: true, Memory: { } memory } ? memory.UsedWithoutCopies : null,
            MayEvictBytes = n.MayEvictBytes,
            Resident = n.Account?.Resident,
            Split = n.Account?.Split ?? LoadSplit.Counters,
            EstimatesScripts = n.Account?.EstimatesScripts == true,
            IsMostlyKeyless = n.Account?.IsMostlyKeyless(n.Member.Capacity) == true,
            IsThrottled = n.Account?.Limits.Cpu == LimitSource.Measured,
            ReadShare = n.Account is { LeadsAndFollows: false, Cpu: { Slots: > 0 } cpu } ? cpu.Slots / (cpu.Slots + cpu.Replication) : 0,
            Host = n.Host,
            Shared = n.Account?.Limits.Shared ?? [],
        }).ToList();
        var measured = recent with
        {
            Cpu = live.Now(LoadMetric.Cpu), FollowerCpu = live.Now(LoadMetric.FollowerCpu), LatestCpu = live.LatestCpu(), Window = window,
            Saturated = live.Saturated(), RecentlySaturated = live.RecentlySaturated(), BatchingGains = live.BatchingGains(),
        };
        return new ScoreInput(clock.GetUtcNow(), WithElectedFirst(map), members, measured, ForecastOf(LoadMetric.Cpu), ForecastOf(LoadMetric.FollowerCpu))
        {
            Bytes = new MeasuredBytes(live.Now(LoadMetric.BytesIn), live.Now(LoadMetric.BytesOut), live.Now(LoadMetric.DataBytes), sizes)
            {
                Written = [.. live.Now(LoadMetric.BytesIn).Zip(live.Now(LoadMetric.Reads), live.Now(LoadMetric.Writes))
                    .Select(rates => MeasuredBytes.WrittenOf(rates.First, rates.Second, rates.Third))],
            },
            Prices = prices,
        };
    }
}
