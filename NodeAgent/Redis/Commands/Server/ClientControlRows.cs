using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>The rows of CLIENT that act on other connections: KILL and UNBLOCK.</summary>
internal static class ClientControlRows
{
    public static IEnumerable<CommandSpec> Rows =>
    [
        new()
        {
            Name = "client|kill", Arity = -3, Since = "2.4.0", Summary = "Closes connections.", Group = "connection", Complexity = "O(N)",
            Flags = NodeRow.ForOperators, Node = Kill,
        },
        NodeRow.Of("client|unblock", -3, NodeRow.ForOperators, "5.0.0", "Ends the wait of a blocked client.", Unblock, "connection"),
    ];

    /// <summary>Selects the clients of a TYPE; null if there is no such type. No client is a master or a replica.</summary>
    public static Func<ClientSession, bool>? OfType(ReadOnlySpan<byte> type) => NodeRow.Word(type).ToLowerInvariant() switch
    {
        "normal" => session => !session.IsSubscribed,
        "pubsub" => session => session.IsSubscribed,
        "master" or "replica" or "slave" => _ => false,
        _ => null,
    };

    private static NodeVerdict Kill(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var filters = new List<Func<ClientSession, bool>>();
        if (ReadFilters(client.Session, args, filters) is { } error)
        {
            reply.Error(error);
            return NodeVerdict.Replied;
        }

        var clients = client.Services.Clients;
        var victims = clients.All.Where(session => filters.TrueForAll(matches => matches(session))).ToList();
        foreach (var victim in victims.Where(session => session != client.Session))
        {
            clients.Kill(victim);
        }

        if (args.Count > 3)
        {
            reply.Integer(victims.Count);
        }
        else if (victims.Count > 0)
        {
            reply.Ok();
        }
        else
        {
            reply.Error("ERR No such client");
        }

        return victims.Contains(client.Session) ? NodeVerdict.Close : NodeVerdict.Replied;
    }

    private static string? ReadFilters(ClientSession self, CommandArgs args, List<Func<ClientSession, bool>> filters)
    {
        if (args.Count == 3)
        {
            var address = NodeRow.Word(args[2]);
            filters.Add(session => session.Address == address);
            return null;
        }

        // A repeated filter replaces the earlier one.
        var byName = new Dictionary<string, Func<ClientSession, bool>>(StringComparer.Ordinal) { ["skipme"] = session => session != self };
        for (var i = 2; i < args.Count; i += 2)
        {
            var name = NodeRow.Word(args[i]).ToLowerInvariant();
            var (filter, error) = i + 1 < args.Count ? ReadFilter(self, name, args[i + 1]) : (null, Errors.Syntax);
            if (filter is null)
            {
                return error;
            }

            byName[name] = filter;
        }

        filters.AddRange(byName.Values);
        return null;
    }

    /// <summary>The filter, or null and the error.</summary>
    private static (Func<ClientSession, bool>? Filter, string? Error) ReadFilter(ClientSession self, string name, ReadOnlySpan<byte> bytes)
    {
        var value = NodeRow.Word(bytes);
        var id = RespNumber.TryParseInteger(bytes, out var number) ? number : 0;
        return name switch
        {
            "id" when id > 0 => (session => session.Id == id, null),
            "id" => (null, "ERR client-id should be greater than 0"),
            "type" => (OfType(bytes), $"ERR Unknown client type '{value}'"),
            "addr" => (session => session.Address == value, null),
            "laddr" => (session => session.LocalAddress == value, null),
            "user" when value == AclCommand.User => (_ => true, null),
            "user" => (null, $"ERR No such user '{value}'"),
            "skipme" when value.Equals("yes", StringComparison.OrdinalIgnoreCase) => (session => session != self, null),
            "skipme" when value.Equals("no", StringComparison.OrdinalIgnoreCase) => (_ => true, null),
            _ => (null, Errors.Syntax),
        };
    }

    private static void Unblock(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var asError = args.Count == 4 && args.Is(3, "ERROR"u8);
        var id = 0L;
        var error = args.Count > 4 ? NodeRow.TooManyArguments(args)
            : args.Count == 4 && !asError && !args.Is(3, "TIMEOUT"u8) ? "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"
            : !RespNumber.TryParseInteger(args[2], out id) ? Errors.NotInteger
            : null;
        if (error is not null)
        {
            reply.Error(error);
            return;
        }

        reply.Integer(client.Services.Clients.Find(id)?.Unblock?.Invoke(asError) == true ? 1 : 0);
    }
}
