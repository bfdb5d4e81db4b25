using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Monitoring;

/// <summary>The real request pipeline, without a server or background services.</summary>
public sealed class MonitoringEndpointsTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Probes_and_metrics_respond_without_a_session_and_metrics_can_require_a_key()
    {
        using var database = new TestDatabase();
        await using var app = Host(database);
#pragma warning disable ASP0014 // the pipeline is built by hand here, without a server
        app.UseEndpoints(_ => { });
#pragma warning restore ASP0014
        var pipeline = ((IApplicationBuilder)app).Build();
        async Task<(int Status, string Body)> GetAsync(string path, string? key = null)
        {
            await using var scope = app.Services.CreateAsyncScope();
            using var body = new MemoryStream();
            var http = new DefaultHttpContext { RequestServices = scope.ServiceProvider, Response = { Body = body } };
            (http.Request.Method, http.Request.Scheme, http.Request.Host, http.Request.Path) = ("GET", "http", new("localhost"), path);
            http.Request.Headers.Authorization = key is null ? null : $"Bearer {key}";
            await pipeline(http);
            return (http.Response.StatusCode, Encoding.UTF8.GetString(body.ToArray()));
        }

        await app.Services.GetRequiredService<UserStore>().AddAsync("test", "a long password 1", Roles.Viewer, default);
        async Task<string> KeyAsync(string scope) => (await app.Services.GetRequiredService<ApiKeyStore>()
            .CreateAsync(scope, Roles.Viewer, [scope], new Actor("test", ""), TimeSpan.FromDays(1), null, default)).Secret;

        // The cluster is down, since nothing polls it. That must not take the console out of service.
        Assert.Equal((200, "ok"), await GetAsync("/live"));
        Assert.Equal((200, "ok"), await GetAsync("/health"));
        var metrics = (await GetAsync("/metrics")).Body.Split('\n');
        Assert.Contains("shardconsole_cluster_status{status=\"down\"} 1", metrics);
        Assert.Contains("shardconsole_plans{state=\"proposed\"} 0", metrics);
        Assert.DoesNotContain(metrics, line => line.StartsWith("shardconsole_forecast_age_seconds", StringComparison.Ordinal));

        app.Services.GetRequiredService<ApiOptions>().ProtectMetrics = true;
        Assert.Equal(401, (await GetAsync("/metrics")).Status);
        Assert.Equal(401, (await GetAsync("/metrics", "sck_wrong")).Status);
        Assert.Equal(403, (await GetAsync("/metrics", await KeyAsync("plans"))).Status);
        Assert.Equal(200, (await GetAsync("/metrics", await KeyAsync("cluster"))).Status);

        app.Lifetime.StopApplication();
        Assert.Equal((503, "The control plane is stopping."), await GetAsync("/health"));
        Assert.Equal((200, "ok"), await GetAsync("/live"));
    }

    private static WebApplication Host(TestDatabase database)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            ApplicationName = "ShardConsole.ControlPlane",
            EnvironmentName = "Production",
            ContentRootPath = AppContext.BaseDirectory,
        });
        builder.Logging.ClearProviders();
        builder.Configuration.AddInMemoryCollection([KeyValuePair.Create("Fleet:Kind", (string?)"simulated")]);
        var settings = HostSettings.Read(builder.Configuration);
        ControlPlaneHost.AddAll(builder.Services, settings, database.Folder, TestClock.Model(TestClock.Real()));
        builder.Services.AddSingleton<IDbContextFactory<ControlPlaneDb>>(database);
        var app = builder.Build();
        ControlPlaneHost.UseAll(app, settings.Intake, settings.Security);
        return app;
    }
}
