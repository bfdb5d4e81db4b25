using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>EVAL, EVALSHA, EVAL_RO, EVALSHA_RO and SCRIPT.</summary>
internal sealed class ScriptCommands : ICommandFamily
{
    private const string Group = "scripting";

    /// <summary>Other clients' scripts run all the time, and SCRIPT KILL is meant only for those that hang.</summary>
    private static readonly TimeSpan KillableAfter = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Eval("eval", "2.6.0", "Executes a server-side Lua script.", (s, c) => ScriptJob.Eval(s, c, isReadOnly: false)),
        Eval("evalsha", "2.6.0", "Executes a server-side Lua script by SHA1 digest.", (s, c) => ScriptJob.EvalSha(s, c, isReadOnly: false)),
        Eval("eval_ro", "7.0.0", "Executes a read-only server-side Lua script.", (s, c) => ScriptJob.Eval(s, c, isReadOnly: true)),
        Eval("evalsha_ro", "7.0.0", "Executes a read-only server-side Lua script by SHA1 digest.", (s, c) => ScriptJob.EvalSha(s, c, true)),
        new()
        {
            Name = "script", Arity = -2, Since = "2.6.0", Summary = "A container for Lua scripts management commands.", Group = Group,
            Subcommands =
            [
                new()
                {
                    Name = "script|load", Arity = 3, Since = "2.6.0", Summary = "Loads a server-side Lua script to the script cache.",
                    Group = Group, Flags = CommandFlags.NoScript | CommandFlags.Stale, Complexity = "O(N)",
                    Job = ScriptJob.Load, Late = WithoutKeys(ScriptJob.Load, "script|load"),
                },
                Row("exists", -3, "Determines whether server-side Lua scripts exist in the script cache.", Exists),
                Row("flush", -2, "Removes all server-side Lua scripts from the script cache.", Flush),
                Row("kill", 2, "Terminates server-side Lua scripts during execution.", Kill),
                Help.Row("script", Group, "5.0.0",
                    "EXISTS <sha1> [<sha1> ...]", "    Return information about the existence of the scripts in the script cache.",
                    "FLUSH [ASYNC|SYNC]", "    Flush the Lua scripts cache.",
                    "KILL", "    Kill the Lua scripts that have been executing for a while. They change nothing.",
                    "LOAD <script>", "    Load a script into the scripts cache without executing it."),
            ],
        },
    ];

    /// <summary>The keys follow the script and their count.</summary>
    public static string? FindKeys(CommandArgs args, out int first, out int end)
    {
        first = end = 3;
        var error = !RespNumber.TryParseInteger(args[2], out var count) ? Errors.NotInteger
            : count > args.Count - first ? "ERR Number of keys can't be greater than number of args"
            : count < 0 ? "ERR Number of keys can't be negative"
            : null;
        end += error is null ? (int)count : 0;
        return error;
    }

    /// <summary>The row of a command that takes a script, numkeys, keys and arguments.</summary>
    public static CommandSpec Eval(string name, string since, string summary, CreateJob create) => new()
    {
        Name = name,
        Arity = -3,
        Since = since,
        Summary = summary,
        Group = Group,
        Complexity = "Depends on the script that is executed",
        Flags = CommandFlags.NoScript | CommandFlags.Stale | (name.EndsWith("_ro", StringComparison.Ordinal) ? CommandFlags.ReadOnly : 0),
        Level = WriteBatch.Level,
        MovableKeys = FindKeys,
        Fetch = name.StartsWith("evalsha", StringComparison.Ordinal) ? ScriptJob.FetchAsync : null,
        ReadsLibraries = name.StartsWith("fcall", StringComparison.Ordinal),
        Job = create,
        Late = WithoutKeys(create, name),
    };

    /// <summary>Runs a job that has no keys, or has not declared them.</summary>
    public static LateCommand WithoutKeys(CreateJob create, string name) =>
        (client, args, _, _) => RunAsync(client, create, CommandEncoder.Encode(args), name);

    public static void Kill(ClientServices services, CommandArgs args, RespWriter reply)
    {
        if (services.Workers.KillScripts(KillableAfter))
        {
            reply.Ok();
        }
        else
        {
            reply.Error("NOTBUSY No scripts in execution right now.");
        }
    }

    /// <summary>Whether a FLUSH subcommand has no option or a valid one.</summary>
    public static bool IsFlushMode(CommandArgs args) =>
        args.Count == 2 || (args.Count == 3 && (args.Is(2, "SYNC"u8) || args.Is(2, "ASYNC"u8)));

    private static CommandSpec Row(string name, int arity, string summary, Action<ClientServices, CommandArgs, RespWriter> run) => new()
    {
        Name = "script|" + name,
        Arity = arity,
        Since = "2.6.0",
        Summary = summary,
        Group = Group,
        Flags = CommandFlags.NoScript,
        Node = (client, args, reply) =>
        {
            run(client.Services, args, reply);
            return NodeVerdict.Replied;
        },
    };

    private static async Task<byte[]> RunAsync(ClientContext client, CreateJob create, byte[] command, string name)
    {
        var (reply, error) = await JobRouter.RunAsync(client, create(client.Services, command), CommandKeys.NoSlot, name, command.Length);
        return reply ?? JobReplies.Error(error!);
    }

    private static void Exists(ClientServices services, CommandArgs args, RespWriter reply)
    {
        reply.Array(args.Count - 2);
        for (var i = 2; i < args.Count; i++)
        {
            reply.Integer(ScriptJob.Find(services, args[i]) is null ? 0 : 1);
        }
    }

    private static void Flush(ClientServices services, CommandArgs args, RespWriter reply)
    {
        if (!IsFlushMode(args))
        {
            reply.Error("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
            return;
        }

        services.Scripts.Clear();
        reply.Ok();
    }
}
