using System.Net;
using System.Net.Sockets;

namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>HTTP to an address that a user has entered.</summary>
internal static class OutboundHttp
{
    public const string LinkLocal = "Link-local addresses (169.254.0.0/16, fe80::/10) are not allowed. Use a routable address.";

    /// <summary>Cloud machines serve their credentials at such an address.</summary>
    public static bool IsLinkLocal(IPAddress address) =>
        address.IsIPv6LinkLocal || (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).GetAddressBytes() is [169, 254, _, _];

    /// <summary>It follows no redirect, so that signatures and credentials reach only the address they are meant for.</summary>
    public static SocketsHttpHandler NewHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        MaxResponseHeadersLength = 16,
        ConnectCallback = ConnectAsync,
    };

    // A host name can be checked only once it is resolved.
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var addresses = await Dns.GetHostAddressesAsync(context.DnsEndPoint.Host, cancellation);
        if (addresses.Any(IsLinkLocal))
        {
            throw new IOException(LinkLocal);
        }

        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, context.DnsEndPoint.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
