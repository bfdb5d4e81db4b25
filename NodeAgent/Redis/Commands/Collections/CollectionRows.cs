using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Collections;

/// <summary>Builds the command table's rows for one group of collection commands. Keys start at argument 1.</summary>
internal sealed class CollectionRows(string group)
{
    /// <summary>The command level from which every member can store collections.</summary>
    public const int Level = 7;

    /// <summary>A write's reply is built in one buffer while the entry is applied, so a pop must refuse to return more.</summary>
    public const long MaxPoppedBytes = 512 << 20;

    /// <summary>Whatever the protocol's limits are. A root may hold parts of six elements, and must fit one value of a table.</summary>
    public const int MaxArgumentBytes = 64 << 20;

    /// <summary>All arguments of a command may become one entry of a stream.</summary>
    public const int MaxCommandBytes = 256 << 20;

    public const string PopTooLarge = "ERR reply would exceed 512 MiB; pop fewer elements at once";

    public CommandSpec Read(string name, int arity, CommandFlags flags, string since, string summary, ReadCommand read, int lastKey = 1) =>
        new()
        {
            Name = name,
            Arity = arity,
            Flags = flags | CommandFlags.ReadOnly,
            FirstKey = 1,
            LastKey = lastKey,
            KeyStep = 1,
            Group = group,
            Since = since,
            Summary = summary,
            Complexity = ComplexityOf(flags),
            Read = read,
        };

    public CommandSpec Write(
        string name, int arity, CommandFlags flags, string since, string summary, WriteCommand write,
        PrepareWrite? prepare = null, int lastKey = 1) => new()
        {
            Name = name,
            Arity = arity,
            Flags = flags | CommandFlags.Write,
            FirstKey = 1,
            LastKey = lastKey,
            KeyStep = 1,
            Level = Level,
            Group = group,
            Since = since,
            Summary = summary,
            Complexity = ComplexityOf(flags),
            Write = write,
            Prepare = (context, args, reply) => CheckSizes(args, reply) && (prepare is null || prepare(context, args, reply)),
        };

    /// <summary>Prepares a STORE variant. Its size is unknown until it is applied, so it reserves as much memory as COPY does.</summary>
    public static bool ReserveForCopy(PrepareContext context, CommandArgs args, RespWriter reply)
    {
        (context.ExtraBytes, context.CopiesCollections) = (context.MaxValueBytes, true);
        return true;
    }

    /// <summary>False if the arguments are too large to be stored in a collection: the error was replied.</summary>
    public static bool CheckSizes(CommandArgs args, RespWriter reply)
    {
        var total = 0L;
        for (var i = 1; i < args.Count; i++)
        {
            total += args[i].Length;
            if (args[i].Length > MaxArgumentBytes || total > MaxCommandBytes)
            {
                reply.Error($"ERR argument {i} exceeds a collection's limit of {MaxArgumentBytes} bytes for one element or "
                    + $"{MaxCommandBytes} for one command; split the data");
                return false;
            }
        }

        return true;
    }

    private static string ComplexityOf(CommandFlags flags) => flags.HasFlag(CommandFlags.Fast) ? "O(log N) for each element" : "O(N)";
}
