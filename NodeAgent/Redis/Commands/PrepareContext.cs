using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// What the leader knows when it prepares a write: its time and its limits. The command begins as the client's arguments; a command that must resolve
/// something writes other arguments instead. One per connection.
/// </summary>
internal sealed class PrepareContext(TimeProvider clock, int maxValueBytes)
{
    private readonly CommandEncoder encoder = new();
    private long groupTimeMs;
    private long nowMs;

    /// <summary>Longest value that may come to be, bytes.</summary>
    public int MaxValueBytes { get; } = maxValueBytes;

    /// <summary>Whether the reply may be as large as a value: set by the command's own check, or by its flags.</summary>
    public bool RepliesLarge { get; set; }

    /// <summary>The most memory that the command may take beyond its own size. Set by commands that pad or copy values.</summary>
    public long ExtraBytes { get; set; }

    /// <summary>Whether the command may copy collections, which only the size of their segment bounds.</summary>
    public bool CopiesCollections { get; set; }

    /// <summary>The leader's time, Unix milliseconds, never before the group's.</summary>
    public long NowMs => nowMs != 0 ? nowMs : nowMs = Math.Max(groupTimeMs, clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>
    /// An expiry as it goes into the log, Unix milliseconds. One that has passed becomes one long past: the entry may get a time a moment before <see cref="NowMs"/>, at which the
    /// next write would still find the key.
    /// </summary>
    public long Expiry(long atMs) => atMs <= NowMs ? 1 : atMs;

    /// <summary>Replaces the client's arguments; the caller then adds them one by one.</summary>
    public CommandEncoder Rewrite()
    {
        encoder.Clear();
        return encoder;
    }

    /// <summary>The command as it goes into the log; null where the command's own check wrote an error.</summary>
    public byte[]? Prepare(CommandSpec spec, CommandArgs args, long groupTimeMs, RespWriter reply) =>
        !TryPrepare(spec, args, groupTimeMs, reply) ? null : encoder.Count > 0 ? encoder.ToArray() : CommandEncoder.Encode(args);

    /// <summary>Prepares a command for <see cref="Encode"/>. False if its own check wrote an error.</summary>
    public bool TryPrepare(CommandSpec spec, CommandArgs args, long groupTimeMs, RespWriter reply)
    {
        this.groupTimeMs = groupTimeMs;
        nowMs = 0;
        (ExtraBytes, CopiesCollections) = (0, false);
        RepliesLarge = spec.Has(CommandFlags.LargeReply);
        encoder.Clear();
        return spec.Prepare is null || spec.Prepare(this, args, reply);
    }

    /// <summary>The length of the prepared command in the log.</summary>
    public int LengthOf(CommandArgs args) => encoder.Count > 0 ? encoder.Length : CommandEncoder.LengthOf(args);

    /// <summary>Writes the prepared command as it goes into the log.</summary>
    public void Encode(CommandArgs args, Span<byte> command)
    {
        if (encoder.Count > 0)
        {
            encoder.CopyTo(command);
        }
        else
        {
            CommandEncoder.Encode(args, command);
        }
    }
}
