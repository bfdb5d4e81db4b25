using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ShardConsole.Bench;

/// <summary>A connection that carries one request at a time, as in the pools of most Redis clients.</summary>
internal sealed class PoolConnection : IDisposable
{
    private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] buffer = new byte[4096];
    private int filled;

    public PoolConnection(int primary, int port)
    {
        Primary = primary;
        socket.Connect(IPAddress.Loopback, port);
    }

    /// <summary>The index of its server.</summary>
    public int Primary { get; }

    /// <summary>Its file descriptor.</summary>
    public int Handle => (int)socket.Handle;

    /// <summary>The request that was sent last.</summary>
    public Request Request { get; private set; }

    /// <summary>The first line of the last reply.</summary>
    public ReadOnlySpan<byte> Reply => buffer.AsSpan(0, buffer.AsSpan().IndexOf("\r\n"u8));

    public static byte[] Encode(string[] words) =>
        Encoding.ASCII.GetBytes($"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}");

    public void Send(Request request, ReadOnlySpan<byte> command)
    {
        (Request, filled) = (request, 0);
        socket.Send(command);
    }

    /// <summary>Reads from the socket, which must be readable. Returns true once the reply is complete.</summary>
    /// <exception cref="IOException">The server closed the connection.</exception>
    public bool Receive()
    {
        var read = socket.Receive(buffer.AsSpan(filled));
        filled += read > 0 ? read : throw new IOException($"Primary {Primary + 1} closed a connection.");
        var end = buffer.AsSpan(0, filled).IndexOf("\r\n"u8);
        if (end < 0 || buffer[0] != '$')
        {
            return end >= 0;
        }

        var length = int.Parse(buffer.AsSpan(1, end - 1), CultureInfo.InvariantCulture);
        return length < 0 || filled >= end + length + 4;
    }

    /// <inheritdoc/>
    public void Dispose() => socket.Dispose();
}
