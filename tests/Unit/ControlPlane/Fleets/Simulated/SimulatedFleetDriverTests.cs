using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Simulated;

public sealed class SimulatedFleetDriverTests : IDisposable
{
    private readonly TestDatabase database = new();
    private readonly WatchedTime real = new();
    private readonly HistoryStore history;
    private readonly SimulatedFleet fleet;
    private readonly SimulatedFleetDriver driver;

    public SimulatedFleetDriverTests()
    {
        var (clock, audit, options) = (TestClock.Model(real), new AuditTrail(database, real), new ForecastOptions());
        fleet = new SimulatedFleet(new SimulatedOptions { Nodes = 3, Segments = 64, Days = 1 }, MigrationLimits.Default, real);
        history = new HistoryStore(new FrameTable(database), new HistoryOptions(), clock);
        var intake = new LoadIntake(fleet, history, database, new IntakeOptions(), clock, real);
        var settings = new SettingsStore(database, new SettingsStart(new ScoringOptions(), new PlanningOptions(), new ApprovalOptions(), new RolloutOptions(), options), audit, real, () => FleetState.Unknown);
        var forecasts = new ForecastJob(
            history, new ForecastStore(database, new HistoryOptions()), new EventLearner(history, new EventDesk(database, audit, database.Folder, real), options), options, settings, new JobsOptions(),
            new ForecastStateFile(database.Folder, NullLogger<ForecastStateFile>.Instance), clock, real, NullLogger<ForecastJob>.Instance);
        driver = new SimulatedFleetDriver(
            fleet, intake, history, database, database.Folder, clock, forecasts, null!, real,
            NullLogger<SimulatedFleetDriver>.Instance);
    }

    public void Dispose()
    {
        driver.Dispose();
        history.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task The_fleet_goes_on_while_its_reports_wait_for_the_history()
    {
        var stop = TestContext.Current.CancellationToken;
        await driver.StartAsync(stop);
        for (var timers = 0; timers < 2; timers++)
        {
            await real.NextWaitAsync();
        }

        using var isWritten = new ManualResetEventSlim();
        var begun = new TaskCompletionSource();
        var writing = Task.Run(
            () => history.FlushAsync(
                () =>
                {
                    begun.SetResult();
                    isWritten.Wait(Patience.Limit, stop);
                    return [];
                },
                stop),
            stop);
        await begun.Task;

        for (var second = 0; second < 10; second++)
        {
            var shown = new TaskCompletionSource();
            var now = real.GetUtcNow().AddSeconds(1);
            fleet.Changed += () => _ = fleet.State.AnsweredAt >= now && shown.TrySetResult();
            real.Advance(TimeSpan.FromSeconds(1));
            await shown.Task.WaitAsync(Patience.Limit, stop);
        }

        isWritten.Set();
        await writing;
        await driver.StopAsync(stop);
    }
}
