using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class StoppingHubsTests
{
    [Theory]
    [InlineData("/_blazor/negotiate", 503)]
    [InlineData("/hubs/events", 503)]
    [InlineData("/api/v1/plans", 404)]
    public async Task A_stopping_host_accepts_no_hub_connection(string path, int status)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer();
        await using var app = builder.Build();
        StoppingHubs.Use(app);
        await app.StartAsync(TestContext.Current.CancellationToken);
        async Task<int> StatusAsync() => (await app.GetTestServer().SendAsync(http => http.Request.Path = path)).Response.StatusCode;

        var before = await StatusAsync();
        app.Lifetime.StopApplication();

        Assert.Equal((404, status), (before, await StatusAsync()));
    }
}
