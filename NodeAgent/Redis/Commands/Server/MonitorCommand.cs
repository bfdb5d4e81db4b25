using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>MONITOR.</summary>
internal sealed class MonitorCommand : ICommandFamily
{
    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        NodeRow.Of("monitor", 1, NodeRow.ForOperators, "1.0.0", "Streams the commands that the node executes.", Start),
    ];

    private static void Start(ClientContext client, CommandArgs args, RespWriter reply)
    {
        if (client.Services.Observer.Monitors.TryAdd(client.Session))
        {
            reply.Ok();
            return;
        }

        reply.Error($"ERR this node already has {MonitorFeed.MaxMonitors} MONITOR clients; CLIENT LIST shows them with flags=O");
    }
}
