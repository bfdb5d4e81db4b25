using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>COMMAND, COMMAND COUNT, LIST, INFO, DOCS and the rows of <see cref="CommandKeyRows"/>: the command table itself.</summary>
internal sealed class CommandCommand : ICommandFamily
{
    private const CommandFlags Flags = CommandFlags.Loading | CommandFlags.Stale;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "command", Arity = -1, Since = "2.8.13", Summary = "Returns detailed information about all commands.", Group = "server", Complexity = "O(N)", Flags = Flags,
            Node = (client, args, reply) =>
            {
                reply.Array(client.Services.Commands.All.Count);
                foreach (var spec in client.Services.Commands.All)
                {
                    CommandDescription.WriteInfo(spec, reply);
                }

                return NodeVerdict.Replied;
            },
            Subcommands =
            [
                Row("count", 2, "2.8.13", "Returns a count of commands.", (client, _, reply) => reply.Integer(client.Services.Commands.All.Count)),
                Row("list", -2, "7.0.0", "Returns a list of command names.", List),
                Row("info", -2, "2.8.13", "Returns information about one, multiple or all commands.", Info),
                Row("docs", -2, "7.0.0", "Returns documentary information about one, multiple or all commands.", Docs),
                .. CommandKeyRows.Rows,
                Help.Row("command", "server", "5.0.0",
                    "(no subcommand)", "    Return details about all Redis commands.",
                    "COUNT", "    Return the total number of commands in this Redis server.",
                    "LIST", "    Return a list of all commands in this Redis server.",
                    "INFO [<command-name> ...]", "    Return details about multiple Redis commands.", "    If no command names are given, documentation details for all", "    commands are returned.",
                    "DOCS [<command-name> ...]", "    Return documentation details about multiple Redis commands.", "    If no command names are given, documentation details for all", "    commands are returned.",
                    "GETKEYS <full-command>", "    Return the keys from a full Redis command.",
                    "GETKEYSANDFLAGS <full-command>", "    Return the keys of a full Redis command, and what it does to them."),
            ],
        },
    ];

    private static CommandSpec Row(string name, int arity, string since, string summary, Action<ClientContext, CommandArgs, RespWriter> answer) => new()
    {
        Name = "command|" + name, Arity = arity, Since = since, Summary = summary, Group = "server", Flags = Flags, Complexity = "O(N)",
        Node = (client, args, reply) =>
        {
            answer(client, args, reply);
            return NodeVerdict.Replied;
        },
    };

    /// <summary>The commands named from argument <paramref name="from"/> on, subcommands as "container|name"; null for those that are not there. All of them where none is named.</summary>
    private static List<CommandSpec?> Named(ClientContext client, CommandArgs args, int from)
    {
        var table = client.Services.Commands;
        if (args.Count == from)
        {
            return [.. table.All];
        }

        var named = new List<CommandSpec?>();
        for (var i = from; i < args.Count; i++)
        {
            var bar = args[i].IndexOf((byte)'|');
            named.Add(bar < 0 ? table.Find(args[i]) : table.Find(args[i][..bar])?.Subcommand(args[i][(bar + 1)..]));
        }

        return named;
    }

    private static void List(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var all = CommandTraits.Rows(client.Services.Commands).ToList();
        if (args.Count > 2)
        {
            if (args.Count != 5 || !args.Is(2, "FILTERBY"u8) || !(args.Is(3, "PATTERN"u8) || args.Is(3, "ACLCAT"u8) || args.Is(3, "MODULE"u8)))
            {
                reply.Error(Errors.Syntax);
                return;
            }

            var wanted = args[4].ToArray();
            all = args.Is(3, "MODULE"u8) ? []
                : args.Is(3, "PATTERN"u8) ? [.. all.Where(s => GlobPattern.Matches(wanted, Encoding.ASCII.GetBytes(s.Name), ignoreCase: true))]
                : [.. all.Where(s => CommandTraits.Categories(s).Any(c => Ascii.EqualsIgnoreCase(wanted, c)))];
        }

        reply.Array(all.Count);
        foreach (var spec in all)
        {
            reply.Bulk(spec.Name);
        }
    }

    private static void Info(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var named = Named(client, args, 2);
        reply.Array(named.Count);
        foreach (var spec in named)
        {
            if (spec is null)
            {
                reply.Null();
            }
            else
            {
                CommandDescription.WriteInfo(spec, reply);
            }
        }
    }

    private static void Docs(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var named = Named(client, args, 2).OfType<CommandSpec>().ToList();
        reply.Map(named.Count);
        foreach (var spec in named)
        {
            CommandDescription.WriteDocs(spec, reply);
        }
    }
}
