using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>
/// The writes of transactions and scripts as one command of the log: EXEC, the time at which the leader ran them, then one encoded
/// command per argument. Persisted.
/// </summary>
internal sealed class WriteBatch(long nowMs)
{
    /// <summary>The command level at which every member can apply it.</summary>
    public const int Level = 7;

    private readonly List<byte[]> commands = [];

    public int Count => commands.Count;

    public long Bytes { get; private set; }

    private static ReadOnlySpan<byte> Name => "EXEC"u8;

    /// <summary>False if a command of the log is no batch.</summary>
    /// <param name="nowMs">The time at which to apply it, so that expiry is decided as in its draft.</param>
    /// <param name="first">The index of its first command.</param>
    public static bool TryRead(CommandArgs args, out long nowMs, out int first)
    {
        (nowMs, first) = (0, 2);
        return args.Count >= first && args.Is(0, Name) && RespNumber.TryParseInteger(args[1], out nowMs);
    }

    public void Add(byte[] command)
    {
        commands.Add(command);
        Bytes += command.Length;
    }

    /// <summary>Drops all but the first commands.</summary>
    public void Truncate(int count)
    {
        Bytes -= commands.Skip(count).Sum(command => (long)command.Length);
        commands.RemoveRange(count, commands.Count - count);
    }

    public byte[] Encode(CommandEncoder encoder)
    {
        encoder.Clear();
        encoder.Add(Name).Add(nowMs);
        commands.ForEach(command => encoder.Add(command));
        var encoded = encoder.ToArray();
        encoder.Clear();
        return encoded;
    }
}
