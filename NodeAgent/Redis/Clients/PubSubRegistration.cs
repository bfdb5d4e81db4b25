using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.PubSub;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Connects the broker of the client port to the cluster.</summary>
internal static class PubSubRegistration
{
    public static IServiceCollection AddPubSub(this IServiceCollection services) => services
        .AddSingleton(p => p.GetRequiredService<ClientServices>().Broker)
        .AddSingleton<PublishRelay>()
        .AddSingleton<PubSubMonitor>()
        .AddSingleton<IMetricsSource>(p => p.GetRequiredService<PubSubMonitor>())
        .AddHostedService<ShardChannelWatch>();

    /// <summary>Call before the ports open.</summary>
    public static void StartPubSub(this IServiceProvider services)
    {
        var relay = services.GetRequiredService<PublishRelay>();
        relay.Listen();
        services.GetRequiredService<ClientServices>().Relay = relay;
        services.GetRequiredService<PubSubMonitor>().Listen();
    }
}
