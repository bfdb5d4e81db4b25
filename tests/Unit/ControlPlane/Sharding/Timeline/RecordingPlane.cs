using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Timeline;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.Sharding.Conditions;

namespace ShardConsole.Unit.ControlPlane.Sharding.Timeline;

/// <summary>One run of the services that record and announce. It knows only what earlier runs have stored.</summary>
internal sealed class RecordingPlane(PlanWorld world, bool noKeyNames = false, params ServiceDescriptor[] further) : IDisposable
{
    private readonly ServiceProvider services = new ServiceCollection().AddLogging().AddTimeline()
        .AddSingleton<IDbContextFactory<ControlPlaneDb>>(world.Database).AddSingleton<IFleet>(world.Fleet).AddSingleton(world.Audit)
        .AddSingleton<TimeProvider>(world.Real).AddSingleton(world.Clock).AddSingleton(world.Scores).AddSingleton(world.Plans)
        .AddSingleton(world.Intake).AddSingleton<ILoadSink>(world.Intake).AddSingleton<IMapHistory, FakeMaps>()
        .AddSingleton<IClusterQueries>(new FakeCluster(world.Fleet)).AddSingleton(new IntakeOptions { NoKeyNames = noKeyNames })
        .AddSingleton<HistoryOptions>().AddSingleton<FleetOptions>().AddSingleton<WebhookOptions>().AddSingleton<WebhookStore>()
        .AddSingleton<HealthMonitor>().AddSingleton<TermsSource>().AddSingleton<KeyGroupCache>().AddSingleton<ClientHistory>()
        .AddSingleton<IForecastReader>(new FakeCluster(world.Fleet)).AddSingleton<IForecastTrigger>(new FakeCluster(world.Fleet))
        .AddSingleton<IJobStatus, JobMetrics>().AddSingleton(world.Settings).AddSingleton(world.Get<EpisodeStore>())
        .AddSingleton(world.Forecasts).AddSingleton<ICapacityQueries, PlaneFindings>().AddSingleton<IPromises, PlaneFindings>()
        .AddSingleton<IScalingStatus, PlaneFindings>().AddSingleton<ConfigurationStatus>().AddSingleton(world.Get<CurrentFindings>())
        .Add(further).BuildServiceProvider();

    public T Get<T>()
        where T : notnull => services.GetRequiredService<T>();

    public async Task RunAsync(int seconds, FleetState state)
    {
        for (var second = 0; second < seconds; second += 5)
        {
            world.Real.Advance(TimeSpan.FromSeconds(5));
            world.Fleet.State = state with { AnsweredAt = world.Real.GetUtcNow() };
            Get<HealthMonitor>().Check();
            await GatherAsync();
            await Get<IncidentMonitor>().ObserveAsync(default);
            await Get<ServerRecorder>().RecordAsync(default);
        }

        await GatherAsync();
    }

    public void Dispose() => services.Dispose();

    private Task<int> GatherAsync() => Get<WebhookStore>().GatherAsync(
        new([], null) { HasPolicies = true }, null, Get<IncidentMonitor>().Stored, world.Real.GetUtcNow(), default);
}
