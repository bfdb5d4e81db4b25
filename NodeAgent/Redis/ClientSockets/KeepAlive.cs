using System.Net.Sockets;

namespace ShardConsole.NodeAgent.Redis.ClientSockets;

/// <summary>
/// Finds out that whoever called is gone without having said so: its machine lost power, or a firewall forgot the connection. Without it such a connection would keep its place for ever.
/// The times are those of Redis's tcp-keepalive.
/// </summary>
internal static class KeepAlive
{
    /// <summary>Silence after which the other side is asked, seconds.</summary>
    public const int AfterSeconds = 300;

    private const int BetweenSeconds = 100;
    private const int Questions = 3;

    /// <summary>Sets it on a socket that is to listen: Linux hands it on to all that it accepts.</summary>
    public static Socket On(Socket listener)
    {
        listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            listener.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, AfterSeconds);
            listener.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, BetweenSeconds);
            listener.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Questions);
        }
        catch (SocketException e) when (OperatingSystem.IsWindows() && e.SocketErrorCode == SocketError.ProtocolOption)
        {
            // Where an option is unknown, as under Wine, the system's own timing applies.
        }

        return listener;
    }
}
