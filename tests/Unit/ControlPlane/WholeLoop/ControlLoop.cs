using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>The control plane's own classes with default options. The caller runs the steps that background services would.</summary>
internal sealed class ControlLoop : IDisposable
{
    public const int ReportSeconds = 5;

    private readonly TestDatabase database = new();
    private readonly SimulatedFleet fleet;
    private readonly ServiceProvider services;
    private readonly SettingsStore settings;
    private readonly HistoryStore history;
    private readonly LoadIntake intake;
    private readonly EventDesk calendar;
    private readonly ForecastStore forecasts;
    private readonly ForecastJob forecaster;
    private readonly ThresholdDriver threshold;
    private readonly ScoreKeeper scores;
    private readonly PromiseMonitor promises;
    private readonly PlanDesk desk;
    private readonly PlanJob planner;
    private readonly RolloutDriver rollout;

    public ControlLoop(SimulatedFleet fleet, TimeProvider time)
    {
        this.fleet = fleet;
        var clock = new ModelClock(time, ModelClockAnchor.Fresh(time.GetUtcNow(), 1));
        services = PlanServices.Of(database, fleet, new ScriptedPatterns(), clock, time);
        (settings, history, intake, calendar) = (Get<SettingsStore>(), Get<HistoryStore>(), Get<LoadIntake>(), Get<EventDesk>());
        (forecasts, forecaster, scores) = (Get<ForecastStore>(), Get<ForecastJob>(), Get<ScoreKeeper>());
        (promises, desk, planner) = (Get<PromiseMonitor>(), Get<PlanDesk>(), Get<PlanJob>());
        threshold = new ThresholdDriver(fleet, settings, time, NullLogger<ThresholdDriver>.Instance);
        rollout = ActivatorUtilities.CreateInstance<RolloutDriver>(services, () => intake.Live!.ClientP99Ms, new RolloutOptions());
        intake.Taken += fleet.Reported;
    }

    /// <summary>Each node's predicted peak, as a share of its capacity.</summary>
    public double[] PredictedPeaks =>
        [.. fleet.Members.Select(member => scores.Newest?.Nodes.FirstOrDefault(n => n.Node == member.Id)?.PeakRatio ?? double.NaN)];

    public async Task StartAsync(IReadOnlyCollection<FrameRow> past, DateTimeOffset now, EventInput? announced, AutoApplyPolicy? policy)
    {
        Assert.Null(database.Folder.Bind(fleet.Genesis.ClusterId, Topology.Segments));
        await intake.StartAsync(Topology.Segments, ReportSeconds, default);
        await history.WriteSourceAsync(past, default);
        await TrainedModels.InstallAsync(past, history, new ForecastOptions(), database.Folder, now);
        await threshold.UpdateAsync(default);
        policy ??= new("all", Enabled: true, MaxMoves: 1024, MaxBytes: long.MaxValue, MinConfidence: 0, MinGainMinutes: 0);
        Assert.True((await settings.ChangeAsync(now => (now.Values with { Policies = [policy] }, null), "root", "", null, default)).Done);
        Assert.Equal(0.84 * Topology.NodeMillicores / fleet.Options.ShardsPerNode, settings.Now.Values.ThresholdMillicores, 0.5);
        if (announced is not null)
        {
            Assert.Null((await calendar.AddAsync(announced, "root", default)).Code);
        }
    }

    public async Task AcceptAsync(LoadReport report) =>
        Assert.Equal(new IntakeAnswer(IntakeVerdict.Taken), await intake.AcceptAsync(report, default));

    public async Task ForecastAsync()
    {
        await intake.FlushAsync(default);
        await forecaster.RunTurnAsync(default);
    }

    public async Task PlanAsync()
    {
        await scores.RefreshAsync(default);
        await planner.PollAsync(default);
    }

    public async Task AcknowledgeAsync()
    {
        foreach (var plan in promises.Missed!.Keys)
        {
            Assert.True((await promises.AcknowledgeAsync(plan, "ann", "a client polls CLUSTER NODES", default)).Done);
        }
    }

    public Task RollOutAsync() => rollout.TurnAsync(default);

    public Task<IReadOnlyList<PlanSummary>> PlansAsync() => desk.ListAsync(default);

    /// <summary>The conditions that hold, however briefly. While a plan is open, only memory that runs out counts for load.</summary>
    public IEnumerable<NeedsYou> Alerts(IEnumerable<PlanSummary> plans)
    {
        var isPlanned = plans.Any(p => PlanStates.Open.Contains(p.State)) || forecasts.Latest(LoadMetric.Cpu) is null;
        var ofLoad = scores.Newest is { } board
            ? new LoadConditions(fleet.State, board, Get<EpisodeStore>().Log, Relief.None, ClusterTerms.OwnNodes, _ => null).Find() : [];
        return ofLoad.Where(condition => !isPlanned || condition.Rule == ConditionTable.MemoryRunsOut)
            .Concat(PlanConditions.OfPromises(promises.Missed)).Select(condition => condition.ToItem());
    }

    public void Dispose()
    {
        rollout.Dispose();
        threshold.Dispose();
        services.Dispose();
        database.Dispose();
    }

    private T Get<T>()
        where T : notnull => services.GetRequiredService<T>();
}
