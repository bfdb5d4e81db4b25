using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>The client port's limits and manners.</summary>
internal sealed class ClientProtocolOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "ClientProtocol";

    /// <summary>Limits of one command.</summary>
    public RespLimits Limits { get; set; } = new();

    /// <summary>Limits of subscribers.</summary>
    public PubSubLimits PubSub { get; set; } = new();

    /// <summary>Longest key, bytes, 16 .. <see cref="SegmentTable.MaxKeyBytes"/>: a longer one could be written to a log and never be applied.</summary>
    public int MaxKeyBytes { get; set; } = SegmentTable.MaxKeyBytes;

    /// <summary>Most connected clients, 1 .. 1,000,000.</summary>
    public int MaxClients { get; set; } = 10_000;

    /// <summary>Password of the default user; empty: none is asked.</summary>
    public string Password { get; set; } = "";

    /// <summary>How long a command is held while its shard elects, milliseconds, 0 .. 10,000. A cut-over holds it longer, unless this is 0.</summary>
    public int HoldMs { get; set; } = 200;

    /// <summary>
    /// FLUSHALL is refused while a shard with a replica here has had its leader for less than this, milliseconds, 0 .. 60,000. A client asks one node after the other: a shard
    /// that changes its leader meanwhile could be cleared by none of them.
    /// </summary>
    public int FlushSettleMs { get; set; } = 2000;

    /// <summary>Most writes of one connection under way at once, 1 .. 65,536. Beyond it the connection reads no further command.</summary>
    public int MaxOutstandingWrites { get; set; } = 1024;

    /// <summary>Most bytes of one connection's writes under way at once, 64 KiB .. 1 GiB; a single larger one is let through alone.</summary>
    public int MaxOutstandingBytes { get; set; } = 16 * 1024 * 1024;

    /// <summary>Bytes of replies after which they are sent, and nothing further is executed before the client has taken them, 1 KiB .. 64 MiB.</summary>
    public int SoftOutputBytes { get; set; } = 64 * 1024;

    /// <summary>Largest reply of one command, bytes; who asks for more gets an error. At least <see cref="SoftOutputBytes"/>, at most 1 GiB.</summary>
    public int HardOutputBytes { get; set; } = 256 * 1024 * 1024;

    /// <summary>
    /// Most bytes of replies that the node holds for all clients together, beside at most 128 KiB for each; a read that would need more gets an error. At least
    /// <see cref="HardOutputBytes"/>, at most 1 TiB.
    /// </summary>
    public long NodeOutputBytes { get; set; } = 1024L * 1024 * 1024;

    /// <summary>A client for which more than 128 KiB wait is closed when it has taken nothing of it for this long, milliseconds, 1000 .. 86,400,000.</summary>
    public int StuckMs { get; set; } = 60_000;

    /// <summary>Most often that one write is proposed again after it was refused, 0 .. 100.</summary>
    public int MaxReproposals { get; set; } = 8;

    /// <summary>A script that runs longer is stopped and changes nothing, milliseconds, 10 .. 600,000.</summary>
    public int ScriptTimeMs { get; set; } = 5000;

    /// <summary>A script that needs more memory is stopped and changes nothing, bytes, 4 MiB .. 1 GiB.</summary>
    public int ScriptMemoryBytes { get; set; } = 128 * 1024 * 1024;

    /// <summary>Deletions of expired keys that one read has under way at once, 1 .. 10,000.</summary>
    public int ExpireBatch { get; set; } = 128;

    /// <summary>A node that stops closes a connection when no command has come over it for this long, milliseconds, 1 .. 10,000.</summary>
    public int LateQuietMs { get; set; } = 500;

    /// <summary>A node that stops closes a connection at the latest after this long, milliseconds, 1 .. 60,000.</summary>
    public int LateMaxMs { get; set; } = 2000;

    /// <summary>In how many looks without a command <see cref="LateQuietMs"/> has to pass.</summary>
    public const int LateLooks = 5;

    /// <summary>Time of one of the <see cref="LateLooks"/>.</summary>
    public TimeSpan LateLookTime => TimeSpan.FromMilliseconds(Math.Max(1, LateQuietMs / LateLooks));

    /// <inheritdoc cref="HoldMs"/>
    public TimeSpan HoldTime => TimeSpan.FromMilliseconds(HoldMs);

    /// <inheritdoc cref="FlushSettleMs"/>
    public TimeSpan FlushSettleTime => TimeSpan.FromMilliseconds(FlushSettleMs);

    /// <summary>All that is wrong with these options, one sentence each; empty when they can be used.</summary>
    public IEnumerable<string> Problems() =>
    [
        .. Limits.Problems($"{Section}:Limits"),
        .. PubSub.Problems(),
        .. Outside(nameof(MaxKeyBytes), MaxKeyBytes, 16, SegmentTable.MaxKeyBytes),
        .. Outside(nameof(MaxClients), MaxClients, 1, 1_000_000),
        .. Outside(nameof(HoldMs), HoldMs, 0, 10_000),
        .. Outside(nameof(FlushSettleMs), FlushSettleMs, 0, 60_000),
        .. Outside(nameof(MaxOutstandingWrites), MaxOutstandingWrites, 1, 65_536),
        .. Outside(nameof(MaxOutstandingBytes), MaxOutstandingBytes, 64 * 1024, 1024 * 1024 * 1024),
        .. Outside(nameof(SoftOutputBytes), SoftOutputBytes, 1024, 64 * 1024 * 1024),
        .. Outside(nameof(HardOutputBytes), HardOutputBytes, SoftOutputBytes, 1024 * 1024 * 1024),
        .. Outside(nameof(NodeOutputBytes), NodeOutputBytes, HardOutputBytes, 1024L * 1024 * 1024 * 1024),
        .. Outside(nameof(StuckMs), StuckMs, 1000, 86_400_000),
        .. Outside(nameof(MaxReproposals), MaxReproposals, 0, 100),
        .. Outside(nameof(ScriptTimeMs), ScriptTimeMs, 10, 600_000),
        .. Outside(nameof(ScriptMemoryBytes), ScriptMemoryBytes, 4 * 1024 * 1024, 1024 * 1024 * 1024),
        .. Outside(nameof(ExpireBatch), ExpireBatch, 1, 10_000),
        .. Outside(nameof(LateQuietMs), LateQuietMs, 1, 10_000),
        .. Outside(nameof(LateMaxMs), LateMaxMs, 1, 60_000),
    ];

    private static string[] Outside(string name, long value, long least, long most) =>
        value < least || value > most ? [$"{Section}:{name} {value} is outside {least}..{most}."] : [];
}
