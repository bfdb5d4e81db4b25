using Hangfire;
using Hangfire.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Load.AccessLog;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Unit.ControlPlane.Contracts.Fleet;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Import;

public sealed class ImportQueueTests : IDisposable
{
    private readonly TestDatabase database = new();

    public void Dispose() => database.Dispose();

    [Fact]
    public async Task A_database_that_cannot_be_written_delays_an_import_and_ends_nothing()
    {
        var (time, fleet, options, jobs) = (new WatchedTime(), new FakeFleet(), new HistoryOptions(), new Jobs());
        var (clock, table, store) = (new ModelClock(time, ModelClockAnchor.Fresh(TestClock.Start, 1)), new FrameTable(database), new ImportStore(database));
        fleet.Set(Reports.State());
        using var history = new HistoryStore(table, options, clock);
        await history.StartAsync(64, default);
        var intake = new LoadIntake(fleet, history, database, new IntakeOptions(), clock, time);
        database.Folder.Documents.WriteText("imports/1.log", $"{TestClock.Start.AddHours(-1).ToUnixTimeSeconds()},k,GET\n");
        var row = await store.AddAsync("a.csv", ImportStore.Running, new ImportSettings(), 1, "ann", TestClock.Start, default);
        await store.StoredAsync(row.Id, "1.log", 1, default);
        await ExecuteAsync("CREATE TRIGGER full BEFORE UPDATE ON imports BEGIN SELECT RAISE(FAIL, 'database or disk is full'); END");

        using var queue = new ImportQueue(store, table, history, options, intake, new PatternKeeper(new PatternOptions(), intake), database.Folder, clock, jobs, time, NullLogger<ImportQueue>.Instance);
        await queue.StartAsync(default);

        // The first wait is for the cluster, which is known. The second one begins when the import could not be claimed.
        await time.NextWaitAsync();
        var pause = time.NextWaitAsync();
        Assert.Same(pause, await Task.WhenAny(pause, queue.ExecuteTask!));
        await ExecuteAsync("DROP TRIGGER full");
        time.Advance(await pause);

        await Task.WhenAny(jobs.Triggered.Task, queue.ExecuteTask!);
        Assert.Equal(ImportStore.Done, store.List(1).Single().State);
        await queue.StopAsync(default);
    }

    private async Task ExecuteAsync(string sql)
    {
        await using var db = database.CreateDbContext();
        await db.Database.ExecuteSqlRawAsync(sql, TestContext.Current.CancellationToken);
    }

    private sealed class Jobs : IRecurringJobManager
    {
        public TaskCompletionSource Triggered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void AddOrUpdate(string recurringJobId, Job job, string cronExpression, RecurringJobOptions options)
        {
        }

        public void Trigger(string recurringJobId) => Triggered.TrySetResult();

        public void RemoveIfExists(string recurringJobId)
        {
        }
    }
}
