using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>Writes rows of the command table as COMMAND INFO and COMMAND DOCS have them.</summary>
internal static class CommandDescription
{
    public static void WriteInfo(CommandSpec spec, RespWriter reply)
    {
        reply.Array(10);
        reply.Bulk(spec.Name);
        reply.Integer(spec.Arity);
        WriteSet(CommandTraits.Flags(spec), reply);
        reply.Integer(spec.FirstKey);
        reply.Integer(spec.LastKey);
        reply.Integer(spec.KeyStep);
        WriteSet(CommandTraits.Categories(spec).Select(category => "@" + category), reply);
        var tips = CommandTraits.Tips(spec);
        reply.Set(tips.Length);
        foreach (var tip in tips)
        {
            reply.Bulk(tip);
        }

        var keys = KeySpec.Of(spec);
        reply.Set(keys.Count);
        foreach (var group in keys)
        {
            group.Write(reply);
        }

        // Redis sends no subcommands as a set, and some as an array.
        if (spec.Subcommands.Count == 0)
        {
            reply.Set(0);
            return;
        }

        reply.Array(spec.Subcommands.Count);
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

    public static void WriteSet(IEnumerable<string> words, RespWriter reply)
    {
        var all = words.ToList();
        reply.Set(all.Count);
        foreach (var word in all)
        {
            reply.Simple(word);
        }
    }
}
