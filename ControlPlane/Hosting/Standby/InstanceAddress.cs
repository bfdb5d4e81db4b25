using System.Net;
using System.Net.Sockets;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>The address at which the other instances reach this one.</summary>
internal static class InstanceAddress
{
    /// <param name="listening">The server's first address.</param>
    /// <param name="announce">HOST or HOST:PORT; may be empty.</param>
    /// <param name="hostName">Replaces a wildcard address.</param>
    /// <exception cref="StartupException"><paramref name="announce"/> is malformed.</exception>
    public static string Of(string listening, string announce, string hostName)
    {
        var bound = BindingAddress.Parse(listening);
        var host = announce.Length > 0 ? announce : bound.Host is "0.0.0.0" or "[::]" ? hostName : bound.Host;
        if (!host.StartsWith('[') && IPAddress.TryParse(host, out var number) && number.AddressFamily == AddressFamily.InterNetworkV6)
        {
            host = $"[{host}]";
        }

        var authority = host.LastIndexOf(':') > host.LastIndexOf(']') ? host : $"{host}:{bound.Port}";
        return !host.EndsWith(':') && Uri.TryCreate($"{bound.Scheme}://{authority}", UriKind.Absolute, out var address)
            && address is { PathAndQuery: "/", UserInfo: "", Fragment: "", Port: > 0 }
            ? $"{address.Scheme}://{address.Host}:{address.Port}"
            : throw new StartupException($"\"{host}\" is not an address for other instances. Set --announce to HOST or HOST:PORT.");
    }
}
