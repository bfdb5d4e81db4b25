using System.Security.Cryptography;
using ShardConsole.NodeAgent.Hosting.Admin;
using ShardConsole.NodeAgent.Hosting.Node.Health;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Drivers;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Adds the node itself: store, groups, founding, what it says of itself.</summary>
internal static class NodeRegistration
{
    /// <summary>Opens the store of the data folder; a new folder gets an identity of its own.</summary>
    /// <exception cref="StartupException">It cannot be opened: the sentence says why and what to do.</exception>
    public static NodeStore OpenStore(NodeOptions options)
    {
        var opening = NodeStore.Open(
            new StoreOptions { Folder = options.Data },
            () => 1 + (BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) % (ulong.MaxValue / 2)));
        return opening.Store ?? throw new StartupException(opening.Message);
    }

    /// <summary>Adds everything of the node; <paramref name="trust"/>: whom it trusts when it calls its peers over TLS, null where it calls them plainly. <paramref name="store"/> is the caller's to close, after the services: the writer uses it until its last batch.</summary>
    public static IServiceCollection AddNode(this IServiceCollection services, NodeOptions options, NodeStore store, ClusterKey key, TlsTrust? trust = null) => services
        .AddSingleton(store)
        .AddSingleton(new NodeFacts(
            options.Bind, options.ClientPort, options.Data, options.MaxMemoryBytes, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(20)))
        {
            MaxMemoryPolicy = options.MaxMemoryPolicy.ToLowerInvariant(),
        })
        .AddMembership(_ => GossipOptions.From(options, store.Identity.Node, store.Identity.ClusterId, key))
        .AddSingleton(p => new ClusterKnowledge(store.Identity.Node, p.GetRequiredService<IMembership>()))
        .AddSingleton<INodeView>(p => p.GetRequiredService<ClusterKnowledge>())
        .AddSingleton(p =>
        {
            var (membership, knowledge) = (p.GetRequiredService<IMembership>(), p.GetRequiredService<ClusterKnowledge>());
            return new PeerHub(
                store.Identity.Node, key.Bytes.ToArray(), new PeerOptions(), peer => NodeHost.Resolve(membership, knowledge, peer),
                p.GetRequiredService<TimeProvider>(), trust, p.GetRequiredService<ILogger<PeerHub>>());
        })
        .AddSingleton<PeerConnectionHandler>()
        .AddSingleton(p => new NodeHost(
            options, store, p.GetRequiredService<ClusterKnowledge>(), p.GetRequiredService<IMembership>(), p.GetRequiredService<PeerHub>(),
            p.GetRequiredService<ILoadRecorder>(), p.GetRequiredService<ICommandExecutor>(), p.GetRequiredService<ClusterClock>(), p.GetRequiredService<ILogger<NodeHost>>(),
            p.GetRequiredService<LifeMark>()))
        .AddSingleton<AccountReader>().AddSingleton<IStatusSource, NodeStatusSource>()
        .AddSingleton<IAdminBackend>(p => new AdminBackend(
            p.GetRequiredService<NodeHost>(), p.GetRequiredService<NodeHealthMonitor>(), p.GetRequiredService<ClusterKnowledge>(), p.GetRequiredService<IMembership>(), p.GetRequiredService<IStatusSource>(),
            p.GetRequiredService<ILoadView>(), p.GetRequiredService<IMigrationView>(), p.GetRequiredService<ReplicaDriver>(), p.GetRequiredService<AntiEntropyDriver>(), store.Identity.Boot, options.Name, p.GetRequiredService<TimeProvider>()))
        .AddSingleton<IMetricsSource, NodeMetrics>()
        .AddSingleton(new ReplicaOptions { ReplaceDeadMs = options.ReplaceDeadSeconds * 1000L })
        .AddSingleton(p => ActivatorUtilities.CreateInstance<ReplicaDriver>(p, p.GetRequiredService<NodeHost>()))
        .AddSingleton<FoundingService>().AddHostedService(p => p.GetRequiredService<FoundingService>())
        .AddHostedService<JoinService>().AddHostedService<Rejoin>()
        .AddSingleton<StateExchange>().AddHostedService(p => p.GetRequiredService<StateExchange>())
        .AddHostedService<GossipPublisher>()
        .AddHostedService<StatsSampler>()
        .AddHostedService<ArenaTrimmer>()
        .AddCapacityMeter()
        .AddEviction()
        .AddLibraries(options.Data)
        .AddHostedService<CompilerThreads>()
        .AddHostedService<HandOver>();

    /// <summary>Registers the receivers of frames and starts the node's threads; before the ports are open.</summary>
    public static void StartNode(this IServiceProvider services)
    {
        services.GetRequiredService<GossipDriver>().Listen();
        services.GetRequiredService<FoundingService>().Listen();
        services.GetRequiredService<StateExchange>().Listen();
        var migrations = services.GetRequiredService<MigrationDriver>();
        migrations.Listen();
        var replicas = services.GetRequiredService<ReplicaDriver>();
        replicas.Listen();
        services.GetRequiredService<AntiEntropyDriver>().Listen();
        services.GetRequiredService<ClockDriver>().Listen();
        var host = services.GetRequiredService<NodeHost>();
        host.Replicas = replicas;
        host.Migrations = migrations;
        services.GetRequiredService<ClientServices>().IsStoreFailing = () => host.Writer.LastError.Length > 0;
        var config = services.GetRequiredService<ClientServices>().Config;
        config.Changed += () => host.Memory.MaxBytes = config.Number("maxmemory");
        var (stats, gossip) = (services.GetRequiredService<ClientServices>().Stats, services.GetRequiredService<GossipDriver>());
        (stats.CountExpired, stats.CountGossip) = (() => host.ExpiredKeys, () => gossip.Datagrams);
        var sender = services.GetRequiredService<ClientServices>().Sender;
        if (!sender.HasThread)
        {
            sender.IsSentByPoster = () => host.Loop.IsRunningHere;
            host.Loop.Applied += sender.SendPosted;
        }

        services.StartEviction();
        services.StartLibraries();
        host.Start();
    }
}
