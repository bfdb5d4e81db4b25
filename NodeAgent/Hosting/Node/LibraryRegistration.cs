using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Connects this node's function libraries to the meta group.</summary>
internal static class LibraryRegistration
{
    public static IServiceCollection AddLibraries(this IServiceCollection services, string dataFolder) => services
        .AddSingleton(new LibraryFile(dataFolder))
        .AddSingleton(p => p.GetRequiredService<ClientServices>().Libraries)
        .AddSingleton(p =>
        {
            var hub = p.GetRequiredService<PeerHub>();
            var meta = new MetaAccess(p.GetRequiredService<NodeHost>(), p.GetRequiredService<ClusterKnowledge>());
            return new LibraryExchange(
                hub.Self, meta, p.GetRequiredService<TimeProvider>(), (to, kind, body) => hub.Send(to, PeerLane.Scripts, kind, body));
        })
        .AddSingleton<LibraryImport>().AddHostedService(p => p.GetRequiredService<LibraryImport>());

    /// <summary>Call before the ports open.</summary>
    /// <exception cref="StartupException">The data folder has libraries that cannot be read.</exception>
    public static void StartLibraries(this IServiceProvider services)
    {
        var (hub, exchange) = (services.GetRequiredService<PeerHub>(), services.GetRequiredService<LibraryExchange>());
        hub.Handle(PeerFrameKind.LibraryRequest, exchange.OnRequest);
        hub.Handle(PeerFrameKind.LibraryResponse, exchange.OnResponse);
        try
        {
            services.GetRequiredService<LibraryImport>().Prepare();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException($"The function libraries cannot be read. {e.Message} Make the file readable, or move it away.");
        }
    }
}
