using Hangfire;
using Hangfire.Common;
using Hangfire.InMemory;
using Hangfire.Server;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Health;
using ShardConsole.Unit.ControlPlane.Sharding.Rollout;
using ShardConsole.Unit.ControlPlane.Sharding.Timeline;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Incidents;

/// <summary>The conditions that Prometheus rules read, from their sources to the metric's input.</summary>
public sealed class AdvisoryTests : RolloutCase
{
    private static readonly ForecastFrame Forecast = new(TestClock.Start, LoadMetric.Cpu, [], [], [], [], [], [], [], []);

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_forecast_that_is_not_renewed_becomes_stale()
    {
        using var plane = new RecordingPlane(World);
        ((FakeCluster)plane.Get<IForecastReader>()).Forecast = Forecast;

        Assert.Empty(await LastingAsync(plane, minutes: 21));
        Assert.Equal("forecast-stale", await LastingAsync(plane, minutes: 2));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(-0.2, "skill-lost")]
    [InlineData(-0.01, "")]
    [InlineData(double.NaN, "")]
    public async Task Skill_is_lost_only_clearly_below_the_baseline(double skill, string expected)
    {
        using var plane = new RecordingPlane(World);
        ((FakeCluster)plane.Get<IForecastReader>()).Result = new(Forecast, new([], []), new(skill, skill), [], 14);

        Assert.Empty(await LastingAsync(plane, minutes: 29));
        Assert.Equal(expected, await LastingAsync(plane, minutes: 2));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(MigrationPhase.Shadowing, 0, false, "migration-stalled")]
    [InlineData(MigrationPhase.Shadowing, 1000, false, "")]
    [InlineData(MigrationPhase.Shadowing, 0, true, "")]
    [InlineData(MigrationPhase.Retaining, 0, false, "")]
    public async Task A_migration_is_stalled_if_it_should_copy_and_does_not(MigrationPhase phase, int rate, bool halted, string expected)
    {
        using var plane = new RecordingPlane(World);
        MigrationStatus move = new(1, "p", 1, new(2), Reports.S1, Reports.S2, phase, false, 0, 0, 0, 0, rate, 0, 0, []);
        var state = HealthWorld.Serving() with { Migrations = [move], Halted = halted };

        Assert.Empty(await LastingAsync(plane, minutes: 14, state));
        Assert.Equal(expected, await LastingAsync(plane, minutes: 2, state));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_failed_plan_is_reported_for_half_an_hour()
    {
        using var plane = new RecordingPlane(World);
        await ApproveAsync();
        World.Fleet.Fault = (Plan.Hash, new InvalidOperationException());
        await TurnsAsync(World.Driver(new RolloutOptions { MaxFaultyTurns = 1 }), 4);
        await World.Intake.StartAsync(64, reportSeconds: 60, default);
        await World.Scores.RefreshAsync(default);

        Assert.Equal("plan-failed", await LastingAsync(plane, minutes: 29));
        Assert.Empty(await LastingAsync(plane, minutes: 5));
    }

    [Fact]
    public async Task A_failed_job_is_reported_by_its_name()
    {
        using var plane = new RecordingPlane(World);
        using var storage = new InMemoryStorage();
        using var connection = storage.GetConnection();
        var job = new BackgroundJob("1", Job.FromExpression(() => BrokenJob.Run()), TestClock.Start.UtcDateTime);
        var context = new PerformContext(storage, connection, job, new JobCancellationToken(false));
        var filter = (JobMetrics)plane.Get<IJobStatus>();

        filter.OnPerforming(new(context));
        filter.OnPerformed(new(context, null, false, Record.Exception(BrokenJob.Run)));

        Assert.Equal("job-failed", await LastingAsync(plane, minutes: 1));
        Assert.Equal("broken", plane.Get<IncidentMonitor>().Lasting[0].Instance);
    }

    private static async Task<string> LastingAsync(RecordingPlane plane, int minutes, FleetState? state = null)
    {
        await plane.RunAsync(60 * minutes, state ?? HealthWorld.Serving());
        var kinds = string.Join(' ', plane.Get<IncidentMonitor>().Lasting.Select(condition => condition.Kind));
        Assert.Equal(kinds == "migration-stalled" ? 1 : 0, plane.Get<IncidentMonitor>().Open!.Count);
        return kinds;
    }

    private static class BrokenJob
    {
        public static void Run() => throw new IOException("The disk is full.");
    }
}
