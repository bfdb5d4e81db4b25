using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>Looks at one segment, under its lock. Quick: what takes long is left to <see cref="FinishRead"/>.</summary>
internal delegate void ReadCommand(ReadContext context, CommandArgs args, RespWriter reply);

/// <summary>Goes on, after the lock was given back, with what a <see cref="ReadCommand"/> put into <see cref="ReadContext.Carried"/>.</summary>
internal delegate void FinishRead(object carried, RespWriter reply);

/// <summary>Changes one segment when its entry is applied. Deterministic: the same on every replica. Arguments are those that <see cref="PrepareWrite"/> left.</summary>
internal delegate void WriteCommand(WriteContext context, CommandArgs args, RespWriter reply);

/// <summary>
/// Checks a write on the leader before it is proposed, and resolves time and options into its arguments.
/// False: an error was written to the reply, and nothing is proposed.
/// </summary>
internal delegate bool PrepareWrite(PrepareContext context, CommandArgs args, RespWriter reply);

/// <summary>The row that a call is judged by in place of its command's; null: the command's own.</summary>
internal delegate CommandSpec? FindRow(CommandArgs args);

/// <summary>Answers from the node and the connection.</summary>
internal delegate NodeVerdict NodeCommand(ClientContext client, CommandArgs args, RespWriter reply);

/// <summary>
/// Finds the keys whose position depends on the arguments: those from <paramref name="first"/> up to, but excluding,
/// <paramref name="end"/>. Returns null, or the error that refuses the call.
/// </summary>
internal delegate string? FindKeys(CommandArgs args, out int first, out int end);

/// <summary>
/// Replies later, with RESP bytes in the session's protocol. The connection's earlier writes have ended, and its later commands wait.
/// The task must not fail, and must end soon after <paramref name="gone"/>: the client has left, or the node is stopping.
/// </summary>
internal delegate Task<byte[]> LateCommand(ClientContext client, CommandArgs args, int slot, CancellationToken gone);

/// <summary>Gets what a call needs from other nodes. The task must not fail, and must end within a limit.</summary>
internal delegate Task FetchForCommand(ClientServices services, CommandArgs args);

/// <summary>
/// A row of the command table. Exactly one of <see cref="Read"/>, <see cref="Write"/> and <see cref="Node"/> is set, except on a container, which may have none.
/// COMMAND, routing and access checks read the same row.
/// </summary>
internal sealed class CommandSpec
{
    /// <summary>Lower case; a subcommand's is "container|name".</summary>
    public required string Name { get; init; }

    /// <summary>Number of arguments, the name (and a subcommand's name) included; negative: at least that many.</summary>
    public required int Arity { get; init; }

    public CommandFlags Flags { get; init; }

    /// <summary>Index of the first key; 0 where there is none.</summary>
    public int FirstKey { get; init; }

    /// <summary>Index of the last key; -1: the last argument, -2: the last but one.</summary>
    public int LastKey { get; init; }

    /// <summary>Distance from one key to the next.</summary>
    public int KeyStep { get; init; }

    /// <summary>Finds further keys, such as those after a numkeys argument; null if all keys have fixed positions.</summary>
    public FindKeys? MovableKeys { get; init; }

    /// <summary>
    /// Of a write: level that every member must read before it may be written to a log, as <see cref="MetaCommand.Level"/>. A replica that does not know a command of its
    /// log stops. 1 is what all versions know.
    /// </summary>
    public int Level { get; init; } = 1;

    /// <summary>Group of the documentation: "string", "bitmap", "generic", "connection", "server", "cluster".</summary>
    public required string Group { get; init; }

    /// <summary>Redis version that brought it.</summary>
    public required string Since { get; init; }

    /// <summary>One sentence.</summary>
    public required string Summary { get; init; }

    /// <summary>Cost, for the documentation.</summary>
    public string Complexity { get; init; } = "O(1)";

    public ReadCommand? Read { get; init; }

    public FinishRead? Finish { get; init; }

    public WriteCommand? Write { get; init; }

    /// <summary>Null where the arguments are proposed as they came.</summary>
    public PrepareWrite? Prepare { get; init; }

    /// <summary>Of a write some of whose calls only read: finds the row of those. Null where every call is a write.</summary>
    public FindRow? ReadRow { get; init; }

    public NodeCommand? Node { get; init; }

    /// <summary>Of a command that executes other commands atomically. Calls without keys go through <see cref="Late"/>.</summary>
    public Jobs.CreateJob? Job { get; init; }

    /// <summary>Runs before a client's call is executed, or queued by MULTI. The connection waits for it, but no segment does.</summary>
    public FetchForCommand? Fetch { get; init; }

    /// <summary>Whether a call reads the function libraries. Like <see cref="Fetch"/>, it first waits until they are confirmed.</summary>
    public bool ReadsLibraries { get; init; }

    /// <summary>Executes a call that a client sends directly. Transactions and scripts use the row's other handler.</summary>
    public LateCommand? Late { get; init; }

    /// <summary>
    /// For a <see cref="Node"/> command with a side effect: writes its reply without that effect. A script gets this reply, and
    /// <see cref="Node"/> runs once the script has committed.
    /// </summary>
    public NodeCommand? Preview { get; init; }

    /// <summary>Rows of a container's subcommands.</summary>
    public IReadOnlyList<CommandSpec> Subcommands { get; init; } = [];

    /// <summary>Identifies the row in the statistics of this process.</summary>
    public int Number { get; } = Server.Statistics.CommandStats.NextNumber();

    /// <summary>Its work belongs to no key. That of a transaction belongs to the keys of its commands.</summary>
    public bool IsKeyless => FirstKey == 0 && MovableKeys is null && Job is null && Group != "transactions";

    public bool Has(CommandFlags flags) => (Flags & flags) == flags;

    /// <summary>Whether a call with that many arguments is right.</summary>
    public bool AcceptsCount(int count) => Arity >= 0 ? count == Arity : count >= -Arity;

    /// <summary>Index behind the last key of a call with that many arguments.</summary>
    public int KeysEnd(int count) => FirstKey == 0 ? 0 : Math.Min(count, (LastKey >= 0 ? LastKey : count + LastKey) + 1);

    /// <summary>The subcommand of that name, in any case; null where there is none.</summary>
    public CommandSpec? Subcommand(ReadOnlySpan<byte> name)
    {
        foreach (var spec in Subcommands)
        {
            if (System.Text.Ascii.EqualsIgnoreCase(name, spec.Name.AsSpan(Name.Length + 1)))
            {
                return spec;
            }
        }

        return null;
    }
}
