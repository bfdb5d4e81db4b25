using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;

namespace ShardConsole.ControlPlane.Api.Configuration.Core;

/// <summary>Reads a configuration file, and fills in the variables that hold its secrets.</summary>
internal static partial class ConfigurationText
{
    // The program's own variables hold passwords and keys, which a webhook must not carry away.
    private const string Reserved = "SHARDCONSOLE_";

    /// <summary>The variables that the text names and that are set. The machine that has the file supplies them.</summary>
    public static Dictionary<string, string> Variables(string text, Func<string, string?> environment) => Variable().Matches(text)
        .Select(match => match.Groups[1].Value).Distinct().Where(name => !IsReserved(name) && environment(name) is not null)
        .ToDictionary(name => name, name => environment(name)!);

    /// <exception cref="InputException">The text is not a configuration file, or a variable is missing.</exception>
    public static YamlContent Read(string text, IReadOnlyDictionary<string, string> variables)
    {
        var file = YamlReader.Read(text, ConfigurationShape.Root);
        var secrets = ConfigurationShape.KeysOf("webhooks").Where(key => key.Value is YamlText { IsSecret: true });
        foreach (var (index, webhook) in (file.Root["webhooks"] as JsonArray ?? []).Index())
        {
            foreach (var (key, shape) in secrets.Where(secret => webhook![secret.Key] is not null))
            {
                webhook![key] = Expand($"{webhook[key]}", $"webhooks[{index}].{key}", ((YamlText)shape).MaxLength);
            }
        }

        return file;

        // The length is summed first, because a short text can repeat a long variable hundreds of times.
        string Expand(string value, string path, int maxLength)
        {
            var length = value.Length
                + Variable().Matches(value).Sum(match => (long)ValueOf(match.Groups[1].Value, path).Length - match.Length);
            return length <= maxLength
                ? Variable().Replace(value, match => ValueOf(match.Groups[1].Value, path))
                : throw file.Error(path, $"with its variables it has {length} characters, and the limit is {maxLength}; shorten them");
        }

        string ValueOf(string name, string path) =>
            IsReserved(name) ? throw file.Error(path, $"variables that start with {Reserved} are not read here; use another name")
            : variables.GetValueOrDefault(name)?.Trim() is { Length: > 0 } value ? value
            : throw file.Error(path, $"the variable {name} is not set; set it where the file is applied");
    }

    private static bool IsReserved(string name) => name.StartsWith(Reserved, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(@"\$\{([A-Za-z_][A-Za-z0-9_]{0,99})\}")]
    private static partial Regex Variable();
}
