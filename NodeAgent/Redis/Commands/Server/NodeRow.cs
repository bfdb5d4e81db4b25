using System.Text;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>Builds the row of a command that the node answers at once.</summary>
internal static class NodeRow
{
    public const CommandFlags Anytime = CommandFlags.Loading | CommandFlags.Stale;
    public const CommandFlags ForOperators = Anytime | CommandFlags.Admin | CommandFlags.NoScript;

    public static CommandSpec Of(
        string name,
        int arity,
        CommandFlags flags,
        string since,
        string summary,
        Action<ClientContext, CommandArgs, RespWriter> answer,
        string group = "server") => new()
        {
            Name = name, Arity = arity, Flags = flags, Since = since, Summary = summary, Group = group,
            Node = (client, args, reply) =>
            {
                answer(client, args, reply);
                return NodeVerdict.Replied;
            },
        };

    /// <summary>An argument for an error message or a lookup by name: at most 128 bytes, one character each.</summary>
    public static string Word(ReadOnlySpan<byte> argument) => Encoding.Latin1.GetString(argument[..Math.Min(argument.Length, 128)]);

    /// <summary>Redis's error for a subcommand with more arguments than it takes.</summary>
    public static string TooManyArguments(CommandArgs args) =>
        $"ERR unknown subcommand or wrong number of arguments for '{Word(args[1])}'. Try {Word(args[0]).ToUpperInvariant()} HELP.";

    public static void WriteStrings(IReadOnlyCollection<string> strings, RespWriter reply)
    {
        reply.Array(strings.Count);
        foreach (var text in strings)
        {
            reply.Bulk(text);
        }
    }
}
