using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Backtesting;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.ControlPlane.Sharding.WhatIf;
using ShardConsole.Unit.ControlPlane.Api.Webhooks;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>REST as the host puts it together, without a socket, with a key for each role. Every response is checked against the OpenAPI document.</summary>
public sealed class ApiServer : IAsyncLifetime
{
    private static ApiContract? contract;
    private static object? contractLock;

    private readonly Dictionary<string, string> secrets = [];
    private WebApplication? app;
    private int made;

    internal PlanWorld World { get; } = new();

    internal FakeCluster Cluster { get; private set; } = null!;

    internal FakeImports Imports { get; } = new();

    internal FakeCapacity Capacity { get; } = new();

    /// <summary>Starts nodes; null: the machines are not in the control plane's hands.</summary>
    internal INodeStarter? Starter { get; init; }

    /// <summary>The key of the cluster that is steered.</summary>
    internal static ClusterKey Key { get; } = new("the key of this cluster");

    internal IJoinDesk? Join { get; init; }

    /// <summary>Stands for a Valkey or Redis Cluster; null: our own nodes.</summary>
    internal FakeServers? Servers { get; init; }

    // Who asks again and again until something has ended is not to be refused for it.
    internal ApiOptions Options { get; init; } = new() { PageRows = 10, MaxPageRows = 50, MaxColumns = 100, RequestBurst = 100_000 };

    /// <summary>The path base.</summary>
    internal string Prefix { get; init; } = "";

    internal SecurityOptions Security { get; init; } = new();

