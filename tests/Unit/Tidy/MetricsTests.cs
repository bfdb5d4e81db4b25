using System.Text.Json;
using System.Text.RegularExpressions;

namespace ShardConsole.Unit.Tidy;

/// <summary>Keeps the programs' metrics, their reference page, the alert rules and the Grafana dashboard in step.</summary>
public sealed partial class MetricsTests
{
    private static readonly string[] Programs = ["NodeAgent", "ControlPlane"];

    /// <summary>Read from the sources, because a running program omits the metrics of features that are off.</summary>
    private static readonly SortedSet<string> Exported =
        [.. Programs.SelectMany(Repository.SourceFiles).SelectMany(file => Captures(Literal(), File.ReadAllText(file)))];

    [Fact]
    public void The_reference_lists_exactly_the_exported_metrics()
    {
        var documented = Captures(TableRow(), Read("docs/reference/metrics.md")).ToList();

        Assert.Empty(Exported.Except(documented));
        Assert.Empty(documented.Except(Exported));
    }

    [Theory]
    [InlineData("deploy/monitoring/alerts.yaml")]
    [InlineData("deploy/monitoring/grafana-dashboard.json")]
    [InlineData("deploy/monitoring/valkey-alerts.yaml")]
    [InlineData("deploy/monitoring/valkey-dashboard.json")]
    [InlineData("docs/operations/monitoring.md")]
    [InlineData("docs/operations/troubleshooting.md")]
    public void Every_metric_that_is_used_exists(string file)
    {
        var used = Captures(Use(), Read(file)).ToList();

        Assert.NotEmpty(used);
        Assert.Empty(used.Except(Exported));
    }

    [Theory]
    [InlineData("alerts")]
    [InlineData("valkey-alerts")]
    public void Every_alert_has_a_test_and_links_to_a_section_that_names_it(string file)
    {
        var sections = Read("docs/operations/troubleshooting.md").Split("\n## ").Skip(1)
            .ToDictionary(section => section[..section.IndexOf('\n', StringComparison.Ordinal)].ToLowerInvariant().Replace(' ', '-'));
        var alerts = Read($"deploy/monitoring/{file}.yaml").Split("- alert: ").Skip(1).ToList();

        Assert.NotEmpty(alerts);
        Assert.All(alerts, alert =>
        {
            var (name, anchor) = (alert[..alert.IndexOf('\n', StringComparison.Ordinal)], Assert.Single(Captures(Runbook(), alert)));
            Assert.Contains($"`{name}`", Assert.Contains(anchor, sections), StringComparison.Ordinal);
            Assert.Contains($"alertname=\"{name}\"", Read($"deploy/monitoring/{file}.test.yaml"), StringComparison.Ordinal);
        });
    }

    [Theory]
    [InlineData("grafana")]
    [InlineData("valkey")]
    public void Every_panel_of_the_dashboard_has_a_query_and_its_own_id(string file)
    {
        using var dashboard = JsonDocument.Parse(Read($"deploy/monitoring/{file}-dashboard.json"));
        var panels = dashboard.RootElement.GetProperty("panels").EnumerateArray().ToList();

        Assert.Distinct(panels.Select(panel => panel.GetProperty("id").GetInt32()));
        Assert.All(
            panels.Where(panel => panel.GetProperty("type").GetString() != "row"),
            panel => Assert.NotEmpty(panel.GetProperty("targets").EnumerateArray()));
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));

    private static IEnumerable<string> Captures(Regex pattern, string text) => pattern.Matches(text).Select(match => match.Groups[1].Value);

    [GeneratedRegex("\"(shardconsole_[a-z0-9_]+)\"")]
    private static partial Regex Literal();

    [GeneratedRegex(@"^\| `(shardconsole_[a-z0-9_]+)`", RegexOptions.Multiline)]
    private static partial Regex TableRow();

    [GeneratedRegex(@"\b(shardconsole_[a-z0-9_]+?)(_bucket|_sum|_count)?\b")]
    private static partial Regex Use();

    [GeneratedRegex(@"runbook: docs/operations/troubleshooting\.md#([a-z-]+)")]
    private static partial Regex Runbook();
}
