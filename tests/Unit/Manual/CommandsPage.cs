using ShardConsole.NodeAgent.Redis.Commands;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/commands.md.</summary>
internal static class CommandsPage
{
    private const string Introduction = """
        ShardConsole's own nodes implement these commands with Redis's syntax. Any other command gets `ERR unknown command`.
        The keys of one command have to be in the same slot.
        [Client guarantees](client-guarantees.md#differences-from-redis) lists the differences from Redis.
        """;

    public static string Generate()
    {
        var page = new Markdown("Redis commands").Add(Introduction);
        foreach (var group in CommandTable.Default.All.GroupBy(spec => spec.Group).OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            page.Add($"## {char.ToUpperInvariant(group.Key[0])}{group.Key[1..]}").Table(["kind", "commands"], Rows(group));
        }

        return page.ToString();
    }

    private static IEnumerable<string[]> Rows(IEnumerable<CommandSpec> commands)
    {
        var plain = commands.Where(spec => spec.Subcommands.Count == 0).GroupBy(Kind).OrderBy(kind => kind.Key == "other")
            .Select(kind => new[] { kind.Key, Names(kind) });
        var containers = commands.Where(spec => spec.Subcommands.Count > 0)
            .Select(spec => new[] { $"{Code(spec.Name.ToUpperInvariant())} subcommands", Names(spec.Subcommands) });
        return plain.Concat(containers);
    }

    private static string Kind(CommandSpec spec) =>
        spec.Has(CommandFlags.Write) ? "write" : spec.Has(CommandFlags.ReadOnly) ? "read" : "other";

    private static string Names(IEnumerable<CommandSpec> commands) =>
        string.Join(", ", commands.Select(spec => spec.Name.Split('|')[^1].ToUpperInvariant()).Order(StringComparer.Ordinal).Select(Code));
}
