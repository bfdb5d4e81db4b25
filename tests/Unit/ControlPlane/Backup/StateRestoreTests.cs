using System.Collections.Immutable;
using System.IO.Pipelines;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Backup;

public sealed class StateRestoreTests : IDisposable
{
    private readonly PlanWorld world = new();
    private readonly DirectoryInfo scratch = Directory.CreateTempSubdirectory("shardconsole-restore-");
    private readonly StringWriter error = new();

    private string Saved => Path.Combine(scratch.FullName, "backup");

    private string Data => Path.Combine(scratch.FullName, "data");

    public void Dispose()
    {
        world.Dispose();
        scratch.Delete(recursive: true);
    }

    [Fact]
    public async Task The_state_returns_without_sessions_and_with_its_plans_ended_and_fits_a_new_cluster()
    {
        var (waiting, running) = (await world.ProposeAsync(PlanWorld.Of("a", 0)), await world.ProposeAsync(PlanWorld.Of("b", 2)));
        await using (var source = world.Database.CreateDbContext())
        {
            (await source.Plans.SingleAsync(p => p.Hash == waiting.Id)).State = (byte)PlanState.Scheduled;
            (await source.Plans.SingleAsync(p => p.Hash == running.Id)).State = (byte)PlanState.Running;
            source.Users.Add(new UserRow { Id = 1, Name = "ann" });
            source.Sessions.Add(new SessionRow { UserId = 1, Device = "a-session" });
            await source.SaveChangesAsync();
        }

        var keyRing = Directory.CreateDirectory(Path.Combine(world.Database.Folder.Path, "keys"));
        await File.WriteAllTextAsync(Path.Combine(keyRing.FullName, "key-1.xml"), "<key/>");
        await SaveAndRestoreAsync("old-cluster", new FakeShards());

        using var folder = DataFolder.Open(Data, exclusive: true);
        await using var services = new ServiceCollection().AddData(folder).BuildServiceProvider();
        var databases = services.GetRequiredService<IDbContextFactory<ControlPlaneDb>>();
        await using var db = await databases.CreateDbContextAsync();
        using var audit = new AuditTrail(databases, world.Real);
        Assert.Equal("ann", (await db.Users.SingleAsync()).Name);
        Assert.DoesNotContain("a-session", await File.ReadAllTextAsync(Saved));
        Assert.Equal([(byte)PlanState.Stale, (byte)PlanState.Halted], await db.Plans.Select(p => p.State).OrderBy(s => s).ToListAsync());
        Assert.Equal("cancelled", (await db.PlanMoves.SingleAsync(m => m.PlanHash == running.Id)).Outcome);
        Assert.Equal(["backup-restored", "backup-started"], (await audit.ListAsync(0, 2, default)).Select(row => row.Action));
        Assert.True((await audit.VerifyAsync(default)).Intact);
        Assert.Equal("<key/>", await File.ReadAllTextAsync(Path.Combine(Data, "keys", "key-1.xml")));
        Assert.Null(folder.Bind("new-cluster", FakeShards.SegmentCount));

        Assert.Equal(2, await CommandLine.RunAsync(["restore", Saved, "--data", Data], error));
        Assert.Contains("is not an empty folder", error.ToString());
    }

    [Fact]
    public async Task The_state_of_a_Redis_Cluster_stays_bound_to_it_and_its_queued_moves_are_aborted()
    {
        var (layout, queued) = (SlotLayout.Even(FakeShards.SegmentCount), new PhaseEntry(MigrationPhase.Preparing, 0, "", 0, ""));
        var move = new SlotMove(1, "plan", 1, default, layout.SlotsOf(default), FakeShards.First, FakeShards.Second, [queued]);
        var empty = new Ledger(new ClusterRecord("redis-1"), layout, ImmutableSortedDictionary<ulong, SlotMove>.Empty);
        await new RedisJournal(world.Database).SaveAsync(null, empty.With(move));

        await SaveAndRestoreAsync("redis-1", snapshots: null);

        using var folder = DataFolder.Open(Data, exclusive: true);
        await using var services = new ServiceCollection().AddData(folder).BuildServiceProvider();
        var ledger = await new RedisJournal(services.GetRequiredService<IDbContextFactory<ControlPlaneDb>>()).LoadAsync(default);
        Assert.Equal(("redis-1", MigrationPhase.Aborted), (folder.ClusterId, ledger!.Moves[1].Phase));
    }

    [Theory]
    [InlineData("keep", true)]
    [InlineData("disable", false)]
    public async Task Enabled_webhooks_are_restored_only_with_the_operators_choice(string choice, bool isEnabled)
    {
        await using (var source = world.Database.CreateDbContext())
        {
            source.Webhooks.AddRange(new WebhookRow { Name = "pager", Enabled = true }, new WebhookRow { Name = "retired" });
            await source.SaveChangesAsync();
        }

        await SaveAsync("redis-1", snapshots: null);

        Assert.Equal(2, await CommandLine.RunAsync(["restore", Saved, "--data", Data], error));
        Assert.Contains("would notify these webhooks: pager. ", error.ToString());
        Assert.Equal(0, await CommandLine.RunAsync(["restore", Saved, "--data", Data, "--webhooks", choice], error));

        using var folder = DataFolder.Open(Data, exclusive: true);
        await using var services = new ServiceCollection().AddData(folder).BuildServiceProvider();
        await using var db = await services.GetRequiredService<IDbContextFactory<ControlPlaneDb>>().CreateDbContextAsync();
        Assert.Equal([isEnabled, false], await db.Webhooks.OrderBy(w => w.Name).Select(w => w.Enabled).ToListAsync());
    }

    [Fact]
    public async Task A_second_backup_is_refused_until_the_client_of_the_first_has_gone()
    {
        var (job, stalled) = (Job(snapshots: null), new Pipe(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1)));
        using var disconnect = new CancellationTokenSource();
        var first = job.RunAsync("ann", () => stalled.Writer.AsStream(), disconnect.Token);
        _ = await stalled.Reader.ReadAsync();

        Assert.Equal("backup-running", (await job.RunAsync("bob", () => Stream.Null, default)).Code);
        await disconnect.CancelAsync();

        Assert.Equal(BackupJob.Failed, (await first).Code);
        Assert.True((await job.RunAsync("bob", () => Stream.Null, default)).Done);
        Assert.Equal(
            ["bob backup-sent", "bob backup-started", "ann backup-failed", "ann backup-started"],
            (await world.Audit.ListAsync(0, 9, default)).Select(row => $"{row.By} {row.Action}"));
    }

    private BackupJob Job(IShardSnapshots? snapshots) =>
        new(world.Fleet, world.Database.Folder, world.Audit, world.Real, NullLogger<BackupJob>.Instance, snapshots);

    private async Task SaveAndRestoreAsync(string clusterId, FakeShards? snapshots)
    {
        await SaveAsync(clusterId, snapshots);
        Assert.True(await CommandLine.RunAsync(["restore", Saved, "--data", Data], error) == 0, error.ToString());
    }

    private async Task SaveAsync(string clusterId, FakeShards? snapshots)
    {
        Assert.Null(world.Database.Folder.Bind(clusterId, FakeShards.SegmentCount));
        world.Fleet.State = world.Fleet.State with { Map = new FakeShards().Map };
        await using var file = File.Create(Saved);
        Assert.True((await Job(snapshots).RunAsync("ann", () => file, default)).Done);
    }
}
