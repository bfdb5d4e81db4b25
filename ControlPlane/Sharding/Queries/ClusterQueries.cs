using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.ControlPlane.Sharding.WhatIf;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>Answers what console and REST ask about the cluster, from fleet, load, history, forecasts and scores. Safe for concurrent use.</summary>
internal sealed class ClusterQueries(
    IFleet fleet, LoadIntake intake, IHistoryReader history, ForecastStore forecasts, IHorizonQueries horizons, IPatternQueries patterns, ScoreKeeper scores, IDbContextFactory<ControlPlaneDb> databases,
    ControlPlaneOptions options, HealthMonitor monitor, ModelClock clock, TimeProvider realTime, IScalingStatus scaling,
    TermsSource terms, ClientHistory clients, IMapHistory maps, ActionList actions, ITimeline timeline,
    EstimateWorker? estimates = null, ConfigurationStatus? configuration = null, WeekSimulator? simulator = null) : IClusterQueries
{
    private static readonly TimeSpan FleetKept = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan YoungHistory = TimeSpan.FromHours(3);
    private static readonly TimeSpan OverviewKept = TimeSpan.FromSeconds(1);
    private readonly KeptAnswer<IReadOnlyList<NodeRow>> nodeRows = new(realTime, FleetKept);
    private readonly KeptAnswer<IReadOnlyList<ShardRow>> shardRows = new(realTime, FleetKept);
    private readonly KeptAnswer<Task<Overview>> overview = new(realTime, OverviewKept);
    private readonly KeptAnswer<Task<IReadOnlyList<NeedsYou>>> needs = new(realTime, OverviewKept);
    private readonly RecentRates rates = new();
    private readonly CopyMeter copyMeter = new();
    private volatile PlanCounts plans = new(0, []);

    /// <inheritdoc/>
    public event Action? Changed;

    private FleetControls Controls { get; } = new(fleet is IReplicaControl, fleet is IMemberControl, fleet is IIntegrity, fleet is IDiagnosis, fleet is IRequestMonitor);

    /// <inheritdoc/>
    public ClusterSummary Summary()
    {
        var (state, incidents) = (fleet.State, actions.OpenIncidents);
        var health = monitor.Current.With(incidents);
        var running = state.Migrations.Where(m => !m.Phase.IsEnded()).ToList();

        // What is retained or cleaned takes no turn any more, and what the limits leave no turn yet is only prepared.
        var busy = running.Count(m => m.Phase is MigrationPhase.Shadowing or MigrationPhase.Verifying or MigrationPhase.CuttingOver or MigrationPhase.Aborting or MigrationPhase.RollingBack);
        var prepared = running.Count(m => m.Phase == MigrationPhase.Preparing);
        var beginning = fleet.Capabilities.HasPrimaries ? 0 : Math.Min(prepared, Math.Max(0, state.Limits.MaxConcurrentMoves - busy));

        // The fleet lists a move before the plan's row says that it has started.
        var unstarted = plans.Unstarted.Count == 0 ? 0
            : plans.Unstarted.Except(state.Migrations.Select(m => (m.PlanHash, m.MoveNumber))).Count();
        return new ClusterSummary(
            state.ClusterId, options.Name, health.Status != ClusterStatus.Down, state.ActingMetaLeader?.Member.Name ?? "", state.Map.Epoch, state.Halted, state.HaltedBy,
            forecasts.Latest(LoadMetric.Cpu)?.MadeAt, scores.Newest is { } board ? FindingText.Of(board.Reactive) : "no load has been measured yet",
            busy + beginning, unstarted + prepared - beginning, state.Limits, running.Sum(m => m.BytesPerSecond), plans.Waiting, clock.GetUtcNow(), clock.CurrentFactor, options.Demo)
        {
            ForecastHistoryDays = forecasts.LatestResult(LoadMetric.Cpu)?.HistoryDays,
            Status = health.Status,
            StatusReason = health.Reason,
            StartingUntil = health.Status == ClusterStatus.Down && !fleet.Capabilities.HasPrimaries ? monitor.GraceEndsAt : null,
            NodesDown = health.NodesDown,
            ShardsUnavailable = health.ShardsUnavailable,
            ShardsUnderReplicated = health.ShardsUnderReplicated,
            HaltedAt = state.HaltedAt is { } halted ? clock.ToModel(halted) : null,
            Capabilities = fleet.Capabilities,
            Controls = Controls,
            Terms = terms.Current,
            HistoryEstimated = estimates?.Notice,
            AdviceOnly = state.AdviceOnly,
            LoadEstimated = state.LoadEstimated,
            HotKeysUnknown = state.HotKeys is null && fleet.Capabilities is { ServesClients: true, SamplesRequests: false } ? Unsupported.HotKeys : null,
            Alerts = [.. state.Alerts, .. monitor.Alerts, .. scaling.Alerts, .. configuration?.Alerts ?? []],
            OpenIncidents = [.. incidents.Select(incident => incident.Title)],
            Skew = health.IsTotalOutage ? Skew.Unknown : scores.Skew,
            HasPeers = options.Peers.Length > 0,
            ClientP99Ms = health.IsTotalOutage ? double.NaN : intake.Live?.ClientP99Ms ?? double.NaN,
        };
    }

    /// <inheritdoc/>
    public Core.Scoring.LoadField? LikelyLoad() => scores.Newest is { Reactive: null } board ? board.Likely().Field : null;

    /// <inheritdoc/>
    public ShardMap Map() => fleet.State.Map;

    /// <inheritdoc/>
    public SlotLayout? OwnLayout() => fleet.State.OwnLayout;

    /// <inheritdoc/>
    public IReadOnlyList<NodeRow> Nodes()
    {
        var (state, board, after, options) = (fleet.State, scores.Newest?.Likely(), scores.AfterPlan, scores.Options);
        return nodeRows.Get([state, board, after, options], () => NodeRows.Of(state, board, after, options.ComfortZone, fleet.Capabilities.HasPrimaries));
    }

    /// <inheritdoc/>
    public IReadOnlyList<ShardRow> Shards()
    {
        var (state, board, after, options) = (fleet.State, scores.Newest?.Likely(), scores.AfterPlan, scores.Options);
        var health = monitor.Current;
        return shardRows.Get(
            [state, intake.Live, board, after, options, health],
            () => [.. ShardRows.Of(state, intake.Live, board, options.ThresholdMillicores, after).Select(row => WithStatus(row, health))]);
    }

    /// <inheritdoc/>
    public Task<Overview> OverviewAsync(CancellationToken cancellation) => OnceAsync(overview, MakeOverviewAsync, cancellation);

    /// <inheritdoc/>
    public async Task<Overview> OverviewAtAsync(DateTimeOffset at, CancellationToken cancellation)
    {
        var (step, now) = (TimeSpan.FromMinutes(5), clock.GetUtcNow());
        var end = at + PastOverview.Side;
        async Task<double> RateAsync(LoadMetric metric) =>
            (await history.ReadAsync(metric, at - step, at, step, cancellation)).Values.Select(OverviewBuilder.Known).LastOrDefault(double.NaN);
        var past = PastOverview.Of(
            maps.Timeline, at, scores.Options.ThresholdMillicores,
            await history.ReadAsync(LoadMetric.Cpu, at - PastOverview.Side, end < now ? end : now, step, cancellation),
            await forecasts.ForecastOfThePastAsync(LoadMetric.Cpu, TimeSpan.FromHours(24), at, end, cancellation),
            (await RateAsync(LoadMetric.Reads), await RateAsync(LoadMetric.Writes), await RateAsync(LoadMetric.BytesOut)));
        return PastOverview.WithRecord(
            past, await timeline.ServersAtAsync(at, cancellation), await timeline.IncidentsAsync(at, at, cancellation));
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<NeedsYou>> NeedsAsync(CancellationToken cancellation) => OnceAsync(needs, actions.ReadAsync, cancellation);

    // Made once for all browsers; who leaves meanwhile does not end it for the others.
    private static async Task<T> OnceAsync<T>(KeptAnswer<Task<T>> kept, Func<CancellationToken, Task<T>> make, CancellationToken cancellation)
    {
        var asked = kept.Get([], () => make(CancellationToken.None));
        try
        {
            return await asked.WaitAsync(cancellation);
        }
        catch (Exception) when (asked.IsFaulted)
        {
            kept.Forget();
            throw;
        }
    }

    private async Task<Overview> MakeOverviewAsync(CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var past = await history.ReadAsync(LoadMetric.Cpu, now.AddDays(-1), now, TimeSpan.FromMinutes(5), cancellation);
        var built = OverviewBuilder.Build(
            fleet.State, maps.Timeline, intake.Live, scores.Newest?.Likely(), scores.AfterPlan,
            (await horizons.HorizonsAsync(LoadMetric.Cpu, null, cancellation))?.Skill, past, await NeedsAsync(cancellation))
            with { SimulatedWeek = simulator?.Read() };

        if (await YoungPastAsync(now, cancellation) is { } fine)
        {
            built = built with { Fleet = built.Fleet with { Times = fine.Starts, Measured = [.. fine.Values.Select(OverviewBuilder.Known)] } };
        }

        return monitor.Current.IsTotalOutage
            ? built with { OpsPerSecond = 0, ReadRatio = double.NaN, BytesOutPerSecond = 0, ClientP99Ms = double.NaN } : built;
    }

    /// <inheritdoc/>
    public async Task<SegmentDetail?> SegmentAsync(SegmentId segment, CancellationToken cancellation)
    {
        var state = fleet.State;
        if (segment.Value >= state.Map.SegmentCount)
        {
            return null;
        }

        var now = clock.GetUtcNow();
        var past = await YoungPastAsync(now, cancellation) ?? await history.ReadAsync(LoadMetric.Cpu, now.AddDays(-1), now, TimeSpan.FromMinutes(5), cancellation);
        return SegmentDetails.Of(segment, state, intake.Live, scores.Newest, forecasts.Latest(LoadMetric.Cpu), past, patterns.HotKeys(segment.Value, SegmentDetails.ShownKeys));
    }

    // Columns of five minutes would leave a young cluster's charts empty.
    private async Task<SegmentMatrix?> YoungPastAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        if (history.Oldest is not { } oldest || now - oldest >= YoungHistory)
        {
            return null;
        }

        var step = TimeSpan.FromSeconds(now - oldest < TimeSpan.FromMinutes(30) ? 10 : 60);
        return await history.ReadAsync(LoadMetric.Cpu, oldest, now - (step / 2), step, cancellation);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<SearchHit>> SearchAsync(string text, CancellationToken cancellation)
    {
        text = text.Trim();
        var hits = ClusterSearch.Find(text, fleet.State, fleet.Capabilities, Controls, terms.Current).ToList();
        if (text.Length >= 4 && text.All(char.IsAsciiHexDigitLower))
        {
            await using var db = await databases.CreateDbContextAsync(cancellation);
            var found = await db.Plans.AsNoTracking().Where(p => p.Hash.StartsWith(text)).OrderByDescending(p => p.MadeAt).Take(5)
                .Select(p => new { p.Hash, p.State }).ToListAsync(cancellation);

            // Every text may be a key; what there is goes before it.
            hits.InsertRange(hits.Count(h => h.Kind != "key"), found.Select(p => new SearchHit("plan", $"Plan {p.Hash[..4]}", ((PlanState)p.State).ToString(), Urls.Plan(p.Hash))));
        }

        return hits;
    }

    /// <inheritdoc/>
    public IReadOnlyList<MigrationRow> Migrations() => [.. fleet.State.Migrations.Select(m => MigrationRows.Of(m, fleet.State, clock, fleet.Capabilities.RetainsCopies))];

    /// <inheritdoc/>
    public IReadOnlyList<MoveRate> MoveRates() => rates.All;

    /// <inheritdoc/>
    public KeyGroupReport KeyGroups() => terms.Current.KeyGroups();

    /// <inheritdoc/>
    public IReadOnlyList<ServerClients> Clients(TimeSpan span) => ClientRows.Of(Nodes(), clients, span, realTime.GetUtcNow(), clock);

    /// <summary>Keeps how moves and clients do at this moment.</summary>
    public void KeepRates()
    {
        var now = Summary();
        var measured = copyMeter.Sample(fleet.State.Migrations, realTime.GetUtcNow());
        rates.Add(new MoveRate(now.Now, Math.Max(now.CopyBytesPerSecond, measured), now.ClientP99Ms));
    }

    /// <summary>Reads what the answers that do not wait are made of. Called once a second by the watch.</summary>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        byte[] going = [(byte)PlanState.Approved, (byte)PlanState.Scheduled, (byte)PlanState.Running];
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var waiting = await db.Plans.CountAsync(p => p.State == (byte)PlanState.Proposed, cancellation);
        var moves = await db.PlanMoves
            .Where(m => m.MigrationId == 0 && m.Outcome == null && db.Plans.Any(p => p.Hash == m.PlanHash && going.Contains(p.State)))
            .Select(m => new { m.PlanHash, m.Number }).ToListAsync(cancellation);
        plans = new PlanCounts(waiting, [.. moves.Select(m => (m.PlanHash, m.Number))]);
    }

    /// <summary>Tells that something has changed.</summary>
    public void RaiseChanged() => Changed?.Invoke();

    // Nobody reports the load of an unavailable shard, so its moving mean would stay at the last value.
    private static ShardRow WithStatus(ShardRow row, ClusterHealth health) => health.Of(row.Id) is var status && status == ClusterStatus.Down
        ? row with { Status = status, OpsPerSecond = 0, Now = double.NaN } : row with { Status = status };

    private sealed record PlanCounts(int Waiting, IReadOnlyList<(string Plan, int Move)> Unstarted);
}
