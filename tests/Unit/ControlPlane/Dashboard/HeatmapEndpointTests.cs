using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

/// <summary>The heatmap refuses as the rest of the API does.</summary>
public sealed class HeatmapEndpointTests : IDisposable
{
    private readonly PlanWorld world = new();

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

    private async Task<(int Status, JsonElement Problem)> AskAsync(string query)
    {
        var cluster = new FakeCluster(world.Fleet);
        var builder = WebApplication.CreateBuilder();
        builder.WebHost.UseTestServer();
        builder.Services.AddAuthentication();
        builder.Services.AddAuthorizationBuilder().AddPolicy("viewer", p => p.RequireAssertion(_ => true));
        builder.Services.AddSingleton<IClusterQueries>(cluster).AddSingleton<IHistoryReader>(cluster).AddSingleton<IForecastReader>(cluster).AddSingleton<IPlanDesk>(world.Desk).AddSingleton<HeatmapSource>();
        await using var app = builder.Build();
        app.UseAuthorization();
        HeatmapEndpoint.Map(app);
        await app.StartAsync(TestContext.Current.CancellationToken);
        using var client = app.GetTestClient();

        using var answer = await client.GetAsync(new Uri($"{HeatmapEndpoint.Path}?{query}", UriKind.Relative), TestContext.Current.CancellationToken);

        return ((int)answer.StatusCode, JsonDocument.Parse(await answer.Content.ReadAsStringAsync(TestContext.Current.CancellationToken)).RootElement);
    }
}
