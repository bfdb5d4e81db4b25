using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>COMMAND GETKEYS and GETKEYSANDFLAGS.</summary>
internal static class CommandKeyRows
{
    public static IEnumerable<CommandSpec> Rows =>
    [
        NodeRow.Of("command|getkeys", -4, NodeRow.Anytime, "2.8.13", "Extracts the key names from an arbitrary command.",
            (client, args, reply) => Answer(client, args.Skip(2), withFlags: false, reply)),
        NodeRow.Of("command|getkeysandflags", -4, NodeRow.Anytime, "7.0.0", "Extracts the key names and their use from a command.",
            (client, args, reply) => Answer(client, args.Skip(2), withFlags: true, reply)),
    ];

    private static void Answer(ClientContext client, CommandArgs call, bool withFlags, RespWriter reply)
    {
        var spec = CommandTraits.RowOf(client.Services.Commands, call);
        var groups = spec is null ? [] : KeySpec.Of(spec);
        var error = spec is null ? "ERR Invalid command specified"
            : groups.All(group => group.Flags is ["not_key"]) ? "ERR The command has no key arguments"
            : !spec.AcceptsCount(call.Count) ? "ERR Invalid number of arguments specified for command"
            : null;
        var keys = error is null ? CommandKeys.Indexes(spec!, call) ?? [] : [];
        if (error is not null || (keys.Count == 0 && !CommandTraits.Flags(spec!).Contains("no_mandatory_keys")))
        {
            reply.Error(error ?? "ERR Invalid arguments specified for command");
            return;
        }

        var flags = VariableFlags(spec!, call);
        reply.Array(keys.Count);
        for (var i = 0; i < keys.Count; i++)
        {
            if (!withFlags)
            {
                reply.Bulk(call[keys[i]]);
                continue;
            }

            reply.Array(2);
            reply.Bulk(call[keys[i]]);
            CommandDescription.WriteSet(flags ?? groups[Math.Min(i, groups.Count - 1)].Flags, reply);
        }
    }

    /// <summary>The use of the key of a command with variable_flags, in this call; null for other commands.</summary>
    private static string[]? VariableFlags(CommandSpec spec, CommandArgs call)
    {
        if (spec.Name == "bitfield")
        {
            return spec.ReadRow?.Invoke(call) is null ? ["RW", "access", "update"] : ["RO", "access"];
        }

        if (spec.Name != "set")
        {
            return null;
        }

        for (var i = 3; i < call.Count; i++)
        {
            if (call.Is(i, "GET"u8))
            {
                return ["RW", "access", "update"];
            }
        }

        return ["OW", "update"];
    }
}
