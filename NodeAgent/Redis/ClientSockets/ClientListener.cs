using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace ShardConsole.NodeAgent.Redis.ClientSockets;

/// <summary>An address at which clients are served by <see cref="ClientSocketTransport"/>; any other belongs to Kestrel's own transport.</summary>
internal sealed class ClientEndPoint(IPAddress address, int port) : IPEndPoint(address, port);

/// <summary>
/// Kestrel's transport for small requests of many clients. Its own asks the system twice for each request, and hands its bytes from one pipe to another: two of the sixteen
/// microseconds that a GET costs. Linux only; without TLS, which needs to keep what it has read.
/// </summary>
internal sealed class ClientSocketTransport : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    private readonly Lazy<SocketPoller[]> pollers = new(
        () => [.. Enumerable.Range(0, Environment.ProcessorCount).Select(i => new SocketPoller(string.Create(CultureInfo.InvariantCulture, $"clients {i + 1}")))]);

    /// <inheritdoc/>
    public bool CanBind(EndPoint endpoint) => endpoint is ClientEndPoint;

    /// <inheritdoc/>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        Socket? socket = null;
        try
        {
            socket = KeepAlive.On(SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint));
            TimedReceive.Enable(socket);
            socket.Listen(new SocketTransportOptions().Backlog);
            return ValueTask.FromResult<IConnectionListener>(new ClientListener(socket, pollers.Value));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket?.Dispose();
            throw new AddressInUseException(e.Message, e);
        }
    }
}

/// <summary>Accepts clients and shares them out to the pollers.</summary>
/// <param name="socket">Listens.</param>
/// <param name="pollers">One at least.</param>
internal sealed class ClientListener(Socket socket, SocketPoller[] pollers) : IConnectionListener
{
    // While the process has no descriptor left, each try fails at once, and would be followed by the next one at once.
    private static readonly TimeSpan PauseWhenFull = TimeSpan.FromMilliseconds(100);

    private uint accepted;

    /// <inheritdoc/>
    public EndPoint EndPoint { get; } = socket.LocalEndPoint!;

    /// <inheritdoc/>
    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Socket? client = null;
            try
            {
                client = await socket.AcceptAsync(cancellationToken);
                client.NoDelay = true;
                var number = accepted++;
                return new SocketConnection(client, pollers[number % pollers.Length], string.Create(CultureInfo.InvariantCulture, $"client-{number}"));
            }
            catch (Exception e) when (e is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return null;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.TooManyOpenSockets)
            {
                await Task.Delay(PauseWhenFull, cancellationToken);
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                // This client went away while it was accepted, or there is no room for it: the next one may fare better.
                client?.Dispose();
            }
        }
    }

    /// <inheritdoc/>
    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        socket.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => UnbindAsync();
}
