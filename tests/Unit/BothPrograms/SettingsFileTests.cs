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
        Assert.Empty(UnknownSettings.Problems([], new Hashtable { ["SHARDCONSOLE_ClientProtocol__PubSub__HardBytes"] = "1" }));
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
    [InlineData("Approval:KeptNothingToDo", "", null)]
    [InlineData("Node:Pasword", null, "Node:Password")]
    [InlineData("Nodes:ClientPort", "Node:ClientPort", "Node:ClientPort")]
    [InlineData("ClientProtocol:Limits:MaxBulk", null, "ClientProtocol:Limits:MaxBulkBytes")]
    [InlineData("ClientProtocol:PubSub:HardBytes", null, null)]
    [InlineData("controlplane:port", null, null)]
    [InlineData("Redis:Password", null, null)]
    [InlineData("ControlPlane:Data", null, null)]
    [InlineData("Node:Seeds:0", null, null)]
    public void A_misspelt_key_is_refused_with_the_nearest_known_one(string key, string? byControlPlane, string? byNode)
    {
        var file = Check($"{{\n \"{key}\": \"secret\" }}");
        string[] Expected(string? meant) =>
            meant is null ? []
            : [$"{FilePath}, line 2: {key} is not a setting. {(meant == "" ? "" : $"Did you mean {meant}? ")}Correct it or remove it."];

        Assert.Equal(Expected(byControlPlane), UnknownSettings.Problems(file, new Hashtable()));
        Assert.Equal(Expected(byNode), NodeSettings.Problems(file, new Hashtable()));
    }

    [Theory]
    [InlineData("PASWORD", "PASSWORD", "PASSWORD")]
    [InlineData("Node__Pasword", null, "Node__Password")]
    [InlineData("ControlPlane__Prot", "ControlPlane__Port", null)]
    [InlineData("Fleet__Kind", null, null)]
    public void A_misspelt_variable_is_refused_with_the_nearest_known_one(string name, string? byControlPlane, string? byNode)
    {
        var environment = new Hashtable { [$"SHARDCONSOLE_{name}"] = "secret" };
        string[] Expected(string? meant) => meant is null
            ? []
            : [$"The variable SHARDCONSOLE_{name} is not a setting. Did you mean SHARDCONSOLE_{meant}? Correct it or unset it."];

        Assert.Equal(Expected(byControlPlane), UnknownSettings.Problems([], environment));
        Assert.Equal(Expected(byNode), NodeSettings.Problems([], environment));
    }

    [Theory]
    [InlineData("PORT=5081")]
    [InlineData("Fleet_Kind=redis")]
    [InlineData("REDIS_PASSWORD=secret")]
    [InlineData("REQUIREPASS=secret")]
    public void A_variable_that_only_resembles_a_setting_is_refused_by_both(string variable) => Assert.Equal(2, ProblemsOf(variable).Count);

    [Fact]
    public void A_short_variable_in_another_case_is_refused_where_it_would_be_ignored() =>
        Assert.Equal(OperatingSystem.IsWindows() ? 0 : 2, ProblemsOf("Password=secret").Count);

    [Fact]
    public void The_variables_of_Kubernetes_and_of_our_tools_stop_no_start()
    {
        string[] tools = ["URL=u", "KEY=k", "CA=c", "ZONES=a,b", "FAILPOINT=f", "TEST_SEED=1", "SOAK_CASES=1"];
        string[] services = ["", "CONTROL_PLANE_", "ADMIN_", "A__B_"];
        string[] links =
        [
            "PORT=tcp://10.0.0.1:5080", "SERVICE_HOST=10.0.0.1", "SERVICE_PORT=5080", "SERVICE_PORT_GOSSIP_UDP=7201",
            "PORT_5080_TCP=tcp://10.0.0.1:5080", "PORT_5080_TCP_ADDR=10.0.0.1", "PORT_5080_TCP_PORT=5080", "PORT_7201_UDP_PROTO=udp",
        ];

        Assert.Empty(ProblemsOf([.. tools, .. services.SelectMany(service => links.Select(link => service + link))]));
    }

    [Fact]
    public void A_Service_that_is_named_like_a_port_of_the_node_does_not_set_it()
    {
        var start = NodeOptionsReader.Read([], name => name == "SHARDCONSOLE_ADMIN_PORT" ? "tcp://10.0.0.1:80" : null, null);

        Assert.Equal((0, 7301), (start.Problems.Count, start.Options.AdminPort));
    }

    [Fact]
    public void Both_programs_know_the_variables_of_the_node() =>
        Assert.Equal(NodeFlag.All.Select(flag => flag.Variable), OwnVariables.OfNode.Select(name => OwnVariables.Prefix + name));

    [Fact]
    public void The_shipped_file_is_accepted()
    {
        var shipped = SettingsFile.Check(Repository.Root);

        Assert.NotEmpty(shipped);
        Assert.Empty(UnknownSettings.Problems(shipped, new Hashtable()).Concat(NodeSettings.Problems(shipped, new Hashtable())));
    }

    [Fact]
    public void Every_documented_key_is_accepted() =>
        Assert.Empty(UnknownSettings.Problems(ConfigurationKey.All.Select(key => new SettingKey(key.Key, "")), new Hashtable()));

    [Fact]
    public void An_unknown_log_level_stops_the_start()
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new("Logging:LogLevel:Default", "Verbose")]).Build();

        var error = Assert.Throws<StartupException>(
            () => new ServiceCollection().AddLogging(log => log.UseConsoleLog("text", configuration)));

        Assert.StartsWith("Logging:LogLevel:Default \"Verbose\" is not a log level", error.Message, StringComparison.Ordinal);
    }

    private static List<string> ProblemsOf(params string[] variables)
    {
        var environment = variables.Select(line => line.Split('=')).ToDictionary(pair => OwnVariables.Prefix + pair[0], pair => pair[1]);
        return [.. UnknownSettings.Problems([], environment), .. NodeSettings.Problems([], environment)];
    }

    private IReadOnlyList<SettingKey> Check(string text)
    {
        File.WriteAllText(FilePath, text);
        return SettingsFile.Check(folder.FullName);
    }
}
