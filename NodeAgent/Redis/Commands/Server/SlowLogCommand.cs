using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>SLOWLOG GET, LEN and RESET.</summary>
internal sealed class SlowLogCommand : ICommandFamily
{
    private const string Since = "2.2.12";
    private const CommandFlags Flags = NodeRow.Anytime | CommandFlags.Admin;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "slowlog", Arity = -2, Since = Since, Summary = "A container for slow log commands.", Group = "server",
            Subcommands =
            [
                NodeRow.Of("slowlog|get", -2, Flags | CommandFlags.Slow, Since, "Returns the newest entries of the slow log.", Get),
                NodeRow.Of("slowlog|len", 2, Flags, Since, "Returns the length of the slow log.", (client, _, reply) =>
                    reply.Integer(client.Services.Observer.SlowLog.Count)),
                NodeRow.Of("slowlog|reset", 2, Flags, Since, "Empties the slow log.", (client, _, reply) =>
                {
                    client.Services.Observer.SlowLog.Reset();
                    reply.Ok();
                }),
                Help.Row(
                    "slowlog", "server", "6.2.0",
                    "GET [<count>]", "    Return the newest <count> entries (default: 10, -1: all). Each has an id, a Unix time,",
                    "    a duration in microseconds, the arguments, and the client's address and name.",
                    "LEN", "    Return the number of entries.",
                    "RESET", "    Remove all entries."),
            ],
        },
    ];

    private static void Get(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var count = 10L;
        if (args.Count > 3 || (args.Count == 3 && (!RespNumber.TryParseInteger(args[2], out count) || count < -1)))
        {
            reply.Error(args.Count > 3 ? NodeRow.TooManyArguments(args) : "ERR count should be greater than or equal to -1");
            return;
        }

        var entries = client.Services.Observer.SlowLog.Newest(count is -1 or > int.MaxValue ? int.MaxValue : (int)count);
        reply.Array(entries.Count);
        foreach (var entry in entries)
        {
            reply.Array(6);
            reply.Integer(entry.Id);
            reply.Integer(entry.UnixSeconds);
            reply.Integer(entry.Micros);
            reply.Array(entry.Arguments.Count);
            foreach (var argument in entry.Arguments)
            {
                reply.Bulk(argument);
            }

            reply.Bulk(entry.Address);
            reply.Bulk(entry.Name);
        }
    }
}
