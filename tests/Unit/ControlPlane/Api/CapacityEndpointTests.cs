using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Cli.Operator;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>The capacity answer over REST, on the command line and as a webhook.</summary>
public sealed class CapacityEndpointTests(ApiServer server) : IClassFixture<ApiServer>
{
    private const string Summary = "The cluster has 3 primaries and needs 5 at 12:00, limited by CPU. The quietest hour needs 3.";

    [Fact]
    public async Task Each_hour_has_its_time_its_primaries_and_its_limit()
    {
        var report = (await server.SendAsync("GET", "/api/v1/capacity")).Body;

        var noon = report.GetProperty("needed")[12];
        Assert.Equal(
            (FakeCapacity.Midnight.AddHours(12), 5, "Cpu"),
            (noon.GetProperty("at").GetDateTimeOffset(), noon.GetProperty("primaries").GetInt32(),
                noon.GetProperty("limitedBy").GetString()));
        Assert.Equal(Summary, report.GetProperty("summary").GetString());
    }

    [Theory]
    [InlineData("factor=0", "0 is outside 0.01..100")]
    [InlineData("factor=NaN", "NaN is outside")]
    [InlineData("day=2026-03-06", "It needs a factor")]
    [InlineData("factor=2&day=friday", "is not a date")]
    [InlineData("factor=2&day=2026-05-01", "outside 2026-03-04..2026-03-11")]
    public async Task A_bad_what_if_is_refused(string query, string reason)
    {
        var answer = await server.SendAsync("GET", $"/api/v1/capacity?{query}");

        Assert.Equal(400, (int)answer.Status);
        Assert.Contains(reason, answer.Body.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_viewer_asks_what_if_on_the_command_line()
    {
        var result = await new CommandRun(server) { Key = server.KeyOf(Roles.Viewer) }.RunAsync(
            "capacity", "--factor", "2", "--day", "2026-03-06");

        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        Assert.Contains(Summary, result.Output, StringComparison.Ordinal);
        Assert.Contains("302 server-hours (151", result.Output, StringComparison.Ordinal);
        Assert.Equal(
            ["2026-03-06\t10"], result.Lines.Where(line => line.Contains("\t10\t", StringComparison.Ordinal)).Select(line => line[..13]));
    }
}
