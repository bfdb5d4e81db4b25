using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.Transactions;

/// <summary>A command between MULTI and EXEC.</summary>
/// <param name="Slot">The slot of its keys, or <see cref="CommandKeys.NoSlot"/>.</param>
internal readonly record struct QueuedCommand(CommandSpec Spec, byte[] Command, int Slot);

/// <summary>A connection's state from its first WATCH or MULTI until EXEC, DISCARD, UNWATCH or RESET.</summary>
internal sealed class Transaction(ClientContext client)
{
    public const string Discarded = "EXECABORT Transaction discarded because of: ";

    private int arguments;

    /// <summary>The commands since MULTI; null before it.</summary>
    public List<QueuedCommand>? Commands { get; private set; }

    public Watch? Watch { get; set; }

    /// <summary>A command was refused, so EXEC must fail.</summary>
    public bool IsAborted { get; private set; }

    /// <summary>The size of the queued commands.</summary>
    public int Bytes { get; private set; }

    /// <summary>Handles MULTI.</summary>
    public void Open()
    {
        Commands = [];
        client.Session.QueuedCommands = 0;
    }

    /// <summary>Forgets the queue and the watch.</summary>
    public void End()
    {
        Watch?.Dispose();
        client.Transaction = null;
        client.Session.QueuedCommands = -1;
    }

    /// <summary>Sees every command of the connection first. Returns false to let it execute, or queues it and writes its reply.</summary>
    /// <param name="refusal">The error that the command gets anyway, if any.</param>
    public bool TryQueue(CommandSpec? spec, CommandArgs args, int slot, string? refusal, RespWriter reply)
    {
        if (refusal is null && spec!.Name == "reset")
        {
            End();
            return false;
        }

        if (Commands is null || (refusal is null && spec!.Name is "multi" or "exec" or "discard" or "watch" or "quit"))
        {
            return false;
        }

        if (spec?.Name == "exec")
        {
            End();
            reply.Error(Discarded + refusal!["ERR ".Length..]);
        }
        else if ((refusal ?? Check(spec!, slot) ?? Add(spec!, args, slot)) is { } error)
        {
            IsAborted = true;
            Commands.Clear();
            reply.Error(error);
        }
        else
        {
            reply.Raw("+QUEUED\r\n"u8);
        }

        return true;
    }

    private string? Check(CommandSpec spec, int slot)
    {
        if (spec.Has(CommandFlags.NoMulti) || spec is { Read: null, Write: null, Node: null, Job: null })
        {
            return "ERR Command not allowed inside a transaction";
        }

        if (slot == CommandKeys.NoSlot)
        {
            return null;
        }

        var route = JobRouter.Route(client.Services, slot, holdEnded: false);
        if (route.Kind == RouteKind.Answer && Watch?.Slot == slot)
        {
            // On a redirect, a client library would resend the transaction to the new leader without its WATCH.
            Watch.IsBroken = true;
            return null;
        }

        return route.Error ?? (spec.Has(CommandFlags.DenyOom) && route.Replica is { IsOutOfMemory: true } ? Replies.OutOfMemory : null);
    }

    private string? Add(CommandSpec spec, CommandArgs args, int slot)
    {
        if (IsAborted)
        {
            return null;
        }

        var (limits, command) = (client.Services.Options.Limits, CommandEncoder.Encode(args));
        if (command.Length > limits.MaxCommandBytes - Bytes || args.Count > limits.MaxArguments - arguments)
        {
            return $"ERR transaction exceeds the limit of {limits.MaxCommandBytes} bytes or {limits.MaxArguments} arguments "
                + $"({ClientProtocolOptions.Section}:Limits); split it";
        }

        (Bytes, arguments) = (Bytes + command.Length, arguments + args.Count);
        Commands!.Add(new QueuedCommand(spec, command, slot));
        client.Session.QueuedCommands = Commands.Count;
        return null;
    }
}
