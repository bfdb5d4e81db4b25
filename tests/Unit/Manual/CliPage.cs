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
        `--help` describes every flag of a command, and `--version` prints the version.
        In a checkout, replace `shardconsole` with `dotnet run --project ControlPlane --`.
        A flag that sets a configuration key is described with that key, in [Configuration](configuration.md).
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
                .Table(Header, [SectionRow("Node", NodeFlag.All.Select(flag => flag.Flag))]);
            return;
        }

        var options = command.Options.Where(option => option is not (HelpOption or VersionOption) && !option.Hidden).ToList();
        var repeated = options.FindAll(option => option.Recursive && !described.TryAdd((option.Name, option.Description), path));
        var sections = options.Except(repeated).ToLookup(SectionOf);
        var configured = sections.Where(section => section.Key.Length > 0)
            .Select(section => SectionRow(section.Key, section.Select(option => option.Name)));
        page.Table(Header, [.. command.Arguments.Select(Row), .. sections[""].Select(Row), .. configured]);
        foreach (var group in repeated.GroupBy(option => described[(option.Name, option.Description)]))
        {
            var names = string.Join(", ", group.Select(option => Code(option.Name)));
            page.Add($"Also takes [{names}](#{group.Key.Replace(' ', '-')}).");
        }

        foreach (var subcommand in command.Subcommands.Where(subcommand => !subcommand.Hidden))
        {
            Add(page, subcommand, $"{path} {subcommand.Name}", described);
        }
    }

    /// <summary>The section of the configuration reference that describes the option; empty if none does.</summary>
    private static string SectionOf(Option option) =>
        ConfigurationKey.All.FirstOrDefault(key => key.Flag?.Name == option.Name && key.Flag.Description == option.Description)?.Section
        ?? "";

    private static string[] SectionRow(string section, IEnumerable<string> flags) =>
        [string.Join(", ", flags.Select(Code)), $"See [{section}](configuration.md#{section.ToLowerInvariant()})"];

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
