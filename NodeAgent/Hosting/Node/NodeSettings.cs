using System.Collections;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Loads a node's appsettings.json, and finds the keys and variables that were meant for the node but are misspelt.</summary>
internal static class NodeSettings
{
    private const string Prefix = "SHARDCONSOLE_";

    /// <summary>Null, after one line on <paramref name="error"/>, if the file is malformed.</summary>
    public static (WebApplicationBuilder Builder, IReadOnlyList<string> Warnings)? TryLoad(TextWriter error)
    {
        try
        {
            var warnings = Warnings(SettingsFile.Check(AppContext.BaseDirectory), Environment.GetEnvironmentVariables());
            var options = new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory, Args = SettingsFile.NoWatcher };
            var builder = WebApplication.CreateSlimBuilder(options);
            builder.Configuration.AddInMemoryCollection(OwnKeys(new ConfigurationBuilder().AddEnvironmentVariables(Prefix).Build()));
            return (builder, warnings);
        }
        catch (Exception e) when (e is StartupException or InvalidDataException)
        {
            error.WriteLine(e.Message);
            return null;
        }
    }

    /// <summary>Only the node's own sections, since a local node inherits the variables that are meant for its control plane.</summary>
    public static IEnumerable<KeyValuePair<string, string?>> OwnKeys(IConfiguration variables) =>
        new[] { NodeOptions.Section, ClientProtocolOptions.Section }.SelectMany(section => variables.GetSection(section).AsEnumerable())
            .Where(entry => entry.Value is not null);

    /// <summary>The control plane shares the file and the environment, so outside its section a node reports only near misses.</summary>
    public static IReadOnlyList<string> Warnings(IEnumerable<SettingKey> file, IDictionary environment)
    {
        var keys = new KnownKeys(
        [
            .. NodeFlag.All.Select(flag => $"{NodeOptions.Section}:{flag.Setting}"),
            .. NodeFlag.All.Where(flag => flag.Many).Select(flag => $"{NodeOptions.Section}:{flag.Setting}:"),
            .. KnownKeys.Framework,
        ]);
        var variables = new KnownKeys([.. NodeFlag.All.Select(flag => flag.Variable)]);
        return
        [
            .. file.Where(entry => entry.Key.StartsWith($"{NodeOptions.Section}:", StringComparison.OrdinalIgnoreCase)
                ? !keys.Contains(entry.Key) : keys.IsNearMiss(entry.Key)).Select(entry => keys.Warning(entry)),
            .. environment.Keys.Cast<string>()
                .Where(name => name.StartsWith(Prefix, StringComparison.Ordinal) && variables.IsNearMiss(name))
                .Order(StringComparer.Ordinal).Select(name => variables.Warning(new SettingKey(name, "Environment"))),
        ];
    }
}
