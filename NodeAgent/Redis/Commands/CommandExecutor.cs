using System.Buffers;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>Executes the write commands of the command table when their entries are applied.</summary>
internal sealed class CommandExecutor(CommandTable commands) : ICommandExecutor
{
    private const int SlicesOnStack = 16;

    /// <inheritdoc/>
    public void Execute(ReadOnlySpan<byte> command, SegmentTable table, long nowMs, int protocol, IBufferWriter<byte>? reply)
    {
        var count = CommandEncoder.CountOf(command);
        if (count <= SlicesOnStack)
        {
            Span<ArgSlice> slices = stackalloc ArgSlice[SlicesOnStack];
            Execute(CommandEncoder.Decode(command, slices[..count]), table, nowMs, protocol, reply);
            return;
        }

        var rented = ArrayPool<ArgSlice>.Shared.Rent(count);
        Execute(CommandEncoder.Decode(command, rented.AsSpan(0, count)), table, nowMs, protocol, reply);
        ArrayPool<ArgSlice>.Shared.Return(rented);
    }

    /// <inheritdoc/>
    public ReadOnlySpan<byte> LikelyKey(ReadOnlySpan<byte> command) =>
        // Of nearly all commands the key is what comes behind the name; of the others the hint is wrong and does no harm.
        CommandEncoder.SecondArgument(command);

    private void Execute(CommandArgs args, SegmentTable table, long nowMs, int protocol, IBufferWriter<byte>? reply)
    {
        table.WrittenAtMs = nowMs;
        if (commands.Find(args[0])?.Write is { } write)
        {
            write(new WriteContext(table, nowMs), args, new RespWriter(reply, protocol));
        }
        else
        {
            ExecuteBatch(args, table);
        }

        table.Listener?.OnApplied();
    }

    private void ExecuteBatch(CommandArgs batch, SegmentTable table)
    {
        if (!Jobs.WriteBatch.TryRead(batch, out var nowMs, out var first))
        {
            throw Unknown(batch[0]);
        }

        for (var i = first; i < batch.Count; i++)
        {
            var args = Jobs.DecodedCommand.Of(batch[i]);
            var write = commands.Find(args[0])?.Write ?? throw Unknown(args[0]);
            write(new WriteContext(table, nowMs), args, new RespWriter(null, 2));
        }
    }

    // Only what a leader of a newer version proposed is not in the table. Skipping it would let this replica's data differ unseen.
    private static InvalidDataException Unknown(ReadOnlySpan<byte> name) =>
        new($"The log holds the command '{System.Text.Encoding.UTF8.GetString(name)}', which this node does not know.");
}
