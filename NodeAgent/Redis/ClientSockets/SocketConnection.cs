using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace ShardConsole.NodeAgent.Redis.ClientSockets;

/// <summary>A client's connection: read by a <see cref="SocketReader"/>, written through a stream.</summary>
internal sealed class SocketConnection : ConnectionContext, IConnectionSocketFeature, IDuplexPipe
{
    private readonly CancellationTokenSource closed = new();
    private readonly PipeWriter output;
    private readonly SocketReader input;
    private int isDisposed;

    /// <param name="socket">Accepted; closed by <see cref="DisposeAsync"/>.</param>
    /// <param name="poller">Tells what comes.</param>
    /// <param name="id">For logs.</param>
    public SocketConnection(Socket socket, SocketPoller poller, string id)
    {
        Socket = socket;
        ConnectionId = id;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        ConnectionClosed = closed.Token;
        input = new SocketReader(socket.SafeHandle, poller);
        output = PipeWriter.Create(new NetworkStream(socket, ownsSocket: false));
        Transport = this;
        Features.Set<IConnectionSocketFeature>(this);
    }

    /// <inheritdoc/>
    public Socket Socket { get; }

    /// <inheritdoc/>
    public PipeReader Input => input;

    /// <inheritdoc/>
    public PipeWriter Output => output;

    /// <inheritdoc/>
    public override string ConnectionId { get; set; }

    /// <inheritdoc/>
    public override IFeatureCollection Features { get; } = new FeatureCollection();

    /// <inheritdoc/>
    public override IDictionary<object, object?> Items { get; set; } = new Dictionary<object, object?>();

    /// <inheritdoc/>
    public override IDuplexPipe Transport { get; set; }

    /// <inheritdoc/>
    public override CancellationToken ConnectionClosed { get; set; }

    /// <inheritdoc/>
    public override EndPoint? LocalEndPoint { get; set; }

    /// <inheritdoc/>
    public override EndPoint? RemoteEndPoint { get; set; }

    /// <summary>Ends both directions; who reads or writes finds the end.</summary>
    public override void Abort(ConnectionAbortedException abortReason)
    {
        if (Volatile.Read(ref isDisposed) == 0)
        {
            Shutdown();
            closed.Cancel();
        }
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref isDisposed, 1) != 0)
        {
            return;
        }

        input.Complete();
        Shutdown();
        Socket.Dispose();
        await closed.CancelAsync();
        closed.Dispose();
    }

    private void Shutdown()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The client was quicker.
        }
    }
}
