using ShardConsole.NodeAgent.Redis.Commands.Bits;
using ShardConsole.NodeAgent.Redis.Commands.Dump;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.Redis.Commands.Hashes;
using ShardConsole.NodeAgent.Redis.Commands.HyperLogLog;
using ShardConsole.NodeAgent.Redis.Commands.Keys;
using ShardConsole.NodeAgent.Redis.Commands.Lists;
using ShardConsole.NodeAgent.Redis.Commands.PubSub;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.Redis.Commands.Server;
using ShardConsole.NodeAgent.Redis.Commands.Sets;
using ShardConsole.NodeAgent.Redis.Commands.SortedSets;
using ShardConsole.NodeAgent.Redis.Commands.Streams;
using ShardConsole.NodeAgent.Redis.Commands.Strings;
using ShardConsole.NodeAgent.Redis.Commands.Transactions;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>Lists every command family. Reflection would not find them in the native build.</summary>
internal static class CommandFamilies
{
    public static ICommandFamily[] Create() =>
    [
        new BitFieldCommands(), new BitReadCommands(), new BitWriteCommands(),
        new DumpCommand(), new RestoreCommand(),
        new FunctionCommands(),
        new HashReadCommands(), new HashWriteCommands(),
        new HyperLogLogCommands(),
        new ExpireCommands(), new KeyCommands(), new KeyspaceCommands(), new ObjectCommand(), new RenameCommands(),
        new ScanCommand(), new SortCommand(), new TtlCommands(),
        new ListMoveCommands(), new ListPopCommands(), new ListReadCommands(), new ListWriteCommands(),
        new PubSubCommand(), new PublishCommands(), new SubscribeCommands(),
        new ScriptCommands(),
        new AclCommand(), new AuthCommands(), new ClientCommand(), new ClusterCommand(), new CommandCommand(), new ConfigCommand(),
        new ConnectionCommands(), new InfoCommand(), new LatencyCommand(), new MonitorCommand(), new SlowLogCommand(),
        new SetAlgebraCommands(), new SetReadCommands(), new SetWriteCommands(),
        new SortedSetAlgebraCommands(), new SortedSetPopCommands(), new SortedSetRangeCommands(), new SortedSetReadCommands(),
        new SortedSetWriteCommands(),
        new StreamAddCommand(), new StreamEditCommands(), new StreamRangeCommands(), new StreamReadCommand(),
        new AppendCommands(), new CounterCommands(), new GetCommands(), new LcsCommand(), new MultiSetCommands(), new SetCommands(),
        new TransactionCommands(),
    ];
}
