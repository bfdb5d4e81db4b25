using System.Buffers;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.Simulation.Redis;

/// <summary>Applies Redis commands with the nodes' executor. The keys that expire are still written as <see cref="SimCommand"/>s.</summary>
internal sealed class RedisExecutor : ICommandExecutor
{
    public static readonly RedisExecutor Instance = new();

    private readonly CommandExecutor executor = new(CommandTable.Default);

    public static bool IsRedis(ReadOnlySpan<byte> command) => command[0] == CommandEncoder.Version;

    public void Execute(ReadOnlySpan<byte> command, SegmentTable table, long nowMs, int protocol, IBufferWriter<byte>? reply) =>
        (IsRedis(command) ? (ICommandExecutor)executor : SimExecutor.Instance).Execute(command, table, nowMs, protocol, reply);
}
