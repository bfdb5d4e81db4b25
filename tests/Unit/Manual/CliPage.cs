using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.Hosting.Node;
using static ShardConsole.Unit.Manual.Markdown;

namespace ShardConsole.Unit.Manual;

/// <summary>Generates docs/reference/cli.md.</summary>
internal static class CliPage
{
    private const string Introduction = """
        `--help` prints the same for each command, and `--version` prints the version.
        In a checkout, replace `shardconsole` with `dotnet run --project ControlPlane --`.
        A name in parentheses is the flag's [configuration key or environment variable](configuration.md).
        """;

    private static readonly string[] Header = ["option", "description"];

    public static string Generate()
    {
        var page = new Markdown("Command line").Add(Introduction);
        Add(page, CommandLine.Create(TextWriter.Null), "shardconsole", []);
        return page.ToString();
    }

    /// <param name="described">The first command that had each inherited option. Later ones refer to it.</param>
    private static void Add(Markdown page, Command command, string path, Dictionary<(string, string?), string> described)
    {
        page.Add($"## {path}\n{Plain(command.Description)}");
        if (path == $"shardconsole {NodeCommand.Name}")
        {
            page.Add($"```\n{InspectionCommands.Help}\n```")
                .Table(Header, NodeFlag.All.Select(flag => new[] { Code(flag.Flag), Plain(flag.Help) }));
            return;
        }

        var options = command.Options.Where(option => option is not (HelpOption or VersionOption) && !option.Hidden).ToList();
        var repeated = options.FindAll(option => option.Recursive && !described.TryAdd((option.Name, option.Description), path));
        page.Table(Header, command.Arguments.Select(Row).Concat(options.Except(repeated).Select(Row)));
        foreach (var group in repeated.GroupBy(option => described[(option.Name, option.Description)]))
        {
            var names = string.Join(", ", group.Select(option => Code(option.Name)));
            page.Add($"Also takes {names}, as [{group.Key}](#{group.Key.Replace(' ', '-')}) does.");
        }

        foreach (var subcommand in command.Subcommands.Where(subcommand => !subcommand.Hidden))
        {
            Add(page, subcommand, $"{path} {subcommand.Name}", described);
        }
    }

    private static string[] Row(Argument argument) =>
    [
        Code(argument.Name.ToUpperInvariant()),
        Describe(argument, argument.HasDefaultValue ? argument.GetDefaultValue() : null),
    ];

    private static string[] Row(Option option) =>
    [
        string.Join(", ", option.Aliases.Prepend(option.Name).Select(Code)) + (option.Required ? " (required)" : ""),
        Describe(option, option.HasDefaultValue ? option.GetDefaultValue() : null),
    ];

    private static string Describe(Symbol symbol, object? defaultValue) =>
        defaultValue is IConvertible value and not (false or "")
            ? $"{Plain(symbol.Description)}. Default: {value.ToString(CultureInfo.InvariantCulture)}"
            : Plain(symbol.Description);
}
