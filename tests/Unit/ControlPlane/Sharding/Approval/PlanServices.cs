using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.Unit.ControlPlane.Sharding.Conditions;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>The services from load reports to plans, with default options, and without scaling or imports.</summary>
internal static class PlanServices
{
    public static ServiceProvider Of(TestDatabase database, IFleet fleet, IAccessPatterns patterns, ModelClock clock, TimeProvider time) =>
        new ServiceCollection().AddLogging().AddApproval(new(), new())
            .AddSingleton<IDbContextFactory<ControlPlaneDb>>(database).AddSingleton(database.Folder).AddSingleton(fleet)
            .AddSingleton(patterns).AddSingleton(clock).AddSingleton(time)
                .AddSingleton(new SettingsStart(new(), new(), new(), new(), new()))
            .AddSingleton(new HistoryOptions()).AddSingleton(new IntakeOptions()).AddSingleton(new ForecastOptions())
            .AddSingleton(new JobsOptions()).AddSingleton<AuditTrail>().AddSingleton<SettingsStore>().AddSingleton<FrameTable>()
            .AddSingleton<HistoryStore>().AddSingleton<LoadIntake>().AddSingleton<EpisodeStore>().AddSingleton<ForecastStore>()
            .AddSingleton<EventDesk>().AddSingleton<EventLearner>().AddSingleton<ForecastStateFile>().AddSingleton<ForecastJob>()
            .AddSingleton<ScoreKeeper>().AddSingleton<KeyGroupCache>().AddSingleton<TermsSource>().AddSingleton<DrainPlans>()
            .AddSingleton<Func<FleetState>>(() => fleet.State)
            .AddSingleton<SettingsDesk>().AddSingleton<IScalingStatus, PlaneFindings>().AddTransient<PlanJob>()
            .AddSingleton(_ => new EstimateWorker(null!, null!, null!, null!, fleet, clock, time, NullLogger<EstimateWorker>.Instance))
            .BuildServiceProvider();
}
