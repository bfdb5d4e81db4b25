using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>Makes a new data folder from a backup. Work that was in progress is ended, because the cluster has changed since.</summary>
internal static class StateRestore
{
    public const string Reason = "the control plane was restored from a backup";

    /// <summary>The subfolder in which a restore prepares its files. One that was killed leaves it behind.</summary>
    public const string Staging = "restore.partial";

    private const string By = "command line";

    /// <exception cref="StartupException">The folder exists and is not empty.</exception>
    public static void RequireEmpty(string path)
    {
        var entries = Directory.Exists(path) ? Directory.GetFileSystemEntries(path) : [];
        if (File.Exists(path) || entries.Any(entry => Path.GetFileName(entry) != "lost+found"))
        {
            throw new StartupException($"--data {path} is not an empty folder. Name a new one: a restore never overwrites state.");
        }
    }

    /// <param name="path">Has passed <see cref="RequireEmpty"/>.</param>
    /// <param name="endFleetWork">Ends what a fleet has stored of its own work in progress.</param>
    public static async Task RunAsync(
        BackupFile backup, string path, WebhookChoice webhooks, Func<IDbContextFactory<ControlPlaneDb>, Task> endFleetWork,
        TimeProvider time, CancellationToken cancellation)
    {
        // Inside the folder, which may be a mount point.
        var staging = Path.Combine(path, Staging);
        PrivateFolder.Create(path);
        PrivateFolder.Create(staging);
        try
        {
            await ExtractAsync(backup, staging, cancellation);
            await PrepareAsync(backup.Summary.Header, staging, webhooks, endFleetWork, time, cancellation);

            // The database goes last: a folder that has it is complete.
            foreach (var entry in Directory.GetFileSystemEntries(staging).OrderBy(e => e.EndsWith(".db", StringComparison.Ordinal)))
            {
                Directory.Move(entry, Path.Combine(path, Path.GetFileName(entry)));
            }

            PrivateFile.SyncFolder(path);
        }
        finally
        {
            Directory.Delete(staging, recursive: true);
        }
    }

    /// <summary>Restores into an empty PostgreSQL database, by way of a temporary folder.</summary>
    public static async Task RunAsync(
        BackupFile backup, PostgresDatabase database, WebhookChoice webhooks, Func<IDbContextFactory<ControlPlaneDb>, Task> endFleetWork,
        TimeProvider time, CancellationToken cancellation)
    {
        var staging = Directory.CreateTempSubdirectory("shardconsole-restore-");
        try
        {
            await ExtractAsync(backup, staging.FullName, cancellation);
            await PrepareAsync(backup.Summary.Header, staging.FullName, webhooks, endFleetWork, time, cancellation);
            using var folder = DataFolder.Open(staging.FullName, exclusive: false);
            StateCopy.ToPostgres(folder, database, cancellation);
        }
        finally
        {
            staging.Delete(recursive: true);
        }
    }

    private static async Task ExtractAsync(BackupFile backup, string staging, CancellationToken cancellation)
    {
        FileStream? file = null;
        try
        {
            await foreach (var frame in backup.ReadStateAsync(cancellation))
            {
                if (frame.Kind == FrameKind.FileData)
                {
                    await file!.WriteAsync(frame.Payload, cancellation);
                    continue;
                }

                Finish(file);
                var target = Path.Combine(staging, frame.As<StateFile>().Name);
                PrivateFolder.Create(Path.GetDirectoryName(target)!);
                file = PrivateFile.Create(target);
            }

            Finish(file);
        }
        finally
        {
            file?.Dispose();
        }
    }

    private static void Finish(FileStream? file)
    {
        if (file is not null)
        {
            PrivateFile.Sync(file);
            PrivateFile.SyncFolder(Path.GetDirectoryName(file.Name)!);
            file.Dispose();
        }
    }

    private static async Task PrepareAsync(
        BackupHeader header, string staging, WebhookChoice webhooks, Func<IDbContextFactory<ControlPlaneDb>, Task> endFleetWork,
        TimeProvider time, CancellationToken cancellation)
    {
        using var folder = DataFolder.Open(staging, exclusive: false);

        // With our own nodes the folder stays unbound, so it adopts the cluster that it finds: the old one or a new one.
        _ = folder.Bind(header.HasKeys ? "" : header.ClusterId, header.SegmentCount);

        await using var services = new ServiceCollection().AddData(folder).BuildServiceProvider();
        var databases = services.GetRequiredService<IDbContextFactory<ControlPlaneDb>>();
        await using var db = await databases.CreateDbContextAsync(cancellation);
        try
        {
            DataRegistration.Migrate(folder);
            var disabled = await RestoredWebhooks.ApplyAsync(db, webhooks, cancellation);
            await endFleetWork(databases);
            await EndPlansAsync(db, header.CreatedAt, cancellation);
            _ = await db.WebhookDeliveries.Where(d => d.State == "waiting").ExecuteDeleteAsync(cancellation);
            using var audit = new AuditTrail(databases, time);
            var detail = $"taken {header.CreatedAt:u}{(disabled.Count > 0 ? $"; webhooks disabled: {string.Join(", ", disabled)}" : "")}";
            await audit.SaveWithAsync(db, [new AuditEntry(By, "backup-restored", "backup", detail)], cancellation);
        }
        finally
        {
            // Closing the last connection moves the write-ahead log into the file.
            SqliteConnection.ClearPool((SqliteConnection)db.Database.GetDbConnection());
        }
    }

    private static async Task EndPlansAsync(ControlPlaneDb db, DateTimeOffset takenAt, CancellationToken cancellation)
    {
        var open = PlanStates.Open.Select(state => (byte)state).ToList();
        foreach (var plan in await db.Plans.Include(p => p.Log).Where(p => open.Contains(p.State)).ToListAsync(cancellation))
        {
            plan.State = (byte)(plan.State == (byte)PlanState.Running ? PlanState.Halted : PlanState.Stale);
            (plan.Version, plan.Held) = (plan.Version + 1, null);

            // The plan's log is in model time, which may run ahead.
            var at = plan.Log.Select(entry => entry.At).Append(takenAt).Max();
            plan.Log.Add(new PlanLogRow { At = at, State = plan.State, By = By, Reason = Reason });
        }

        // Otherwise the rollout would cancel or follow whichever migrations have the same ids in the new cluster.
        var started = db.Plans.Where(p =>
            p.State == (byte)PlanState.Running || p.State == (byte)PlanState.Halted || p.State == (byte)PlanState.Failed);
        _ = await db.PlanMoves.Where(m => m.Outcome == null && started.Any(p => p.Hash == m.PlanHash))
            .ExecuteUpdateAsync(set => set.SetProperty(m => m.Outcome, MoveOutcome.Cancelled), cancellation);
    }
}
