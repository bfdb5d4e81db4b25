using System.Collections;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Finds the keys of appsettings.json, and the variables, that the control plane would ignore.</summary>
internal static class UnknownSettings
{
    /// <summary>Nodes read the same file, and check their own sections.</summary>
    private static readonly string[] NodeSections = ["Node:", "ClientProtocol:"];

    public static IReadOnlyList<string> Warnings(IEnumerable<SettingKey> file, IDictionary environment)
    {
        var known = new KnownKeys([.. OptionKeys(), .. NodeSections, .. KnownKeys.Framework]);

        // Variables without a section belong to the nodes or to the command line.
        var variables = environment.Keys.Cast<string>()
            .Where(name => name.StartsWith(HostSettings.EnvironmentPrefix, StringComparison.OrdinalIgnoreCase))
            .Select(name => name[HostSettings.EnvironmentPrefix.Length..].Replace("__", ":", StringComparison.Ordinal))
            .Where(key => key.Contains(':', StringComparison.Ordinal) ? !known.Contains(key) : LacksAnUnderscore(key))
            .Order(StringComparer.Ordinal);
        return
        [
            .. file.Where(entry => !known.Contains(entry.Key)).Select(entry => known.Warning(entry)),
            .. variables.Select(key => known.Warning(new SettingKey(key, "Environment"), Variable)),
        ];

        bool LacksAnUnderscore(string key) => OptionKeys().Contains(key.Replace('_', ':'), StringComparer.OrdinalIgnoreCase);
    }

    private static string Variable(string key) => HostSettings.EnvironmentPrefix + key.Replace(":", "__", StringComparison.Ordinal);

    // Each property of HostSettings has the name of its section.
    private static IEnumerable<string> OptionKeys() =>
        from section in typeof(HostSettings).GetProperties()
        where section.PropertyType.IsClass
        from option in section.PropertyType.GetProperties()
        where option.SetMethod is { IsPublic: true }
        select $"{section.Name}:{option.Name}";
}
