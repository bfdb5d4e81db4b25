using System.Runtime.CompilerServices;
using System.Security.Claims;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Routing;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor.Services;
using ShardConsole.Components.Fakes;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Incidents;
using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.Support;

namespace ShardConsole.Components;

/// <summary>The console's services around one made-up cluster, without a browser.</summary>
public abstract class ConsoleContext : BunitContext
{
    private readonly TestDatabase database = new();

    internal FakeBacktests Backtests { get; } = new();

    protected ConsoleContext(TimeProvider? time = null)
    {
        Cluster = new FakeCluster();
        Desks = new FakeDesks(Cluster);
        WhatIf = new FakeWhatIf(Cluster.Now);
        Members = new FakeMembers(Cluster);
        JSInterop.Mode = JSRuntimeMode.Loose;
        Services.AddMudServices(o => o.PopoverOptions.CheckForPopoverProvider = false);
        Services.AddSingleton(time ?? TimeProvider.System);
        Services.AddSingleton<IClusterQueries>(Cluster).AddSingleton<IHistoryReader>(Cluster).AddSingleton<IForecastReader>(Cluster);
        Services.AddSingleton<IPlanDesk>(Desks).AddSingleton<IPlanBench>(Desks).AddSingleton<ICourseDesk>(Desks).AddSingleton<IRolloutDesk>(Desks).AddSingleton<IImportDesk>(Desks).AddSingleton<IWhatIfDesk>(WhatIf).AddSingleton<IBacktestDesk>(Backtests).AddSingleton<IQualityReader>(Quality);
        Services.AddSingleton<IPromises>(Desks).AddSingleton<IOverloadRecord>(Desks);
        Services.AddSingleton<FakeTimelines>().AddSingleton<IPlanTimelines>(p => p.GetRequiredService<FakeTimelines>());
        Services.AddSingleton<IHorizonQueries>(Horizons).AddSingleton<IForecastTrigger>(Cluster).AddSingleton<ISettingsDesk>(Settings);
        Services.AddSingleton<IDbContextFactory<ControlPlaneDb>>(database);
        Services.AddSingleton<AuditTrail>().AddSingleton<UserStore>().AddSingleton<SessionStore>().AddSingleton<ApiKeyStore>().AddSingleton(new SecurityOptions());
        Services.AddSingleton(new OidcOptions()).AddSingleton(QuickPasswords.Hasher).AddSingleton<AccessChanges>();
        Services.AddSingleton<EndpointDataSource>(new DefaultEndpointDataSource(Endpoints.Of("/api/v1/plans/{id}/approve", "POST", "plans", "Approves a plan", Roles.Viewer, Roles.Operator), Endpoints.Of("/api/v1/nodes", "GET", "cluster", "All nodes", Roles.Viewer)));
        var webhooks = new WebhookOptions();
        Services.AddSingleton<IWebhookDesk>(p =>
        {
            var vault = new WebhookVault(new Microsoft.AspNetCore.DataProtection.EphemeralDataProtectionProvider());
            var store = new WebhookStore(database, webhooks);
            return new WebhookDesk(database, store, new WebhookSender(Receiver, vault, webhooks, "test", TimeProvider.System), vault, p.GetRequiredService<AuditTrail>(), webhooks, TimeProvider.System);
        });
        Services.AddSingleton<IPatternQueries>(Patterns).AddSingleton<ISeasonQueries>(Patterns);
        Services.AddSingleton<IEventDesk>(Events).AddSingleton<IScoreQueries>(Scores);
        Services.AddSingleton<ICapacityQueries>(new Unit.ControlPlane.Api.FakeCapacity());
        Services.AddSingleton<IUnusualQueries, FakeUnusual>();
        Services.AddSingleton<IClusterDirectory, FakeDirectory>();
        Services.AddSingleton<IHistoryLoader, Unit.ControlPlane.Api.FakePrometheus>();
        Services.AddSingleton<IMemberQueries>(Members).AddSingleton<IMemberDesk>(Members).AddSingleton<IJoinDesk>(Members).AddSingleton<IIntegrityQueries>(Members).AddSingleton<IIntegrityDesk>(Members);
        Services.AddSingleton<IDoctor>(new Doctor(Servers, TimeProvider.System)).AddSingleton<IMonitorRunner>(p => new MonitorRunner(Servers, p.GetRequiredService<AuditTrail>()));
        Services.AddSingleton(p => MoveGuard ??
            new ControlPlane.Sharding.Approval.MoveGuard(Servers, p.GetRequiredService<IPlanDesk>(), p.GetRequiredService<AuditTrail>()));
        Services.AddSingleton<HeatmapSource>().AddSingleton<IMapHistory, FakeMaps>();
        Services.AddSingleton(provider =>
        {
            var (real, summary) = (provider.GetRequiredService<TimeProvider>(), Cluster.Summary());
            return new ModelClock(real, ModelClockAnchor.Fresh(real.GetUtcNow(), summary.ClockFactor) with { Model = summary.Now });
        });
        var past = new FakePast();
        Services.AddSingleton(past).AddSingleton<ITimeline>(past).AddSingleton<IOpenIncidents>(past)
            .AddSingleton<ISilences>(p => ActivatorUtilities.CreateInstance<SilenceStore>(p, Servers));
        Services.AddScoped<DisplayZone>();
        Services.AddScoped<LiveState>();
        Services.AddScoped<Attention>();
        Services.AddSingleton<PostponedNeeds>();
        Zone.TrySet("Europe/Berlin");
    }

    /// <inheritdoc/>
    protected override async ValueTask DisposeAsyncCore()
    {
        // The way that tests end; Dispose is told then that there is nothing left to do.
        await base.DisposeAsyncCore();
        database.Dispose();
    }

    // What comes early is seen early, so patience costs nothing; on a busy machine the library's own second is over before a dialog is drawn for the first time.
    [ModuleInitializer]
    internal static void WaitPatiently() => DefaultWaitTimeout = TimeSpan.FromMinutes(2);

    private protected FakeServers Servers { get; } = new();

    private protected FakeHorizons Horizons { get; } = new();

    private protected FakeQuality Quality { get; } = new();

    private protected FakeScores Scores { get; } = new();

    private protected FakeEvents Events { get; } = new();

    private protected FakePatterns Patterns { get; } = new();

    private protected ShardConsole.Unit.ControlPlane.Api.Webhooks.Receiver Receiver { get; } = new();

    private protected FakeSettings Settings { get; } = new();

    private protected FakeCluster Cluster { get; }

    private protected FakeDesks Desks { get; }

    private protected FakeWhatIf WhatIf { get; }

    private protected FakeMembers Members { get; }

    private protected DisplayZone Zone => Services.GetRequiredService<DisplayZone>();

    /// <summary>Renders a component as somebody of this role sees it.</summary>
    protected IRenderedComponent<T> RenderAs<T>(string role, Action<ComponentParameterCollectionBuilder<T>>? parameters = null)
        where T : IComponent
    {
        var user = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, "ops-1"), new Claim(ClaimTypes.Role, role)], "test"));
        return Render<T>(p =>
        {
            p.AddCascadingValue(Task.FromResult(new AuthenticationState(user)));
            parameters?.Invoke(p);
        });
    }

    /// <summary>Replaces the real guard, if it is set before the first render.</summary>
    private protected IMoveGuard? MoveGuard { get; set; }

    /// <summary>Text of everything rendered, with plain spaces.</summary>
    protected static string TextOf(IRenderedComponent<IComponent> rendered) =>
        string.Join(' ', rendered.Nodes.Select(n => n.TextContent)).Replace('\u00A0', ' ').Replace('\u202F', ' ');
}
