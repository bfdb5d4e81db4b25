using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek;

/// <summary>One run of the control plane as the product composes it. The caller takes the turns that background services would.</summary>
internal sealed class WeekPlane : IAsyncDisposable
{
    private const int MostResizeSteps = 16;

    private readonly ServiceProvider services;
    private readonly Mode mode;

    public WeekPlane(ModelCluster cluster, Mode mode, DataFolder folder, TimeProvider time, Story story)
    {
        this.mode = mode;

        // The product counts these limits in polls, and polls are 80 times as far apart here.
        using var flags = HostSettings.Load(new Dictionary<string, string?>(cluster.Flags(mode))
        {
            ["Rollout:MaxStartTries"] = "3",
            ["Rollout:MaxTransferTurns"] = "4",
            ["Rollout:MaxMissingTurns"] = "4",
        });
        var settings = HostSettings.Read(flags);
        settings.Scaling.Allow = mode == Mode.Scaling;
        settings.Scaling.HandedOver = string.Join(',', cluster.Provisioner.HandedOver);
        var collection = new ServiceCollection().AddLogging(log => log.SetMinimumLevel(LogLevel.Error).AddProvider(story));
        ControlPlaneHost.AddAll(collection, settings, folder, new ModelClock(time, ModelClockAnchor.Fresh(time.GetUtcNow(), 1)));
        collection.ConfigureDbContext<ControlPlaneDb>(options => options.AddInterceptors(NoSync.Instance), ServiceLifetime.Singleton);
        collection.AddSingleton(time).AddSingleton<PlanJob>().AddSingleton<ThresholdDriver>()
            .AddSingleton(provider => ActivatorUtilities.CreateInstance<RolloutDriver>(provider, () => double.NaN))
            .AddSingleton<IProvisioner>(cluster.Provisioner).AddSingleton<IMembership>(cluster.Provisioner);
        cluster.Register(collection);
        services = collection.BuildServiceProvider();
    }

    public IPlanDesk Plans => Get<IPlanDesk>();

    public IPlanBench Bench => Get<IPlanBench>();

    public IClusterQueries Queries => Get<IClusterQueries>();

    public T Get<T>()
        where T : notnull => services.GetRequiredService<T>();

    public Task OpenAsync() => Get<LoadIntake>().StartAsync(WeekShape.Segments, (int)WeekShape.Step.TotalSeconds, default);

    public async Task PlanAsync()
    {
        await Get<ThresholdDriver>().UpdateAsync(default);
        await Get<ScoreKeeper>().RefreshAsync(default);
        await Get<PlanJob>().PollAsync(default);
        await Get<MembershipPlans>().LookAsync(default);
    }

    public Task ProposeResizeAsync() => mode == Mode.Scaling ? Get<ResizeProposer>().LookAsync(default) : Task.CompletedTask;

    public async Task DriveAsync()
    {
        await Get<RolloutDriver>().TurnAsync(default);
        var steps = 0;
        while (mode == Mode.Scaling && await Get<ResizeDriver>().TurnAsync(default))
        {
            Assert.True(++steps < MostResizeSteps, "The resize takes steps without end.");
        }
    }

    public Task WatchAsync()
    {
        Get<HealthMonitor>().Check();
        return Get<IncidentMonitor>().ObserveAsync(default);
    }

    public ValueTask DisposeAsync() => services.DisposeAsync();

    // A restart here loses no page cache.
    private sealed class NoSync : DbConnectionInterceptor
    {
        public static readonly NoSync Instance = new();

        public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData)
        {
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA synchronous = OFF";
            command.ExecuteNonQuery();
        }

        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken = default)
        {
            ConnectionOpened(connection, eventData);
            return Task.CompletedTask;
        }
    }
}
