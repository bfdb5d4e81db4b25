using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using ShardConsole.NodeAgent.Redis.ClientSockets;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// The short way of a client's replies: what the operating system takes at once needs no pipe and nobody who empties it, which is a twentieth of what a small request costs.
/// Where it does not take all the client is slow, and the rest goes through the pipe: what waits in it must not be overtaken. Used by one at a time.
/// </summary>
internal sealed unsafe partial class DirectSending
{
    // MSG_DONTWAIT and MSG_NOSIGNAL: whatever mode the socket is in, the call never waits; the runtime's own says of a part that was taken nothing certain.
    private const int NeverWait = 0x40 | 0x4000;

    // MSG_MORE: the system may wait for what follows before it sends the last packet.
    private const int MoreFollows = 0x8000;
    private readonly SafeSocketHandle socket;
    private readonly bool canGoOn;
    private bool isPaused;

    private DirectSending(SafeSocketHandle socket, bool canGoOn) => (this.socket, this.canGoOn) = (socket, canGoOn);

    /// <summary>Of a connection; null where its bytes are encrypted on their way, where it has no socket, and where the system is not Linux.</summary>
    public static DirectSending? Of(ConnectionContext connection) =>
        HostSystem.IsLinux && connection.Features.Get<ITlsHandshakeFeature>() is null && connection.Features.Get<IConnectionSocketFeature>()?.Socket is { } socket
            ? new DirectSending(socket.SafeHandle, canGoOn: connection is SocketConnection)
            : null;

    /// <summary>Something goes through the pipe.</summary>
    public void Pause() => isPaused = true;

    /// <summary>What went through the pipe was taken from it. Kestrel's own may still have to send it: there the short way has ended.</summary>
    public void GoOn() => isPaused = !canGoOn;

    /// <summary>Sends what is taken at once, and says how many bytes that was. The rest has to go through the pipe, which also tells where the connection has failed.</summary>
    /// <param name="bytes">What is to be sent.</param>
    /// <param name="isLast">Whether nothing follows at once.</param>
    public int Send(ReadOnlySpan<byte> bytes, bool isLast)
    {
        if (isPaused)
        {
            return 0;
        }

        var sent = 0;
        try
        {
            fixed (byte* start = bytes)
            {
                sent = (int)Math.Max(0, send(socket, start, bytes.Length, isLast ? NeverWait : NeverWait | MoreFollows));
            }
        }
        catch (ObjectDisposedException)
        {
            // The connection has ended: the pipe says so.
        }

        return sent;
    }

    [LibraryImport("libc")]
    private static partial nint send(SafeSocketHandle socket, byte* bytes, nint length, int flags);
}
