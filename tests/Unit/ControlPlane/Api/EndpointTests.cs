using System.Security.Claims;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.StaticAssets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Who may ask what, of all that the control plane maps: REST by its table, everything else by this one.</summary>
public sealed class EndpointTests
{
    private const string Everybody = "everybody";

    /// <summary>What is not below /api/v1.</summary>
    private static readonly string[] Others =
    [
        "everybody /intake/v1/load", "everybody /password-reset", "everybody /session", "everybody /setup",
        "everybody /health", "everybody /live", "everybody /metrics",
        "everybody /error", "everybody /forbidden", "everybody /not-found", "everybody /reset", "everybody /sign-in", "everybody /welcome",
        "viewer /", "viewer /api-calls", "viewer /audit", "viewer /capacity", "viewer /clients", "viewer /clusters", "viewer /concepts", "viewer /doctor", "viewer /events", "viewer /fleet", "viewer /forecast", "viewer /heatmap", "viewer /import", "viewer /integrity", "viewer /migrations",
        "viewer /instances", "viewer /patterns", "viewer /plans", "viewer /plans/{Id}", "viewer /plans/{Id}/what-if", "viewer /settings", "viewer /what-if",
        "viewer /timeline",
        "viewer /_blazor", "viewer /_blazor/disconnect/", "viewer /_blazor/initializers/", "viewer /_blazor/negotiate", "viewer /_blazor/refresh", "viewer /_framework/opaque-redirect", "viewer {**path:file}",
        "viewer /hubs/cluster", "viewer /hubs/cluster/negotiate", "viewer /session/end", "viewer /swagger/{documentName}/swagger.{extension}",
        "administrator /access", "administrator /jobs/{**path}",
    ];

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_handlers_are_compiled_once_for_all_readers_of_the_endpoints()
    {
        using var database = new TestDatabase();
        await using var app = Host(database);
        RouteEndpoint Read() => ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .First(endpoint => endpoint.RoutePattern.RawText == "/api/v1/cluster");

        Assert.Same(Read(), Read());
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Every_endpoint_is_open_to_exactly_the_roles_of_a_table()
    {
        using var database = new TestDatabase();
        await using var app = Host(database);
        var wrong = new List<string>();
        var others = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var endpoint in ((IEndpointRouteBuilder)app).DataSources.SelectMany(d => d.Endpoints).OfType<RouteEndpoint>().Where(e => e.Metadata.GetMetadata<StaticAssetDescriptor>() is null))
        {
            var (pattern, role) = (endpoint.RoutePattern.RawText!, await RoleOfAsync(endpoint, app.Services));
            if (!pattern.StartsWith("/api/v1", StringComparison.Ordinal))
            {
                others.Add($"{role} {pattern}");
                continue;
            }

            foreach (var method in endpoint.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods)
            {
                if (AccessTable.Find(method, pattern) is not { } rule || (rule.Role ?? Everybody) != role)
                {
                    wrong.Add($"{method} {pattern} is for {role}; the table of REST says otherwise");
                }
            }
        }

        wrong.AddRange(others.Except(Others).Select(o => $"{o} is in no table"));
        wrong.AddRange(Others.Except(others).Select(o => $"{o} is not there"));
        Assert.True(wrong.Count == 0, string.Join(Environment.NewLine, wrong));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData("/sign-in", 200)]
    [InlineData("/fleet", 302)]
    [InlineData("/swagger/v1/swagger.json", 302)]
    public async Task A_head_is_answered_like_a_get(string path, int status)
    {
        using var database = new TestDatabase();
        await using var app = Host(database);
#pragma warning disable ASP0014 // the pipeline is built by hand here, without a server
        app.UseEndpoints(_ => { });
#pragma warning restore ASP0014
        var pipeline = ((IApplicationBuilder)app).Build();
        foreach (var method in new[] { "GET", "HEAD" })
        {
            await using var scope = app.Services.CreateAsyncScope();
            var http = new DefaultHttpContext { RequestServices = scope.ServiceProvider };
            (http.Request.Method, http.Request.Scheme, http.Request.Host, http.Request.Path) = (method, "http", new HostString("localhost"), path);
            await pipeline(http);
            Assert.Equal((method, status), (method, http.Response.StatusCode));
        }
    }

    private static WebApplication Host(TestDatabase database)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ApplicationName = "ShardConsole.ControlPlane", EnvironmentName = "Production", ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.AddInMemoryCollection([KeyValuePair.Create("Fleet:Kind", (string?)"simulated")]);
        var settings = HostSettings.Read(builder.Configuration);
        ControlPlaneHost.AddAll(builder.Services, settings, database.Folder, TestClock.Model(TestClock.Real()));
        var app = builder.Build();
        ControlPlaneHost.UseAll(app, settings.Intake, settings.Security);
        return app;
    }

    /// <summary>The least role that passes, as the host decides it.</summary>
    private static async Task<string> RoleOfAsync(RouteEndpoint endpoint, IServiceProvider services)
    {
        if (endpoint.Metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            return Everybody;
        }

        var policies = services.GetRequiredService<IAuthorizationPolicyProvider>();
        var policy = await AuthorizationPolicy.CombineAsync(policies, endpoint.Metadata.GetOrderedMetadata<IAuthorizeData>(), endpoint.Metadata.GetOrderedMetadata<AuthorizationPolicy>())
            ?? await policies.GetFallbackPolicyAsync();
        var authorization = services.GetRequiredService<IAuthorizationService>();
        foreach (var role in Roles.All)
        {
            var person = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Role, role)], "test"));
            if (policy is null || (await authorization.AuthorizeAsync(person, null, policy)).Succeeded)
            {
                return role;
            }
        }

        return "nobody";
    }
}
