using System.CommandLine;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.Manual;

/// <summary>A configuration key of the control plane, read from its options class.</summary>
/// <param name="Description">The property's XML summary.</param>
/// <param name="Flag">The flag that sets the key, if there is one.</param>
internal sealed partial record ConfigurationKey(
    string Section, string SectionDescription, string Name, string Default, string Range, string Description, Option? Flag)
{
    public static IReadOnlyList<ConfigurationKey> All { get; } = Read();

    public string Key => $"{Section}:{Name}";

    private static List<ConfigurationKey> Read()
    {
        var assembly = typeof(HostSettings).Assembly;
        var summaries = OwnAssemblies.All
            .SelectMany(own => XDocument.Load(Path.ChangeExtension(own.Location, ".xml")).Descendants("member"))
            .ToLookup(member => (string?)member.Attribute("name"), member => Text(member.Element("summary")));
        var flags = CommandLine.Create(TextWriter.Null).Options;
        return
        [
            .. from section in Sections(assembly)
               let defaults = Activator.CreateInstance(section.Type)
               from property in section.Type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
               where property.SetMethod is { IsPublic: true }
               select new ConfigurationKey(
                   section.Name,
                   summaries[$"T:{section.Type.FullName}"].FirstOrDefault(""),
                   property.Name,
                   Format(property.GetValue(defaults)),
                   property.GetCustomAttribute<RangeAttribute>() is { } range ? OptionRanges.Describe(range) : "",
                   summaries[$"P:{section.Type.FullName}.{property.Name}"].FirstOrDefault(""),
                   flags.FirstOrDefault(flag => $"{flag.Description}".Contains($"({section.Name}:{property.Name})"))),
        ];
    }

    // An options class names its section in a constant. Those in Core do not: their section is their property of HostSettings.
    private static IEnumerable<(string Name, Type Type)> Sections(Assembly assembly)
    {
        var named = assembly.GetTypes().Select(type => (Name: SectionConstant(type), Type: type));
        var held = typeof(HostSettings).GetProperties().Select(property => (property.Name, Type: property.PropertyType));
        return named.Concat(held)
            .Where(section => section.Name.Length > 0 && section.Type.Name.EndsWith("Options", StringComparison.Ordinal))
            .DistinctBy(section => section.Type)
            .OrderBy(section => section.Name, StringComparer.Ordinal);
    }

    private static string SectionConstant(Type type) =>
        type.GetField("Section") is { IsLiteral: true } field ? $"{field.GetRawConstantValue()}" : "";

    private static string Format(object? value) =>
        value is bool flag ? (flag ? "true" : "false") : (value as IConvertible)?.ToString(CultureInfo.InvariantCulture) ?? "";

    private static string Text(XElement? summary)
    {
        var parts = (summary?.Nodes() ?? []).Select(node => node switch
        {
            XElement element when element.Attribute("cref") is { } cref => Markdown.Code(cref.Value.Split('.')[^1]),
            XElement element => Markdown.Code(element.Value),
            XText text => Markdown.Plain(text.Value),
            _ => "",
        });
        return Whitespace().Replace(string.Concat(parts), " ").Trim();
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Whitespace();
}
