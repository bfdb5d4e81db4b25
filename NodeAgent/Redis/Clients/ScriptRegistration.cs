using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Connects the script cache to those of the other members.</summary>
internal static class ScriptRegistration
{
    /// <summary>Call before the ports open.</summary>
    public static void StartScriptExchange(this IServiceProvider services)
    {
        var (node, hub) = (services.GetRequiredService<ClientServices>(), services.GetRequiredService<PeerHub>());
        var exchange = new ScriptExchange(
            node.View, node.Scripts, node.Clock, (to, kind, body) => hub.Send(to, PeerLane.Scripts, kind, body));
        hub.Handle(PeerFrameKind.ScriptRequest, exchange.OnRequest);
        hub.Handle(PeerFrameKind.ScriptResponse, exchange.OnResponse);
        node.ScriptExchange = exchange;
    }
}
