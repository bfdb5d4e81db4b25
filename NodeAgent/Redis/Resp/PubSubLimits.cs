namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>Memory limits of pub/sub. Those of one subscriber are Redis's <c>client-output-buffer-limit pubsub</c>.</summary>
internal sealed class PubSubLimits
{
    private const long MinBytes = 1024;
    private const long MaxBytes = 1L << 40;

    /// <summary>A subscriber with more unsent bytes than this is disconnected, 1 KiB .. 1 TiB.</summary>
    public long HardBytes { get; set; } = 32 << 20;

    /// <summary>A subscriber that stays above this for <see cref="SoftSeconds"/> is disconnected, 1 KiB .. 1 TiB.</summary>
    public long SoftBytes { get; set; } = 8 << 20;

    /// <summary>How long a subscriber may stay above <see cref="SoftBytes"/>, 0 .. 86,400.</summary>
    public int SoftSeconds { get; set; } = 60;

    /// <summary>Memory of all unsent messages, 1 KiB .. 1 TiB. Above it, the subscriber furthest behind is disconnected.</summary>
    public long NodeBytes { get; set; } = 512 << 20;

    /// <summary>Memory of all subscriptions, 1 KiB .. 1 TiB. Further ones are refused.</summary>
    public long SubscriptionBytes { get; set; } = 512 << 20;

    /// <summary>The full configuration key of a limit, for messages.</summary>
    public static string Key(string name) => $"{ClientProtocolOptions.Section}:{nameof(ClientProtocolOptions.PubSub)}:{name}";

    /// <summary>One sentence for each value that is out of range.</summary>
    public IEnumerable<string> Problems()
    {
        (string Name, long Value, long Min, long Max)[] limits =
        [
            (nameof(HardBytes), HardBytes, MinBytes, MaxBytes),
            (nameof(SoftBytes), SoftBytes, MinBytes, MaxBytes),
            (nameof(SoftSeconds), SoftSeconds, 0, 86_400),
            (nameof(NodeBytes), NodeBytes, MinBytes, MaxBytes),
            (nameof(SubscriptionBytes), SubscriptionBytes, MinBytes, MaxBytes),
        ];
        return limits.Where(l => l.Value < l.Min || l.Value > l.Max).Select(l => $"{Key(l.Name)} {l.Value} is outside {l.Min}..{l.Max}.");
    }
}
