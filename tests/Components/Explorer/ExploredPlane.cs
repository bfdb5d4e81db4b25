using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Health;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.ControlPlane.Sharding.Timeline;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Api.Webhooks;
using ShardConsole.Unit.Support;

namespace ShardConsole.Components.Explorer;

/// <summary>The control plane as the product composes it, over a model cluster. A tick runs what background services would.</summary>
internal sealed class ExploredPlane : IAsyncDisposable
{
    private static ApiContract? contract;

    private readonly Exploration shape;
    private readonly DataFolder folder;
    private readonly WebApplication app;

    public ExploredPlane(Exploration shape, ModelKeys keys, DateTimeOffset start, FaultLog faults)
    {
        (this.shape, Time) = (shape, new FakeTimeProvider(start));
        folder = DataFolder.Open(Directory.CreateTempSubdirectory("shardconsole-explorer-").FullName, exclusive: false);
        File.WriteAllBytes(folder.DatabasePath, EmptyDatabase.Bytes);
        using var flags = HostSettings.Load(shape.Engine == Engine.Nodes
            ? new Dictionary<string, string?> { ["Fleet:Kind"] = "simulated" }
            : new() { ["Fleet:Kind"] = "redis", ["Redis:Seeds"] = "cache-1.invalid:6379", ["Redis:AllowMoves"] = "true" });
        var settings = HostSettings.Read(flags);
        var builder = WebApplication.CreateEmptyBuilder(new() { ApplicationName = typeof(HostSettings).Assembly.GetName().Name });
        builder.WebHost.UseTestServer();
        builder.Logging.AddProvider(faults);
        builder.Services.AddRouting().AddSingleton(settings.Oidc);
        ControlPlaneHost.AddAll(builder.Services, settings, folder, new ModelClock(Time, ModelClockAnchor.Fresh(start, 1)));
        ReplaceSurroundings(builder.Services, keys);
        app = builder.Build();
        app.UseApiErrors();
        app.UseRouting().UseAuthentication().UseAuthorization();
        app.MapSecurity();
        app.MapApi();
        app.MapMonitoring();
        HeatmapEndpoint.Map(app);
        SharedEndpoints.Use(app, Cluster.Capabilities);
    }

    public FakeTimeProvider Time { get; }

    public IServiceProvider Services => app.Services;

    public IModelCluster Cluster => (IModelCluster)Get<IFleet>();

    public ApiContract Contract => contract ??= new ApiContract(Services);

    public T Get<T>()
        where T : notnull => Services.GetRequiredService<T>();

    public async Task StartAsync()
    {
        await app.StartAsync();
        await Get<LoadIntake>().StartAsync(shape.Segments, IModelCluster.TickSeconds, default);
        Get<PatternKeeper>().Begin(shape.Segments, null, Time.GetUtcNow());
        Get<LoadIntake>().Taken += Get<PatternKeeper>().Take;
    }

    /// <summary>A client whose responses are checked against the OpenAPI document.</summary>
    public async Task<HttpClient> ClientAsync(string name, string role)
    {
        var key = await NewKeyAsync(name, role);
        return new HttpClient(Contract.Checking(app.GetTestServer().CreateHandler(), ""))
        {
            BaseAddress = new Uri("http://localhost/api/v1/"),
            DefaultRequestHeaders = { Authorization = new("Bearer", key) },
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    public async Task<string> NewKeyAsync(string user, string role)
    {
        await Get<UserStore>().AddAsync(user, "a long password 1", role, default);
        return (await Get<ApiKeyStore>().CreateAsync(user, role, user, TimeSpan.FromDays(90), default)).Secret;
    }

    public async Task TickAsync(int ticks)
    {
        for (var tick = 0; tick < ticks; tick++)
        {
            Time.Advance(TimeSpan.FromSeconds(IModelCluster.TickSeconds));
            await Cluster.TickAsync();
            await Get<MapRecorder>().ObserveAsync(default);
            await Get<ThresholdDriver>().UpdateAsync(default);
            await Get<ScoreKeeper>().RefreshAsync(default);
            await Get<RolloutDriver>().TurnAsync(default);
            Get<HealthMonitor>().Check();
            await Get<IncidentMonitor>().ObserveAsync(default);
            await Get<ServerRecorder>().RecordAsync(default);
        }

        await Get<LoadIntake>().FlushAsync(default);
        await Get<PlanJob>().PollAsync(default);
        await Get<MembershipPlans>().LookAsync(default);
        await Get<ClientEffectRecorder>().TurnAsync(default);
        Get<PatternKeeper>().Look(Get<PatternKeeper>().Snapshot(), Time.GetUtcNow(), new int[shape.Segments]);
        await Get<ClusterQueries>().RefreshAsync(default);
        Get<ClusterQueries>().KeepRates();
        Get<ClusterQueries>().RaiseChanged();
    }

    public async ValueTask DisposeAsync()
    {
        await app.StopAsync();
        await app.DisposeAsync();
        DataRegistration.CloseConnections(folder.DatabasePath);
        folder.Dispose();
        Directory.Delete(folder.Path, recursive: true);
    }

    private void ReplaceSurroundings(IServiceCollection services, ModelKeys keys)
    {
        services.RemoveAll<IHostedService>().AddSingleton<TimeProvider>(Time).AddSingleton(QuickPasswords.Hasher)
            .AddSingleton<ThresholdDriver>().AddSingleton<PlanJob>().AddSingleton<ClientEffectRecorder>()
            .AddSingleton<ClientTroubleMonitor>()
            .AddSingleton(provider => ActivatorUtilities.CreateInstance<RolloutDriver>(provider, () => double.NaN))
            .AddSingleton(provider => ActivatorUtilities.CreateInstance<WebhookSender>(provider, new Receiver(), "explorer"));
        if (shape.Engine != Engine.Nodes)
        {
            services.AddSingleton<IFleet>(provider => new ModelValkey(shape, keys, provider));
            return;
        }

        services.AddSingleton<IFleet>(provider => new ModelNodes(shape, keys, provider)).AddSingleton(_ => ((ModelNodes)Cluster).Fleet);
    }
}
