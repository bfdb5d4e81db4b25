using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.ControlPlane.Sharding.Timeline;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>One run of the control plane's own services. The caller takes the turns that background services would.</summary>
internal sealed class ManualPlane : IAsyncDisposable
{
    private readonly ServiceProvider services;
    private readonly PlanJob planner;
    private readonly RolloutDriver rollout;

    public ManualPlane(HostSettings settings, DataFolder folder, IFleet fleet, IProvisioner? provisioner, TimeProvider time)
    {
        var collection = new ServiceCollection().AddLogging();
        ControlPlaneHost.AddAll(collection, settings, folder, new ModelClock(time, ModelClockAnchor.Fresh(time.GetUtcNow(), 1)));
        if (provisioner is not null)
        {
            collection.AddSingleton(provisioner);
        }

        if (fleet is SimulatedFleet simulated)
        {
            collection.AddSingleton(simulated);
        }

        services = collection.AddSingleton(time).AddSingleton(fleet).BuildServiceProvider();
        planner = Create<PlanJob>();
        rollout = Create<RolloutDriver>((Func<double>)(() => Get<LoadIntake>().Live?.ClientP99Ms ?? double.NaN));
        Get<LoadIntake>().Taken += report => (fleet as SimulatedFleet)?.Reported(report);
    }

    public T Get<T>()
        where T : notnull => services.GetRequiredService<T>();

    public T Create<T>(params object[] arguments) => ActivatorUtilities.CreateInstance<T>(services, arguments);

    public async Task ForecastAsync()
    {
        await Get<LoadIntake>().FlushAsync(default);
        await Get<ForecastJob>().RunTurnAsync(default);
    }

    public async Task PlanAsync()
    {
        await Get<ScoreKeeper>().RefreshAsync(default);
        await Get<ResizeProposer>().LookAsync(default);
        await planner.PollAsync(default);
        await Get<MembershipPlans>().LookAsync(default);
    }

    /// <summary>Plans for load only.</summary>
    public async Task ControlAsync()
    {
        await Get<ScoreKeeper>().RefreshAsync(default);
        await planner.PollAsync(default);
    }

    public Task RollOutAsync() => rollout.TurnAsync(default);

    public async Task RecordAsync()
    {
        Get<HealthMonitor>().Check();
        await Get<IncidentMonitor>().ObserveAsync(default);
        await Get<ServerRecorder>().RecordAsync(default);
    }

    /// <summary>One turn of the rollout and one of the resize. True if the resize has made progress.</summary>
    public async Task<bool> DriveAsync()
    {
        await rollout.TurnAsync(default);
        return await Get<ResizeDriver>().TurnAsync(default);
    }

    public ValueTask DisposeAsync()
    {
        rollout.Dispose();
        planner.Dispose();
        return services.DisposeAsync();
    }
}
