using System.Text.RegularExpressions;
using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.Manual;

/// <summary>The generated references match the code. UPDATE_GOLDEN=1 rewrites them.</summary>
public sealed class ReferenceTests
{
    [Fact]
    public void The_configuration_reference_is_current() => AssertCurrent("configuration.md", ConfigurationPage.Generate());

    [Fact]
    public void The_command_line_reference_is_current() => AssertCurrent("cli.md", CliPage.Generate());

    [Fact]
    public void The_Redis_command_reference_is_current() => AssertCurrent("commands.md", CommandsPage.Generate());

    [Fact]
    public void The_reference_of_checks_is_current() => AssertCurrent("checks.md", ChecksPage.Generate());

    [Fact]
    public void The_reference_of_plan_checks_is_current() => AssertCurrent("plan-checks.md", PlanChecksPage.Generate());

    [Fact]
    public void The_reference_of_resize_checks_is_current() => AssertCurrent("resize-checks.md", ResizeChecksPage.Generate());

    [Fact]
    public void Every_configuration_key_has_a_summary()
    {
        Assert.Contains(ConfigurationKey.All, key => key is { Key: "Scoring:Quantile", Default: "0.9", Flag.Name: "--quantile" });
        Assert.Empty(ConfigurationKey.All.Where(key => key.Description.Length == 0).Select(key => key.Key));
    }

    [Fact]
    public void The_help_of_a_control_plane_flag_shows_the_default_of_its_key()
    {
        var wrong = ConfigurationKey.All
            .Where(key => key is { Flag: not null, Default: not ("" or "false") })
            .Where(key => !Regex.IsMatch($"{key.Flag?.Description}", $@"Default: {Regex.Escape(key.Default)}[ ,;]"));

        Assert.Empty(wrong.Select(key => $"{key.Flag?.Name} should say \"Default: {key.Default}\""));
    }

    [Theory]
    [InlineData("--client-port", "Default: 7001 (SHARDCONSOLE_CLIENT_PORT)")]
    [InlineData("--data", "Default: data/node (SHARDCONSOLE_DATA)")]
    public void The_help_of_a_node_flag_shows_its_default(string flag, string ending) =>
        Assert.EndsWith(ending, NodeFlag.All.Single(candidate => candidate.Flag == flag).Help, StringComparison.Ordinal);

    private static void AssertCurrent(string name, string generated)
    {
        var path = Path.Combine(Repository.Root, "docs", "reference", name);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.WriteAllText(path, generated);
        }

        Assert.True(
            File.ReadAllText(path).ReplaceLineEndings() == generated.ReplaceLineEndings(),
            $"docs/reference/{name} is outdated. Run: UPDATE_GOLDEN=1 dotnet test --project tests/Unit --filter Manual");
    }
}
