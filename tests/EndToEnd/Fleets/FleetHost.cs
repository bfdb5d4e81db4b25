using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Fleets;

/// <summary>The control plane's real composition, in this process, so that a test can call its <see cref="IFleet"/>.</summary>
public abstract class FleetHost(params string[] settings) : IAsyncLifetime
{
    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("shardconsole-fleet-");
    private DataFolder? folder;
    private WebApplication? app;

    internal IFleet Fleet => app!.Services.GetRequiredService<IFleet>();

    internal IClusterQueries Queries => app!.Services.GetRequiredService<IClusterQueries>();

    internal IServiceProvider Services => app!.Services;

    internal ILoadSink Sink => app!.Services.GetRequiredService<ILoadSink>();

    /// <summary>Why this fleet cannot run here; null if it can.</summary>
    public virtual string? Missing => null;

    public async ValueTask InitializeAsync()
    {
        if (Missing is not null)
        {
            return;
        }

        var builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { ApplicationName = "ShardConsole.ControlPlane", ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.AddCommandLine(
            [$"ControlPlane:Data={directory.FullName}", "ControlPlane:Port=0", .. settings, .. await StartClusterAsync()]);
        var log = new MemoryLog();
        builder.Logging.ClearProviders().AddProvider(log);
        Evidence.Add("the control plane", log.ToString, () => Task.FromResult(Describe(Fleet.State)));
        var options = HostSettings.Read(builder.Configuration);
        builder.WebHost.UseUrls(options.ControlPlane.ListenUrls);
        folder = DataFolder.Open(directory.FullName, exclusive: true);
        DataRegistration.Migrate(folder);
        var anchor = ModelClockAnchor.LoadOrCreate(folder.Documents, TimeProvider.System.GetUtcNow(), 1);
        ControlPlaneHost.AddAll(builder.Services, options, folder, new ModelClock(TimeProvider.System, anchor));
        app = builder.Build();
        ControlPlaneHost.UseAll(app, options.Intake, options.Security);
        await app.StartAsync();

        await UntilAsync("every node is alive and every shard is led", state =>
            state.Nodes.Count == 3 && state.Nodes.All(n => n.Health == NodeHealth.Alive)
            && state.Map.Shards.All(s => state.ClaimedLeaderOf(s.Id) is not null));
        await Eventually.TrueAsync("the limits are set", async () => (await Fleet.SetLimitsAsync(TestCluster.Patient, default)).Accepted);
    }

    public virtual async ValueTask DisposeAsync()
    {
        if (app is not null)
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }

        if (folder is not null)
        {
            DataRegistration.CloseConnections(folder.DatabasePath);
            folder.Dispose();
        }

        await Teardown.DeleteAsync(directory.FullName);
        GC.SuppressFinalize(this);
    }

    /// <summary>Starts servers that the control plane does not start itself, and returns the settings that name them.</summary>
    protected virtual Task<string[]> StartClusterAsync() => Task.FromResult<string[]>([]);

    /// <summary>Waits for a matching snapshot. It wakes only on <see cref="IFleet.Changed"/>, which tests that event too.</summary>
    internal async Task<FleetState> UntilAsync(string what, Func<FleetState, bool> condition)
    {
        var found = new TaskCompletionSource<FleetState>(TaskCreationOptions.RunContinuationsAsynchronously);
        void Check() => _ = Fleet.State is var state && condition(state) && found.TrySetResult(state);
        Fleet.Changed += Check;
        try
        {
            Check();
            await Eventually.EndsAsync(what, found.Task);
            return await found.Task;
        }
        finally
        {
            Fleet.Changed -= Check;
        }
    }

    private static string Describe(FleetState state) => string.Join('\n', (string[])
    [
        $"epoch {state.Map.Epoch}, meta leader {state.MetaLeader}, halted: {state.Halted}",
        .. state.Nodes.Select(node => $"{node.Member.Name} ({node.Id}): {node.Health}"),
        .. state.Map.Shards.Select(shard => $"{shard.Id}: leader {state.ClaimedLeaderOf(shard.Id)}, preferred {shard.PreferredLeader}"),
        .. state.Migrations.Select(move => $"migration {move.Id} of segment {move.Segment}: {move.Log.LastOrDefault()}"),
        .. state.Integrity.Shards.Select(check => check.ToString()),
    ]);
}

public sealed class AgentFleetHost() : FleetHost("LocalCluster:Nodes=3", "LocalCluster:BasePort=0", "Fleet:PollMs=200");

public sealed class SimulatedFleetHost() : FleetHost(
    "Fleet:Kind=simulated", "Simulated:Nodes=3", "Simulated:Segments=64", "Simulated:Days=1", "Simulated:NodeGigabytes=0.01");

public sealed class ValkeyFleetHost() : EngineFleetHost(Engine.Valkey);

public sealed class RedisFleetHost() : EngineFleetHost(Engine.Redis8);

public abstract class EngineFleetHost(Engine engine) : FleetHost("Fleet:Kind=redis", "Redis:AllowMoves=true", "Redis:PollMs=250")
{
    private EngineCluster? cluster;

    public override string? Missing =>
        EnginePrograms.Find(engine) is null ? $"This suite needs Linux and {engine}. See docs/design/testing.md." : null;

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await (cluster?.DisposeAsync() ?? ValueTask.CompletedTask);
        GC.SuppressFinalize(this);
    }

    protected override async Task<string[]> StartClusterAsync()
    {
        cluster = await EngineCluster.StartAsync(engine);
        return [$"Redis:Seeds={cluster.A.Name}"];
    }
}
