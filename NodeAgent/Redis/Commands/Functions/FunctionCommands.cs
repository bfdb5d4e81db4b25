using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.Redis.Lua;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Redis.Commands.Functions;

/// <summary>FCALL, FCALL_RO and FUNCTION.</summary>
internal sealed class FunctionCommands : ICommandFamily
{
    private const string Group = "scripting";
    private const string Since = "7.0.0";
    private const CommandFlags Reads = CommandFlags.NoScript | CommandFlags.Slow;
    private const CommandFlags Writes = Reads | CommandFlags.Write;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        ScriptCommands.Eval("fcall", Since, "Invokes a function.", (_, c) => new FunctionCall(c, isReadOnly: false)),
        ScriptCommands.Eval("fcall_ro", Since, "Invokes a read-only function.", (_, c) => new FunctionCall(c, isReadOnly: true)),
        new()
        {
            Name = "function", Arity = -2, Since = Since, Summary = "A container for function commands.", Group = Group,
            Subcommands =
            [
                new()
                {
                    Name = "function|load", Arity = -3, Since = Since, Summary = "Creates a library.", Group = Group,
                    Flags = CommandFlags.Write | CommandFlags.DenyOom | CommandFlags.NoScript,
                    Late = (client, args, _, _) => new LibraryLoad(CommandEncoder.Encode(args)).ExecuteAsync(client),
                },
                Row("delete", 3, Writes, "Deletes a library and its functions.", Delete),
                Row("flush", -2, Writes, "Deletes all libraries and functions.", Flush),
                Row("list", -2, Reads, "Returns information about all libraries.", Immediate(List)),
                Row("kill", 2, CommandFlags.NoScript, "Terminates functions during execution.", Immediate(ScriptCommands.Kill)),
                Help.Row("function", Group, Since,
                    "LOAD [REPLACE] <FUNCTION CODE>", "    Create a new library with the given code.",
                    "DELETE <LIBRARY NAME>", "    Delete the given library.",
                    "LIST [LIBRARYNAME PATTERN] [WITHCODE]", "    Return general information on all the libraries.",
                    "KILL", "    Kill the functions that have been executing for a while. They change nothing.",
                    "FLUSH [ASYNC|SYNC]", "    Delete all the libraries."),
            ],
        },
    ];

    private static CommandSpec Row(string name, int arity, CommandFlags flags, string summary, NodeCommand run) => new()
    {
        Name = "function|" + name,
        Arity = arity,
        Since = Since,
        Summary = summary,
        Group = Group,
        Flags = flags,
        ReadsLibraries = name == "list",
        Node = run,
    };

    private static NodeCommand Immediate(Action<ClientServices, CommandArgs, RespWriter> run) => (client, args, reply) =>
    {
        run(client.Services, args, reply);
        return NodeVerdict.Replied;
    };

    private static NodeVerdict Delete(ClientContext client, CommandArgs args, RespWriter reply)
    {
        // A name is part of its library's source.
        if (args[2].Length > LuaTranslator.MaxSourceBytes)
        {
            reply.Error("ERR Library not found");
            return NodeVerdict.Replied;
        }

        client.Continuation = client.Services.Libraries.ChangeAsync(new DeleteLibrary(Encoding.Latin1.GetString(args[2])));
        return NodeVerdict.Await;
    }

    private static NodeVerdict Flush(ClientContext client, CommandArgs args, RespWriter reply)
    {
        if (!ScriptCommands.IsFlushMode(args))
        {
            reply.Error("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
            return NodeVerdict.Replied;
        }

        client.Continuation = client.Services.Libraries.ChangeAsync(new FlushLibraries());
        return NodeVerdict.Await;
    }

    private static void List(ClientServices services, CommandArgs args, RespWriter reply)
    {
        var (withCode, pattern) = (false, "*"u8.ToArray());
        for (var i = 2; i < args.Count; i++)
        {
            if (args.Is(i, "WITHCODE"u8))
            {
                withCode = true;
            }
            else if (args.Is(i, "LIBRARYNAME"u8) && i + 1 < args.Count)
            {
                pattern = args[++i].ToArray();
            }
            else
            {
                reply.Error($"ERR Unknown argument {Encoding.Latin1.GetString(args[i])}");
                return;
            }
        }

        var libraries = services.Libraries.Current.Set.All
            .Where(library => GlobPattern.Matches(pattern, Encoding.Latin1.GetBytes(library.Name))).ToList();
        reply.Array(libraries.Count);
        foreach (var library in libraries)
        {
            reply.Map(withCode ? 4 : 3);
            Field("library_name", library.Name, reply);
            Field("engine", "LUA", reply);
            reply.Bulk("functions"u8);
            WriteFunctions(library, reply);
            if (withCode)
            {
                reply.Bulk("library_code"u8);
                reply.Bulk(library.Code);
            }
        }
    }

    private static void WriteFunctions(StoredLibrary library, RespWriter reply)
    {
        reply.Array(library.Functions.Length);
        foreach (var function in library.Functions)
        {
            reply.Map(3);
            Field("name", function.Name, reply);
            Field("description", function.Description, reply);
            reply.Bulk("flags"u8);
            reply.Set(function.Flags.Length);
            foreach (var flag in function.Flags)
            {
                reply.Simple(flag);
            }
        }
    }

    private static void Field(string name, string? value, RespWriter reply)
    {
        reply.Bulk(name);
        if (value is null)
        {
            reply.Null();
        }
        else
        {
            reply.Bulk(Encoding.Latin1.GetBytes(value));
        }
    }
}
