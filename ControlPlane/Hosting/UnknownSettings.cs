using System.Collections;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Finds the keys of appsettings.json, and the variables, that nothing would read.</summary>
internal static class UnknownSettings
{
    /// <summary>Nodes read the same file, and check their own sections.</summary>
    private static readonly string[] NodeSections = ["Node:", "ClientProtocol:"];

    /// <summary>Checks the file and the environment of this process.</summary>
    /// <exception cref="StartupException">The file is malformed, or a setting is unknown.</exception>
    public static void Check()
    {
        var problems = Problems(SettingsFile.Check(AppContext.BaseDirectory), Environment.GetEnvironmentVariables());
        if (problems.Count > 0)
        {
            throw new StartupException(string.Join('\n', problems));
        }
    }

    public static IReadOnlyList<string> Problems(IEnumerable<SettingKey> file, IDictionary environment)
    {
        var known = new KnownKeys([.. OptionKeys(), .. NodeSections, .. KnownKeys.Framework]);
        return
        [
            .. file.Where(entry => !known.Contains(entry.Key)).Select(known.Refusal),
            .. OwnVariables.Keys(environment).Where(key => !known.Contains(key)).Select(key => OwnVariables.Refusal(key, known)),
        ];
    }

    // Each property of HostSettings has the name of its section.
    private static IEnumerable<string> OptionKeys() =>
        from section in typeof(HostSettings).GetProperties()
        where section.PropertyType.IsClass
        from option in section.PropertyType.GetProperties()
        where option.SetMethod is { IsPublic: true }
        select $"{section.Name}:{option.Name}";
}
