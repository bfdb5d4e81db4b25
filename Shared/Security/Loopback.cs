using System.Net;

namespace ShardConsole.Shared.Security;

/// <summary>Decides whether traffic stays on this machine. Other names are not resolved, because their addresses can change.</summary>
public static class Loopback
{
    /// <param name="host">A name or an IP address, without a port. IPv6 may be in brackets.</param>
    public static bool Contains(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Whether a URL is plain HTTP to another machine. False if it is malformed.</summary>
    public static bool IsLeftInClearText(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme == Uri.UriSchemeHttp && !Contains(parsed.Host);
}
