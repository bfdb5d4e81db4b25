using ShardConsole.NodeAgent.Redis.Commands.Blocking;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Redis.Commands.Lists;

/// <summary>LMOVE and RPOPLPUSH, and their blocking forms.</summary>
internal sealed class ListMoveCommands : ICommandFamily
{
    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        .. Both("lmove", 5, "6.2.0", "6.2.0", "Moves an element from one end of a list to one end of another"),
        .. Both("rpoplpush", 3, "1.2.0", "2.2.0", "Moves the last element of a list to the front of another"),
    ];

    private static CommandSpec[] Both(string name, int arity, string since, string blockingSince, string summary) =>
    [
        Row(name, arity, since, $"{summary}.", late: null),
        Row($"b{name}", arity + 1, blockingSince, $"{summary}, or blocks until there is one.", Block),
    ];

    private static CommandSpec Row(string name, int arity, string since, string summary, LateCommand? late) => new()
    {
        Name = name,
        Arity = arity,
        Flags = CommandFlags.Write | CommandFlags.DenyOom | CommandFlags.LargeReply
            | (late is null ? 0 : CommandFlags.NoScript | CommandFlags.Blocking),
        FirstKey = 1,
        LastKey = 2,
        KeyStep = 1,
        Level = CollectionRows.Level,
        Group = "list",
        Since = since,
        Summary = summary,
        Complexity = "O(log N)",
        Write = Move,
        Late = late,
    };

    /// <summary>The number of arguments tells the four commands apart: 5 and 6 name the ends, 4 and 6 have a timeout.</summary>
    private static string? Parse(CommandArgs args, out bool fromTail, out bool toTail, out long timeoutMs)
    {
        var hasEnds = args.Count >= 5;
        (fromTail, toTail, timeoutMs) = (!hasEnds || args.Is(3, "RIGHT"u8), hasEnds && args.Is(4, "RIGHT"u8), 0);
        return hasEnds && !((fromTail || args.Is(3, "LEFT"u8)) && (toTail || args.Is(4, "LEFT"u8))) ? Errors.Syntax
            : args.Count is 4 or 6 ? BlockingTimeout.Parse(args[args.Count - 1], out timeoutMs)
            : null;
    }

    private static Task<byte[]> Block(ClientContext client, CommandArgs args, int slot, CancellationToken gone)
    {
        if (Parse(args, out _, out _, out var timeoutMs) is { } error)
        {
            return BlockingCall.Refuse(error);
        }

        var command = CommandEncoder.Encode(args);
        var request = new BlockingRequest(args, 1, 2, ValueKind.List, timeoutMs) { PopFrom = _ => command, MayAddData = true };
        return BlockingCall.RunAsync(client, request, slot, gone);
    }

    private static void Move(WriteContext context, CommandArgs args, RespWriter reply)
    {
        if (Parse(args, out var fromTail, out var toTail, out _) is { } error)
        {
            reply.Error(error);
            return;
        }

        using var source = context.Open(args[1], ValueKind.List, reply);
        if (source is { Exists: false })
        {
            reply.Null();
            return;
        }

        var isRotation = args[1].SequenceEqual(args[2]);
        using var other = source is null || isRotation ? null : context.Open(args[2], ValueKind.List, reply);
        if (source is null || (isRotation ? source : other) is not { } target)
        {
            return;
        }

        var element = source.Items.At(fromTail ? source.Count - 1 : 0).Value;
        reply.Bulk(element);
        target.Items.Insert(toTail ? target.Count : 0, element);

        // In a rotation to the same end this removes the new copy, which leaves the same list.
        source.Items.RemoveRange(fromTail ? source.Count - 1 : 0, 1);
        source.Save();
        other?.Save();
    }
}
