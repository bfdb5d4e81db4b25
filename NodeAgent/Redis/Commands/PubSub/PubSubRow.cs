using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.PubSub;

/// <summary>What the rows and handlers of the pub/sub commands share.</summary>
internal static class PubSubRow
{
    public const string Group = "pubsub";

    public const CommandFlags Flags = CommandFlags.Loading | CommandFlags.Stale;

    /// <summary>The longest pattern. Matching costs up to its length times the channel's.</summary>
    public const int MaxPatternBytes = 4096;

    /// <summary>Redis's glob rule for channels. Unlike in KEYS, a lone star does not match the empty name.</summary>
    public static bool Matches(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> channel) =>
        channel.IsEmpty ? pattern.IsEmpty : GlobPattern.Matches(pattern, channel);

    /// <summary>The error for a pattern that is too long, or null.</summary>
    public static string? CheckPattern(ReadOnlySpan<byte> pattern) =>
        pattern.Length > MaxPatternBytes ? $"ERR pattern of {pattern.Length} bytes is over the limit of {MaxPatternBytes} bytes" : null;

    /// <summary>The error for a channel that is longer than a key may be, or null.</summary>
    public static string? CheckChannel(ClientContext client, ReadOnlySpan<byte> channel) =>
        channel.Length > client.Services.Options.MaxKeyBytes
            ? $"ERR channel of {channel.Length} bytes is over the limit of {client.Services.Options.MaxKeyBytes} bytes "
                + $"({ClientProtocolOptions.Section}:{nameof(ClientProtocolOptions.MaxKeyBytes)})"
            : null;

    public static NodeVerdict Refuse(RespWriter reply, string error)
    {
        reply.Error(error);
        return NodeVerdict.Replied;
    }
}
