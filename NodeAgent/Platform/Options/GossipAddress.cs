using System.Globalization;

namespace ShardConsole.NodeAgent.Platform.Options;

/// <summary>Where gossip goes: the UDP and the TCP port have the same number.</summary>
internal readonly record struct GossipAddress(string Host, int Port)
{
    /// <inheritdoc/>
    public override string ToString() => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    /// <summary>Reads "host:port" or "[v6]:port", port 1..65535.</summary>
    public static bool TryParse(string? text, out GossipAddress address)
    {
        address = default;
        var colon = text?.LastIndexOf(':') ?? -1;
        if (colon <= 0
            || !int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port is < 1 or > 65535)
        {
            return false;
        }

        var host = text![..colon];
        if (host.StartsWith('[') && host.EndsWith(']'))
        {
            host = host[1..^1];
        }
        else if (host.Contains(':', StringComparison.Ordinal))
        {
            return false;
        }

        address = new GossipAddress(host, port);
        return host.Length is > 0 and <= 253;
    }
}
