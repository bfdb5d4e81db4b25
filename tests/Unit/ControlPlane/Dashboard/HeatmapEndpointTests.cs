using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

/// <summary>The heatmap refuses as the rest of the API does.</summary>
public sealed class HeatmapEndpointTests : IDisposable
{
    private readonly PlanWorld world = new();
    private readonly FakeImports imports = new();

    public void Dispose() => world.Dispose();

    [Theory]
    [InlineData("mode=error", "mode")]
    [InlineData("height=0", "height")]
    [InlineData("after=x", "after")]
    public async Task A_wrong_parameter_is_a_problem_with_its_code_and_type(string query, string field)
    {
        var (status, problem) = await AskAsync(query);

        Assert.Equal(400, status);
        Assert.Equal(("invalid", "urn:shardconsole:problem:invalid"), (problem.GetProperty("code").GetString(), problem.GetProperty("type").GetString()));
        Assert.True(problem.GetProperty("errors").TryGetProperty(field, out _));
    }

    [Theory]
    [InlineData("node=s-03", "s-03")]
    [InlineData("shard=99", "s-99")]
    public async Task A_part_that_the_cluster_does_not_have_is_no_empty_map(string query, string expected)
    {
        var (status, problem) = await AskAsync(query);

        Assert.Equal((404, "not-found"), (status, problem.GetProperty("code").GetString()));
        Assert.Contains(expected, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("done", 2, true)]
    [InlineData("done", 900, false)]
    [InlineData("taken back", 2, false)]
    public async Task A_view_that_overlaps_an_import_is_marked_as_estimated(string state, int endedHoursAgo, bool isMarked)
    {
        var end = new FakeCluster(world.Fleet).Summary().Now.AddHours(-endedHoursAgo);
        imports.Ended.Add(new ImportRow(1, "Prometheus", state, 0, 0, 0, 0, [], end.AddDays(-3), end, null, end) { IsEstimated = true });

        var (_, frame) = await AskAsync("");

        Assert.Equal(isMarked ? end.ToUnixTimeMilliseconds() : 0, frame.GetProperty("marks").TryGetProperty("estimatedUntil", out var until) ? until.GetInt64() : 0);
    }

    private async Task<(int Status, JsonElement Problem)> AskAsync(string query)
    {
        var cluster = new FakeCluster(world.Fleet);
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AddAuthentication();
        builder.Services.AddAuthorizationBuilder().AddPolicy("viewer", p => p.RequireAssertion(_ => true));
        builder.Services.AddSingleton<IClusterQueries>(cluster).AddSingleton<IHistoryReader>(cluster).AddSingleton<IForecastReader>(cluster).AddSingleton<IPlanDesk>(world.Desk).AddSingleton<IImportDesk>(imports).AddSingleton<HeatmapSource>();
        builder.Services.AddSingleton<IMapHistory, FakeMaps>();
        await using var app = builder.Build();
        app.UseAuthorization();
        HeatmapEndpoint.Map(app);
        await app.StartAsync(TestContext.Current.CancellationToken);
        using var client = app.GetTestClient();
        client.DefaultRequestHeaders.Accept.ParseAdd("application/json");

        using var answer = await client.GetAsync(new Uri($"{HeatmapEndpoint.Path}?{query}", UriKind.Relative), TestContext.Current.CancellationToken);

        return ((int)answer.StatusCode, JsonDocument.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)).RootElement);
    }
}
