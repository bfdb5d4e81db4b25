using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.Transactions;

/// <summary>MULTI, EXEC, DISCARD, WATCH and UNWATCH.</summary>
internal sealed class TransactionCommands : ICommandFamily
{
    private const string Group = "transactions";
    private const CommandFlags Flags = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Row("multi", "1.2.0", "Starts a transaction.", Multi),
        Row("discard", "2.0.0", "Discards a transaction.", Discard),
        Row("unwatch", "2.2.0", "Forgets about watched keys of a transaction.", Unwatch),
        new()
        {
            Name = "exec", Arity = 1, Since = "1.2.0", Summary = "Executes all commands in a transaction.", Group = Group, Flags = Flags,
            Complexity = "Depends on commands in the transaction", Late = (client, _, _, _) => Execution.RunAsync(client),
        },
        new()
        {
            Name = "watch", Arity = -2, Since = "2.2.0", Summary = "Monitors changes to keys to determine the execution of a transaction.",
            Group = Group, Flags = Flags | CommandFlags.Fast, FirstKey = 1, LastKey = -1, KeyStep = 1, Node = WatchKeys,
        },
    ];

    private static CommandSpec Row(string name, string since, string summary, Func<ClientContext, string?> run) => new()
    {
        Name = name,
        Arity = 1,
        Since = since,
        Summary = summary,
        Group = Group,
        Flags = Flags | CommandFlags.Fast,
        Node = (client, _, reply) => Reply(run(client), reply),
    };

    private static NodeVerdict Reply(string? error, RespWriter reply)
    {
        if (error is null)
        {
            reply.Ok();
        }
        else
        {
            reply.Error(error);
        }

        return NodeVerdict.Replied;
    }

    private static string? Multi(ClientContext client)
    {
        if (client.Transaction?.Commands is not null)
        {
            return "ERR MULTI calls can not be nested";
        }

        (client.Transaction ??= new Transaction(client)).Open();
        return null;
    }

    private static string? Discard(ClientContext client) =>
        client.Transaction?.Commands is null ? "ERR DISCARD without MULTI" : Unwatch(client);

    private static string? Unwatch(ClientContext client)
    {
        client.Transaction?.End();
        return null;
    }

    private static NodeVerdict WatchKeys(ClientContext client, CommandArgs args, RespWriter reply)
    {
        if (client.Transaction?.Commands is not null)
        {
            return Reply("ERR WATCH inside MULTI is not allowed", reply);
        }

        var slot = Shared.Cluster.Slot.Of(args[1]);
        var route = JobRouter.Route(client.Services, slot, client.HoldEnded);
        if (route.Kind == RouteKind.Hold)
        {
            client.AwaitsOwner = route.AwaitsOwner;
            return NodeVerdict.Hold;
        }

        if (client.Transaction is null && Replies.IsMoved(route.Error))
        {
            return Reply(route.Error, reply);
        }

        var watch = (client.Transaction ??= new Transaction(client)).Watch ??= new Watch(slot);
        var error = route.Error ?? (watch.Slot == slot ? null : Replies.CrossSlot);
        if (error is null && Add(client, watch, route, args, out error) is var verdict and not NodeVerdict.Replied)
        {
            return verdict;
        }

        // Some libraries do not read WATCH's reply before they send EXEC.
        watch.IsBroken |= error is not null;
        return Reply(error, reply);
    }

    private static NodeVerdict Add(ClientContext client, Watch watch, in CommandRoute route, CommandArgs args, out string? error)
    {
        var (replica, gate) = (route.Replica!, route.Replica!.Gate(route.Segment));
        error = null;
        if (!gate.TryEnter(client.IsOffloaded ? Timeout.Infinite : 0))
        {
            return NodeVerdict.Offload;
        }

        try
        {
            watch.IsBroken |= !replica.Segment(route.Segment).IsServedBy(replica.Shard);
            var nowMs = Math.Max(replica.GroupTimeMs, client.Services.NowMs);
            for (var i = 1; i < args.Count && !watch.IsBroken && error is null; i++)
            {
                error = watch.TryAdd(args[i], route, nowMs)
                    ? null
                    : $"ERR a connection can watch at most {Watch.MaxKeys} keys of {Watch.MaxBytes} bytes in all";
            }

            return NodeVerdict.Replied;
        }
        finally
        {
            gate.Exit();
        }
    }
}
