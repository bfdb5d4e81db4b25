using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>The data port: one <see cref="ClientConnection"/> per client.</summary>
internal sealed class ClientConnectionHandler(ClientServices services) : ConnectionHandler
{
    /// <inheritdoc/>
    public override async Task OnConnectedAsync(ConnectionContext connection)
    {
        var session = services.Clients.TryAdd(
            connection.RemoteEndPoint?.ToString() ?? "", connection.LocalEndPoint?.ToString() ?? "", services.Clock.GetUtcNow(), services.Options.MaxClients,
            connection.Abort);
        if (session is null)
        {
            services.Stats.Refused();
            await connection.Transport.Output.WriteAsync("-ERR max number of clients reached\r\n"u8.ToArray(), connection.ConnectionClosed);
            return;
        }

        services.Stats.Connected();

        // No timer sees the accepting and closing of a socket, which cost about as much as this many requests.
        services.Load.Work.Add(NodeWork.Connections, 0, 8);
        try
        {
            // A server that stops asks first: then the connection ends behind the commands that are on their way.
            var asked = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? CancellationToken.None;
            await new ClientConnection(services, session, connection.Transport, DirectSending.Of(connection)).RunAsync(connection.ConnectionClosed, asked);
        }
        finally
        {
            services.Clients.Remove(session);
        }
    }
}
