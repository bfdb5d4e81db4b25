using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Adds the fleet for a Valkey or Redis Cluster.</summary>
internal static class RedisRegistration
{
    /// <summary>The caller adds a function that returns the settings in force, and a <see cref="SegmentUseSource"/>.</summary>
    public static IServiceCollection AddRedisFleet(this IServiceCollection services, RedisOptions options, FleetOptions fleet) => services
        .AddSingleton(options)
        .AddSingleton(provider => new RedisAccess(
            options, TimeSpan.FromMilliseconds(fleet.TimeoutMs), TimeProvider.System, provider.GetService<TlsCertificates>()))
        .AddSingleton<ClusterClient>().AddSingleton<RedisJournal>().AddSingleton<MonitorWindow>().AddSingleton<KeySampler>()
        .AddSingleton<HotKeyTracker>().AddSingleton<ClientListReader>().AddSingleton<LoadPoller>().AddSingleton<MoveDriver>()
        .AddSingleton<HotKeyFinder>().AddSingleton<ClientPoller>().AddSingleton<SlowLogReader>().AddSingleton<PodLimits>()
        .AddSingleton(_ => new Punctuality(TimeProvider.System)).AddSingleton<Prober>()
        .AddSingleton<IServerConfig, ServerConfig>().AddSingleton<DrainGuard>()
        .AddSingleton<RedisFleet>().AddSingleton<IFleet>(provider => provider.GetRequiredService<RedisFleet>())
        .AddSingleton<IMembership, RedisMembership>().AddSingleton<IJoinDesk, RedisJoin>().AddHostedService<RedisFleetDriver>()
        .AddHostedService(provider => provider.GetRequiredService<Prober>()).AddHostedService<MonitorSchedule>();
}
