using System.Globalization;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>A host name or IP address with a port.</summary>
internal readonly record struct ServerAddress(string Host, int Port)
{
    /// <summary>Reads "host:port" or "[::1]:port".</summary>
    public static ServerAddress? Parse(string text)
    {
        var colon = text.LastIndexOf(':');
        var host = colon < 0 ? "" : text[..colon];
        var isBracketed = host is ['[', .., ']'];
        host = isBracketed ? host[1..^1] : host;
        return int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            && port is > 0 and <= ushort.MaxValue && IsHost(host) && isBracketed == host.Contains(':', StringComparison.Ordinal)
            ? new ServerAddress(host, port) : null;
    }

    public static bool IsHost(string host) => Uri.CheckHostName(host) != UriHostNameType.Unknown;

    /// <summary>As the clients' --cluster commands take it: they split at the last colon, and know no brackets.</summary>
    public string Unbracketed => string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{(Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]" : Host)}:{Port}");
}
