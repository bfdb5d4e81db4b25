using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Hosting.Jobs;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>
/// The fleet for a real cluster with its database and load intake, in this process and without the rest of the control plane.
/// </summary>
internal sealed class Steering : IAsyncDisposable
{
    private static readonly TimeSpan Guard = TimeSpan.FromMinutes(2);

    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("shardconsole-steering-");
    private readonly DataFolder folder;
    private IHost? host;
    private int plans;

    public Steering(EngineCluster cluster, Action<RedisOptions>? configure = null)
    {
        Options = new RedisOptions { Seeds = cluster.A.Name, AllowMoves = true, PollMs = 1000 };
        configure?.Invoke(Options);
        folder = DataFolder.Open(directory.FullName, exclusive: true);
        File.WriteAllBytes(folder.DatabasePath, EmptyDatabase.Bytes);
    }

    public RedisOptions Options { get; }

    public ControlPlane.Platform.Election.LeaseTerm? Term { get; init; }

    public SettingsValues Settings { get; set; } = new() { ComfortZone = 0.7 };

    public ConcurrentQueue<LoadReport> Reports { get; } = new();

    public RedisFleet Fleet => Get<RedisFleet>();

    public FleetState State => Fleet.State;

    /// <summary>Starts, and waits until it has seen the cluster.</summary>
    public static async Task<Steering> StartAsync(EngineCluster cluster, Action<RedisOptions>? configure = null)
    {
        var steering = new Steering(cluster, configure);
        await steering.StartAsync();
        await steering.UntilAsync("the cluster is known", state => state.ClusterId.Length > 0);
        return steering;
    }

    public T Get<T>()
        where T : notnull => host!.Services.GetRequiredService<T>();

    public async Task StartAsync()
    {
        await StopAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<IHostLifetime, NoSignals>()
            .AddModelClock(
            new ModelClock(TimeProvider.System, ModelClockAnchor.LoadOrCreate(folder.Documents, TimeProvider.System.GetUtcNow(), 1)))
            .AddData(folder).AddHistory(new HistoryOptions()).AddSingleton(new IntakeOptions { LiveSeconds = 2 }).AddSingleton<LoadIntake>()
            .AddSingleton<ILoadSink>(provider => provider.GetRequiredService<LoadIntake>())
            .AddSingleton<KeyGroupCache>().AddSingleton<ClientHistory>().AddSingleton<TermsSource>().AddSingleton<EpisodeStore>()
            .AddSingleton<SegmentUseSource>(_ => Task.FromResult(SegmentUse.None))
            .AddSingleton<Func<SettingsValues>>(() => Settings).AddRedisFleet(Options, new FleetOptions());

        // The gate's inputs. No plan is stored, so none needs access patterns.
        builder.Services.AddSettings().AddSingleton(new SettingsStart(new(), new(), new(), new(), new())).AddSingleton<AuditTrail>()
            .AddSingleton<PlanGates>().AddSingleton(provider => new PlanStore(
                provider.GetRequiredService<IDbContextFactory<ControlPlaneDb>>(), new(), provider.GetRequiredService<AuditTrail>(),
                provider.GetRequiredService<IFleet>(), null!));
        _ = Term is null ? null : builder.Services.AddSingleton(Term);
        host = builder.Build();
        Get<ILoadSink>().Taken += Reports.Enqueue;
        await host.StartAsync();
    }

    public async Task StopAsync()
    {
        await (host?.StopAsync() ?? Task.CompletedTask);
        host?.Dispose();
        host = null;
    }

    public FleetNode Node(EngineServer server) => State.Nodes.Single(n => n.ServerId == server.Id);

    public ServerExplanation Explain(EngineServer server) => Get<TermsSource>().Current.Explain(server.Name)!;

    public ShardId ShardOf(EngineServer server) => Node(server).Replicas.Single().Shard;

