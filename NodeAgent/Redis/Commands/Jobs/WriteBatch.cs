using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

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

    /// <summary>Applies a command of the log if it is a batch. Its own time decides expiry, as in its draft.</summary>
    public static bool TryApply(CommandArgs args, CommandExecutor executor, SegmentTable table)
    {
        if (!args.Is(0, Name) || args.Count < 2 || !RespNumber.TryParseInteger(args[1], out var nowMs))
        {
            return false;
        }

        for (var i = 2; i < args.Count; i++)
        {
            executor.Execute(args[i], table, nowMs, protocol: 2, reply: null);
        }

        return true;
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