    public async ValueTask InitializeAsync()
    {
        Cluster = new FakeCluster(World.Fleet) { Shape = summary => Servers?.Shape(summary) ?? summary };
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = "Production", ContentRootPath = AppContext.BaseDirectory });
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<IDbContextFactory<ControlPlaneDb>>(World.Database).AddSingleton(TimeProvider.System);
        builder.Services.AddSecurity(Security, World.Database.Folder).AddSingleton<IHistoryLoader, FakePrometheus>().AddSingleton<ICapacityQueries>(Capacity);
        builder.Services.AddSingleton<IPlanDesk>(World.Desk).AddSingleton<IPlanBench>(World.Desk).AddSingleton<ISettingsDesk>(World.SettingsDesk).AddSingleton<IRolloutDesk>(new RolloutDesk(World.Fleet, World.Gates, World.Audit)).AddSingleton<IImportDesk>(Imports)
            .AddSingleton<IQualityReader>(new FakeQuality()).AddSingleton<IPatternQueries>(new FakePatterns()).AddSingleton<ISeasonQueries>(new SeasonReader(Cluster, TimeProvider.System)).AddSingleton<IScoreQueries>(new FakeScores())
            .AddSingleton<IEventDesk>(new EventDesk(World.Database, World.Audit, World.Database.Folder, TimeProvider.System));
        builder.Services.AddSingleton<IPromises>(World.Promises).AddSingleton<IOverloadRecord>(new FakeOverloadRecord());
        builder.Services.AddSingleton<ICourseDesk>(new CourseDesk(World.Inputs, World.Settings, World.Real, Microsoft.Extensions.Logging.Abstractions.NullLogger<CourseDesk>.Instance));
        builder.Services.AddSingleton<IClusterQueries>(Cluster).AddSingleton<IHistoryReader>(Cluster).AddSingleton<IForecastReader>(Cluster)
            .AddSingleton<ISegmentList>(Cluster).AddSingleton<IForecastTrigger>(Cluster).AddSingleton<IHorizonQueries>(new FakeHorizons())
            .AddSingleton<IUnusualQueries, FakeUnusual>();
        var drains = new DrainStore(World.Database.Folder.Documents);
        var join = Join ?? new JoinDesk(World.Fleet, Key, new FleetOptions(), World.Audit, TimeProvider.System);
        var members = new MemberQueries(World.Fleet, drains, () => new Dictionary<ShardConsole.Shared.Cluster.ShardId, long>(), Starter is not null, join);
        var desk = new MemberDesk(World.Fleet, drains, members, Starter, World.Audit, TimeProvider.System);
        builder.Services.AddSingleton(join).AddSingleton(Servers ?? (IFleet)World.Fleet).AddSingleton<IMonitorRunner>(p => new MonitorRunner(p.GetRequiredService<IFleet>(), World.Audit));
        builder.Services.AddSingleton<IMemberQueries>(members).AddSingleton<IIntegrityQueries>(members).AddSingleton<IMemberDesk>(desk).AddSingleton<IIntegrityDesk>(desk);
        var whatIf = new WhatIfOptions();
        builder.Services.AddSingleton<IWhatIfDesk>(new WhatIfDesk(
            new WhatIfRunner(World.Fleet, Cluster, World.Desk, World.Settings, whatIf, World.Clock), World.Fleet, World.Settings, whatIf, World.Clock, TimeProvider.System,
            Microsoft.Extensions.Logging.Abstractions.NullLogger<WhatIfDesk>.Instance));
        builder.Services.AddSingleton<IBacktestDesk>(new BacktestDesk(
            new BacktestStore(World.Database), Cluster, new ForecastOptions(), World.Clock, Microsoft.Extensions.Logging.Abstractions.NullLogger<BacktestDesk>.Instance));
        var webhooks = new WebhookOptions();
        builder.Services.AddSingleton<IWebhookDesk>(p =>
        {
            var vault = new WebhookVault(p.GetRequiredService<Microsoft.AspNetCore.DataProtection.IDataProtectionProvider>());
            var store = new WebhookStore(World.Database, webhooks);
            return new WebhookDesk(World.Database, store, new WebhookSender(new Receiver(), vault, webhooks, "test", TimeProvider.System), vault, World.Audit, webhooks, TimeProvider.System);
        });
        builder.Services.AddSingleton<IClusterDirectory, FakeDirectory>().AddSingleton(p => Configuration.ConfigApplierTests.DeskOf(
            World, new WebhookVault(p.GetRequiredService<Microsoft.AspNetCore.DataProtection.IDataProtectionProvider>())));
        builder.Services.AddSingleton<HeatmapSource>().AddSingleton<IMapHistory, FakeMaps>().AddSingleton(World.Database.Folder);
        builder.Services.AddSingleton<ITimeline, FakePast>().AddSingleton<IOpenIncidents, FakePast>()
            .AddSingleton<ISilences>(_ => new SilenceStore(World.Database, World.Audit, World.Fleet, World.Real));
        builder.Services.AddSingleton(Support.QuickPasswords.Hasher).AddApi(Options);
        app = builder.Build();
        PathBase.Use(app, Prefix);
        TrustedProxies.Use(app, Security.TrustedProxies);
        SecureCookies.Use(app);
        SecurityHeaders.Use(app);
        app.UseApiErrors();
        app.UseRouting();
        app.UseAuthentication();
        app.UseAuthorization();
        app.UseMiddleware<CallerLimits>();
        app.MapSecurity();
        app.MapApi();
        HeatmapEndpoint.Map(app);
        SharedEndpoints.Use(app, Servers?.Capabilities ?? FleetCapabilities.All);
        await app.StartAsync();
        await AddOwnerAsync("test");
        var keys = app.Services.GetRequiredService<ApiKeyStore>();
        foreach (var role in Roles.All)
        {
            secrets[role] = (await keys.CreateAsync(role, role, "test", TimeSpan.FromDays(1), default)).Secret;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await app!.DisposeAsync();
        World.Dispose();
    }

    /// <summary>The OpenAPI document is the same for all servers, so it is generated once.</summary>
    internal ApiContract Contract => LazyInitializer.EnsureInitialized(ref contract, ref contractLock, () => new ApiContract(app!.Services));

    /// <summary>All endpoints that are mapped.</summary>
    internal IReadOnlyList<Microsoft.AspNetCore.Http.Endpoint> Endpoints => app!.Services.GetRequiredService<Microsoft.AspNetCore.Routing.EndpointDataSource>().Endpoints;

    /// <summary>The server's handler, for clients of other kinds.</summary>
    internal HttpMessageHandler Handler => Contract.Checking(app!.GetTestServer().CreateHandler(), Prefix);

    /// <summary>The same for clients at another address.</summary>
    internal HttpMessageHandler HandlerFrom(System.Net.IPAddress address) =>
        Contract.Checking(app!.GetTestServer().CreateHandler(http => http.Connection.RemoteIpAddress = address), Prefix);

    /// <summary>Sends a request that no client of this process would send.</summary>
    internal Task<Microsoft.AspNetCore.Http.HttpContext> SendAsync(Action<Microsoft.AspNetCore.Http.HttpContext> request) => app!.GetTestServer().SendAsync(request);

    /// <summary>A client that opens a socket which brings these headers.</summary>
    internal WebSocketClient Sockets(string header, string value)
    {
        var client = app!.GetTestServer().CreateWebSocketClient();
        client.ConfigureRequest = request => request.Headers[header] = value;
        return client;
    }

    /// <summary>A service of the server.</summary>
    internal T Of<T>()
        where T : notnull => app!.Services.GetRequiredService<T>();

    /// <summary>The key of a role.</summary>
    internal string KeyOf(string role) => secrets[role];

    /// <summary>A key of its own. Its owner is added as an administrator, unless that user exists.</summary>
    internal async Task<string> NewKeyAsync(string role, Actor by, params string[] scopes)
    {
        await AddOwnerAsync(by.Person);
        var name = $"bound {Interlocked.Increment(ref made)}";
        return (await Of<ApiKeyStore>().CreateAsync(name, role, scopes, by, TimeSpan.FromDays(1), null, default)).Secret;
    }

    internal Task AddOwnerAsync(string name) => Of<UserStore>().AddAsync(name, "the owner of a key", Roles.Administrator, default);

    /// <summary>Leaves no user, as at the first start. The keys stop working.</summary>
    internal async Task RemoveUsersAsync()
    {
        await using var db = World.Database.CreateDbContext();
        await db.Users.ExecuteDeleteAsync();
    }

    /// <summary>Sends a request with a key of the role (none where it is null) and reads the answer.</summary>
    internal async Task<Answer> SendAsync(string method, string path, string? role = Roles.Operator, string? json = null, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        return await SendAsync(request, role, headers);
    }

    /// <summary>An answer that is no JSON, as a viewer gets it.</summary>
    internal async Task<(string? MediaType, string Text)> SendTextAsync(string path)
    {
        using var client = new HttpClient(Handler) { BaseAddress = app!.GetTestServer().BaseAddress };
        client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", secrets[Roles.Viewer]);
        using var response = await client.GetAsync(new Uri(path, UriKind.Relative));
        return (response.Content.Headers.ContentType?.MediaType, await response.Content.ReadAsStringAsync());
    }

    internal async Task<Answer> SendAsync(HttpRequestMessage request, string? role, params (string Name, string Value)[] headers)
    {
        if (role is not null)
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", secrets.GetValueOrDefault(role, role));
        }

        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using var client = new HttpClient(Handler) { BaseAddress = app!.GetTestServer().BaseAddress };
        using var response = await client.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        return new Answer(
            (int)response.StatusCode, response.Content.Headers.ContentType?.MediaType ?? "", response.Content.Headers.ContentType?.MediaType is "application/json" or "application/problem+json" ? JsonDocument.Parse(text).RootElement : default,
            name => response.Headers.TryGetValues(name, out var values) ? string.Join(',', values) : null);
    }
}

/// <summary>An answer of REST.</summary>
internal sealed record Answer(int Status, string MediaType, JsonElement Body, Func<string, string?> Header)
{
    /// <summary>The problem's code.</summary>
    public string? Code => MediaType == "application/problem+json" ? Body.GetProperty("code").GetString() : null;

    /// <summary>The problem's sentence.</summary>
    public string Detail => Body.GetProperty("detail").GetString() ?? "";

    /// <summary>The fields that a 400 names.</summary>
    public IEnumerable<string> Fields => Body.GetProperty("errors").EnumerateObject().Select(p => p.Name);
}