    /// <summary>Requests the move of the segment that holds a slot, and returns its migration's id.</summary>
    public async Task<ulong> MoveAsync(int slot, EngineServer to, bool acceptFewerCopies = false)
    {
        await UntilAsync("the target has a shard", state => state.Nodes.Any(n => n.ServerId == to.Id && n.Replicas.Count > 0));
        var answer = await TryMoveAsync(slot, ShardOf(to), acceptFewerCopies);
        Assert.True(answer.Accepted, answer.Detail);
        return answer.Id;
    }

    public async Task<FleetAnswer> TryMoveAsync(int slot, ShardId to, bool acceptFewerCopies = false)
    {
        var segment = State.Layout.SegmentOf(slot);
        var move = new StartMigration($"{++plans:x64}", 1, segment, State.Map.OwnerOf(segment), to, "test", "test");
        await (acceptFewerCopies ? Fleet.AcceptFewerCopiesAsync(move.PlanHash, default) : Task.CompletedTask);
        return Assert.Single(await Fleet.StartMovesAsync([move], default));
    }

    public Task<FleetAnswer> ChangeAsync(ulong move, MoveChange change) => Fleet.ChangeMoveAsync(move, change, "test", "test", default);

    public async Task<MigrationStatus> UntilAsync(ulong move, string what, Func<MigrationStatus, bool> condition)
    {
        var state = await UntilAsync(what, state => state.Migrations.Any(m => m.Id == move && (condition(m) || m.Phase.IsEnded())));
        var found = state.Migrations.Single(m => m.Id == move);
        Assert.True(condition(found), $"The move ended before {what}.\n{Describe(state)}");
        return found;
    }

    public Task<MigrationStatus> DoneAsync(ulong move) => UntilAsync(move, "it is done", m => m.Phase == MigrationPhase.Done);

    /// <summary>Waits until the move is aborted, and returns the reason.</summary>
    public async Task<string> AbortedAsync(ulong move) =>
        (await UntilAsync(move, "it is aborted", m => m.Phase == MigrationPhase.Aborted)).Log[^1].Reason;

    public Task<MigrationStatus> WaitsAsync(ulong move, string forWhat) =>
        UntilAsync(move, $"it waits for \"{forWhat}\"", m => m.WaitingFor?.Contains(forWhat, StringComparison.Ordinal) == true);

    /// <summary>Waits for so many further reports of a server, and returns them.</summary>
    public async Task<List<LoadReport>> ReportsAsync(EngineServer server, int count)
    {
        var (node, since) = (Node(server).Id, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
        IEnumerable<LoadReport> Fresh() => Reports.Where(r => r.Node == node && r.BucketUnixMs >= since);
        await UntilAsync($"{server.Name} has reported", _ => Fresh().Count() >= count);
        return [.. Fresh()];
    }

    public async Task<FleetState> UntilAsync(string what, Func<FleetState, bool> condition, Func<string>? evidence = null)
    {
        var found = new TaskCompletionSource<FleetState>(TaskCreationOptions.RunContinuationsAsynchronously);
        void Check() => _ = State is var state && condition(state) && found.TrySetResult(state);
        Fleet.Changed += Check;
        try
        {
            Check();
            return await found.Task.WaitAsync(Guard);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"Waited {Guard.TotalSeconds:0} s until {what}.\n{evidence?.Invoke()}\n{Describe(State)}");
        }
        finally
        {
            Fleet.Changed -= Check;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        folder.Dispose();
        directory.Delete(recursive: true);
    }

    private static string Describe(FleetState state) => string.Join('\n', state.Migrations
        .SelectMany(m => m.Log.Select(e => $"{m.Id} {e.Phase}: {e.Reason}").Append($"{m.Id} waits for: {m.WaitingFor}"))
        .Concat(state.Alerts.Select(a => a.Detail)).Concat(state.Nodes.Select(n => $"{n.Member.Name} {n.Health}"))
        .Append(state.AdviceOnly));

    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
