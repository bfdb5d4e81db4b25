using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>Writes rows of the command table as COMMAND INFO and COMMAND DOCS have them.</summary>
internal static class CommandDescription
{
    private static readonly (CommandFlags Flag, string Name)[] FlagNames =
    [
        (CommandFlags.Write, "write"), (CommandFlags.ReadOnly, "readonly"), (CommandFlags.DenyOom, "denyoom"), (CommandFlags.Admin, "admin"),
        (CommandFlags.NoScript, "noscript"), (CommandFlags.Loading, "loading"), (CommandFlags.Stale, "stale"), (CommandFlags.Asking, "asking"),
        (CommandFlags.Fast, "fast"), (CommandFlags.NoAuth, "no_auth"),
    ];

    public static void WriteInfo(CommandSpec spec, RespWriter reply)
    {
        reply.Array(10);
        reply.Bulk(spec.Name);
        reply.Integer(spec.Arity);
        WriteSet(FlagNames.Where(f => spec.Has(f.Flag)).Select(f => f.Name), reply);
        reply.Integer(spec.FirstKey);
        reply.Integer(spec.LastKey);
        reply.Integer(spec.KeyStep);
        WriteSet(Categories(spec), reply);
        var tips = CommandHints.Tips(spec);
        reply.Set(tips.Length);
        foreach (var tip in tips)
        {
            reply.Bulk(tip);
        }

        WriteKeySpecs(spec, reply);
        reply.Set(spec.Subcommands.Count);
        foreach (var subcommand in spec.Subcommands)
        {
            WriteInfo(subcommand, reply);
        }
    }

    public static void WriteDocs(CommandSpec spec, RespWriter reply)
    {
        reply.Bulk(spec.Name);
        var arguments = CommandArguments.Of(spec);
        reply.Map(4 + (arguments.Count > 0 ? 1 : 0) + (spec.Subcommands.Count > 0 ? 1 : 0));
        reply.Bulk("summary"u8);
        reply.Bulk(spec.Summary);
        reply.Bulk("since"u8);
        reply.Bulk(spec.Since);
        reply.Bulk("group"u8);
        reply.Bulk(spec.Group);
        reply.Bulk("complexity"u8);
        reply.Bulk(spec.Complexity);
        if (arguments.Count > 0)
        {
            reply.Bulk("arguments"u8);
            CommandArguments.Write(spec, arguments, reply);
        }

        if (spec.Subcommands.Count > 0)
        {
            reply.Bulk("subcommands"u8);
            reply.Map(spec.Subcommands.Count);
            foreach (var subcommand in spec.Subcommands)
            {
                WriteDocs(subcommand, reply);
            }
        }
    }

    /// <summary>Redis's access control categories of a command, each with its "@".</summary>
    public static IEnumerable<string> Categories(CommandSpec spec)
    {
        // In Redis's order.
        (bool Holds, string Name)[] all =
        [
            (spec.Group == "generic" || (spec.Group == "server" && (spec.Has(CommandFlags.ReadOnly) || spec.Has(CommandFlags.Write))), "@keyspace"), (spec.Has(CommandFlags.ReadOnly), "@read"), (spec.Has(CommandFlags.Write), "@write"), (spec.Group == "string", "@string"), (spec.Group == "bitmap", "@bitmap"),
            (spec.Has(CommandFlags.Admin), "@admin"), (true, spec.Has(CommandFlags.Fast) ? "@fast" : "@slow"),
            (spec.Has(CommandFlags.Dangerous) || spec.Has(CommandFlags.Admin), "@dangerous"), (spec.Group == "connection", "@connection"),
        ];
        return all.Where(c => c.Holds).Select(c => c.Name);
    }

    private static void WriteSet(IEnumerable<string> words, RespWriter reply)
    {
        var all = words.ToList();
        reply.Set(all.Count);
        foreach (var word in all)
        {
            reply.Simple(word);
        }
    }

    private static void WriteKeySpecs(CommandSpec spec, RespWriter reply)
    {
        if (spec.FirstKey == 0)
        {
            reply.Set(0);
            return;
        }

        // One range where all keys are used alike, else a range of one key each.
        var uses = CommandHints.OfKeys(spec).ToList();
        reply.Set(uses.Count);
        for (var i = 0; i < uses.Count; i++)
        {
            WriteKeySpec(uses[i], spec.FirstKey + i, uses.Count > 1 && (i + 1 < uses.Count || spec.LastKey >= 0) ? 0 : spec.LastKey < 0 ? spec.LastKey : spec.LastKey - spec.FirstKey, spec.KeyStep, reply);
        }
    }

    private static void WriteKeySpec(string[] use, int first, int last, int step, RespWriter reply)
    {
        reply.Map(3);
        reply.Bulk("flags"u8);
        WriteSet(use, reply);
        reply.Bulk("begin_search"u8);
        reply.Map(2);
        reply.Bulk("type"u8);
        reply.Bulk("index"u8);
        reply.Bulk("spec"u8);
        reply.Map(1);
        reply.Bulk("index"u8);
        reply.Integer(first);
        reply.Bulk("find_keys"u8);
        reply.Map(2);
        reply.Bulk("type"u8);
        reply.Bulk("range"u8);
        reply.Bulk("spec"u8);
        reply.Map(3);
        reply.Bulk("lastkey"u8);
        reply.Integer(last);
        reply.Bulk("keystep"u8);
        reply.Integer(step);
        reply.Bulk("limit"u8);
        reply.Integer(0);
    }
}
