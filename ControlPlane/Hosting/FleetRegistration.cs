using System.Net.Security;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.ControlPlane.Sharding.Timeline;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Adds the cluster that is steered, its reports and what is asked about it.</summary>
internal static class FleetRegistration
{
    /// <summary>Adds a fleet of node agents (the local ones, or those that the options name), a Valkey or Redis Cluster, or a simulated fleet.</summary>
    public static IServiceCollection AddFleet(this IServiceCollection services, FleetOptions options, IntakeOptions intake, SimulatedOptions simulated, ClusterKey key, RedisOptions redis)
    {
        services.AddSingleton(options).AddSingleton(intake).AddSingleton(key);
        services.AddSingleton<LoadIntake>().AddSingleton<ScoreKeeper>().AddSingleton<ClusterQueries>().AddSingleton<ISegmentList, SegmentList>().AddSingleton<IScoreQueries, ScoreExplainer>();
        services.AddSingleton<IClusterQueries>(provider => provider.GetRequiredService<ClusterQueries>());

        // Registered before the fleet's driver, so it stops after it and its last flush has every report.
        services.AddSingleton<ILoadSink>(provider => provider.GetRequiredService<LoadIntake>())
            .AddSingleton<IntakeWriter>().AddHostedService(provider => provider.GetRequiredService<IntakeWriter>());
        services.AddSingleton<KeyGroupCache>().AddSingleton<ClientHistory>().AddSingleton<TermsSource>().AddSingleton<EpisodeStore>();
        services.AddSingleton<IOverloadRecord>(provider => provider.GetRequiredService<EpisodeStore>());
        services.AddRequestDecompression();
        if (options.IsSimulated)
        {
            AddSimulated(services, simulated);
        }
        else if (options.IsRedis)
        {
            services.AddSingleton<Func<SettingsValues>>(provider => () => provider.GetRequiredService<SettingsStore>().Now.Values)
                .AddSingleton<SegmentUseReader>()
                .AddSingleton<SegmentUseSource>(provider => provider.GetRequiredService<SegmentUseReader>().ReadAsync)
                .AddRedisFleet(redis, options);
        }
        else
        {
            AddAgents(services, options, key);
        }

        services.AddSingleton<HealthMonitor>().AddHostedService(provider => provider.GetRequiredService<HealthMonitor>());
        services.AddSingleton<MapRecorder>().AddSingleton<IMapHistory>(provider => provider.GetRequiredService<MapRecorder>())
            .AddHostedService(provider => provider.GetRequiredService<MapRecorder>());
        services.AddTimeline().AddSingleton<ActionList>();
        return services.AddMembers().AddHostedService<ScoreRefresher>().AddHostedService<ClusterWatch>();
    }

    private static void AddSimulated(IServiceCollection services, SimulatedOptions simulated)
    {
        services.AddSingleton(provider =>
        {
            var limits = ModelRetention.LimitsAt(provider.GetRequiredService<ModelClock>());
            return new SimulatedFleet(simulated, limits, provider.GetRequiredService<TimeProvider>());
        });
        services.AddSingleton<IFleet>(provider => provider.GetRequiredService<SimulatedFleet>())
            .AddSingleton<INodeStarter>(provider => provider.GetRequiredService<SimulatedFleet>()).AddHostedService<SimulatedFleetDriver>()
            .AddSingleton<IJoinDesk, SimulatedJoin>();
    }

    private static void AddAgents(IServiceCollection services, FleetOptions options, ClusterKey key)
    {
        services.AddSingleton<IShardSnapshots>(provider =>
            new AgentSnapshots(provider.GetRequiredService<IFleet>(), new AgentClient(Http(options, provider), key, options)));
        services.AddSingleton(provider => new AgentFleet(
            new AgentClient(Http(options, provider), key, options), Seeds(options, provider), options, provider.GetRequiredService<DataFolder>(),
            provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILogger<AgentFleet>>()));
        services.AddSingleton<IFleet>(provider => provider.GetRequiredService<AgentFleet>()).AddHostedService<AgentFleetDriver>()
            .AddSingleton<IJoinDesk, JoinDesk>().AddSingleton<AgentMeters>();
        services.AddHostedService(provider => new AgentProber(
            provider.GetRequiredService<IFleet>(), provider.GetRequiredService<AgentMeters>(), NodeTrust(options, provider),
            provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILogger<AgentProber>>()));
        services.AddHostedService(provider =>
            ActivatorUtilities.CreateInstance<AgentKeySampler>(provider, new AgentClient(Http(options, provider), key, options)));
    }

    private static HttpClient Http(FleetOptions options, IServiceProvider provider)
    {
        var handler = new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(5), ConnectTimeout = TimeSpan.FromMilliseconds(options.TimeoutMs), UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = NodeTrust(options, provider);
        var leased = LeaseHandler.Around(handler, provider.GetService<LeaseTerm>());
        return new HttpClient(new NodeRefusalLog(leased, provider.GetRequiredService<ILogger<NodeRefusalLog>>())) { MaxResponseContentBufferSize = options.MaxAnswerBytes };
    }

    private static RemoteCertificateValidationCallback? NodeTrust(FleetOptions options, IServiceProvider provider)
    {
        if (options.NodeCa.Length == 0)
        {
            return null;
        }

        var trust = provider.GetRequiredService<TlsCertificates>().LoadTrust("--node-ca", options.NodeCa);
        return trust.RequireHost;
    }

    private static List<string> Seeds(FleetOptions options, IServiceProvider provider)
    {
        var local = provider.GetService<LocalClusterFile>();
        var bind = provider.GetService<LocalClusterOptions>()?.Bind;
        return [.. options.Seeds, .. (local?.Nodes ?? []).Select(n => $"{bind}:{n.AdminPort}")];
    }
}
