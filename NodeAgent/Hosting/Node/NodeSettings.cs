using System.Collections;
using System.Reflection;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>Loads a node's appsettings.json, and finds the keys and variables that nothing would read.</summary>
internal static class NodeSettings
{
    private static readonly string[] Sections = [NodeOptions.Section, ClientProtocolOptions.Section];

    /// <summary>Null, after one line on <paramref name="error"/>, if the file is malformed.</summary>
    public static (WebApplicationBuilder Builder, IReadOnlyList<string> Problems)? TryLoad(TextWriter error)
    {
        try
        {
            var problems = Problems(SettingsFile.Check(AppContext.BaseDirectory), Environment.GetEnvironmentVariables());
            var options = new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory, Args = SettingsFile.NoWatcher };
            var builder = WebApplication.CreateSlimBuilder(options);
            var variables = new ConfigurationBuilder().AddEnvironmentVariables(OwnVariables.Prefix).Build();
            builder.Configuration.AddInMemoryCollection(OwnKeys(variables));
            return (builder, problems);
        }
        catch (Exception e) when (e is StartupException or InvalidDataException)
        {
            error.WriteLine(e.Message);
            return null;
        }
    }

    /// <summary>Only the node's own sections, since a local node inherits the variables that are meant for its control plane.</summary>
    public static IEnumerable<KeyValuePair<string, string?>> OwnKeys(IConfiguration variables) =>
        Sections.SelectMany(section => variables.GetSection(section).AsEnumerable()).Where(entry => entry.Value is not null);

    /// <summary>The control plane shares the file and the environment, so in other sections a node refuses only near misses.</summary>
    public static IReadOnlyList<string> Problems(IEnumerable<SettingKey> file, IDictionary environment)
    {
        var known = new KnownKeys(
        [
            .. NodeFlag.All.Select(flag => $"{NodeOptions.Section}:{flag.Setting}"),
            .. NodeFlag.All.Where(flag => flag.Many).Select(flag => $"{NodeOptions.Section}:{flag.Setting}:"),
            .. ClientKeys("", typeof(ClientProtocolOptions).GetProperties()),
            .. ClientKeys($"{nameof(ClientProtocolOptions.Limits)}:", typeof(RespLimits).GetProperties()),
            .. ClientKeys($"{nameof(ClientProtocolOptions.PubSub)}:", typeof(PubSubLimits).GetProperties()),
            .. KnownKeys.Framework,
        ]);
        return
        [
            .. file.Where(entry => IsUnknown(entry.Key, known)).Select(known.Refusal),
            .. OwnVariables.Keys(environment).Where(key => IsUnknown(key, known)).Select(key => OwnVariables.Refusal(key, known)),
        ];
    }

    private static bool IsUnknown(string key, KnownKeys known)
    {
        if (key.Split(':') is [var section, _, ..] && !Sections.Contains(section, StringComparer.OrdinalIgnoreCase))
        {
            return known.IsNearMiss(key);
        }

        return !known.Contains(key);
    }

    private static IEnumerable<string> ClientKeys(string path, PropertyInfo[] properties) =>
        properties.Where(property => property.CanWrite).Select(property => $"{ClientProtocolOptions.Section}:{path}{property.Name}");
}
