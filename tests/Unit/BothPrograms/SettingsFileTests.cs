using System.Collections;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Manual;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.BothPrograms;

/// <summary>Both programs read the same appsettings.json.</summary>
public sealed class SettingsFileTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-settings-");

    private string FilePath => Path.Combine(folder.FullName, SettingsFile.Name);

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public void A_node_takes_the_variables_of_its_own_sections_only()
    {
        string[] own = ["Node:Segments", "ClientProtocol:PubSub:HardBytes"];
        var variables = own.Append("Kestrel:Endpoints:Http:Url").ToDictionary(key => key, string? (_) => "1");

        Assert.Equal(own, NodeSettings.OwnKeys(new ConfigurationBuilder().AddInMemoryCollection(variables).Build()).Select(e => e.Key));
        Assert.Empty(UnknownSettings.Warnings([], new Hashtable { ["SHARDCONSOLE_ClientProtocol__PubSub__HardBytes"] = "1" }));
    }

    [Theory]
    [InlineData("{\n \"A\": 1\n \"B\": 2\n}", "line 3, column 2: invalid JSON")]
    [InlineData("{\n \"Password\": secret\n}", "line 2, column 14: invalid JSON")]
    [InlineData("{ \"A\": 1 }\n}", "line 2, column 1: invalid JSON")]
    [InlineData("{ \"A\": {\n", "line 2, column 1: invalid JSON")]
    [InlineData("", "line 1, column 1: invalid JSON")]
    [InlineData("[]", "line 1: the settings must be a JSON object")]
    [InlineData("{ \"A\": {\n \"B\": 1,\n \"b\": 2 } }", "line 3: A:b is already set on line 2")]
    [InlineData("{ \"A:B\": 1,\r\n \"A\": { \"B\": 2 } }", "line 2: A:B is already set on line 1")]
    public void A_malformed_file_is_one_line_with_its_place(string text, string message)
    {
        var error = Assert.Throws<StartupException>(() => Check(text));

        Assert.StartsWith($"{FilePath}, {message}", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public void Everything_that_the_framework_accepts_is_accepted(string encoding)
    {
        const string Text = "// note\r\n{ \"A\": { \"B\": [1, 2,], },\r\n /* again */ \"A\": { \"C\": null } }";
        File.WriteAllText(FilePath, Text, Encoding.GetEncoding(encoding));

        Assert.Equal(["A:B:0", "A:B:1", "A:C"], SettingsFile.Check(folder.FullName).Select(entry => entry.Key));
        Assert.Equal("2", new ConfigurationBuilder().AddJsonFile(FilePath).Build()["A:B:1"]);
    }

    [Theory]
    [InlineData("ControlPlane:Prot", "ControlPlane:Port", null)]
    [InlineData("Scorng:Quantile", "Scoring:Quantile", null)]
    [InlineData("Planning:Quantile", "Scoring:Quantile", null)]
    [InlineData("Logging:LogLevl:Default", "Logging:LogLevel:Default", "Logging:LogLevel:Default")]
    [InlineData("Node:Pasword", null, "Node:Password")]
    [InlineData("Nodes:ClientPort", "Node:ClientPort", "Node:ClientPort")]
    [InlineData("controlplane:port", null, null)]
    [InlineData("Redis:Password", null, null)]
    [InlineData("ControlPlane:Data", null, null)]
    [InlineData("Node:Seeds:0", null, null)]
    public void A_misspelt_key_is_reported_with_the_nearest_known_one(string key, string? byControlPlane, string? byNode)
    {
        var file = Check($"{{\n \"{key}\": \"secret\" }}");
        string[] Expected(string? meant) =>
            meant is null ? [] : [$"{FilePath}, line 2: {key} is unknown and is ignored. Did you mean {meant}?"];

        Assert.Equal(Expected(byControlPlane), UnknownSettings.Warnings(file, new Hashtable()));
        Assert.Equal(Expected(byNode), NodeSettings.Warnings(file, new Hashtable()));
    }

    [Fact]
    public void Misspelt_variables_are_reported_and_those_of_other_programs_are_not()
    {
        string[] names =
        [
            "PASWORD", "ControlPlane__Prot", "Fleet_Kind", "Fleet__Kind", "CLIENT_PORT", "URL", "KEY", "CA", "FAILPOINT",
            "PORT", "SERVICE_HOST",
        ];
        var environment = names.ToDictionary(name => $"SHARDCONSOLE_{name}", _ => "secret");
        static IEnumerable<string> Suggestions(IEnumerable<string> warnings) => warnings.Select(warning => warning.Split(' ')[^1]);

        Assert.Equal(
            ["SHARDCONSOLE_ControlPlane__Port?", "SHARDCONSOLE_Fleet__Kind?"], Suggestions(UnknownSettings.Warnings([], environment)));
        Assert.Equal(["SHARDCONSOLE_PASSWORD?"], Suggestions(NodeSettings.Warnings([], environment)));
    }

    [Fact]
    public void The_shipped_file_causes_no_warning()
    {
        var shipped = SettingsFile.Check(Repository.Root);

        Assert.NotEmpty(shipped);
        Assert.Empty(UnknownSettings.Warnings(shipped, new Hashtable()).Concat(NodeSettings.Warnings(shipped, new Hashtable())));
    }

    [Fact]
    public void No_documented_key_causes_a_warning() =>
        Assert.Empty(UnknownSettings.Warnings(ConfigurationKey.All.Select(key => new SettingKey(key.Key, "")), new Hashtable()));

    [Fact]
    public void An_unknown_log_level_stops_the_start()
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new("Logging:LogLevel:Default", "Verbose")]).Build();

        var error = Assert.Throws<StartupException>(
            () => new ServiceCollection().AddLogging(log => log.UseConsoleLog("text", configuration)));

        Assert.StartsWith("Logging:LogLevel:Default \"Verbose\" is not a log level", error.Message, StringComparison.Ordinal);
    }

    private IReadOnlyList<SettingKey> Check(string text)
    {
        File.WriteAllText(FilePath, text);
        return SettingsFile.Check(folder.FullName);
    }
}
