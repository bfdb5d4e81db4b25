using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Prometheus.Core;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.Prometheus;

/// <summary>How the import from Prometheus was divided among the segments. Persisted as JSON.</summary>
/// <param name="Import">The id of the import, which is also the source of its frames.</param>
/// <param name="Owners">The shard of each segment at the time of the import.</param>
/// <param name="LayoutSince">See <see cref="ShardHistory.LayoutSince"/>.</param>
/// <param name="IsRefined">It was divided by the shares of a whole measured day.</param>
internal sealed record Estimate(long Import, DateTimeOffset To, IReadOnlyList<int> Owners, long LayoutSince, bool IsRefined);

/// <summary>Stores the import from Prometheus, and what the command line must know of the cluster to make one.</summary>
internal sealed class EstimateStore(IDbContextFactory<ControlPlaneDb> databases, FrameTable table)
{
    private const string ClusterName = "prometheus-cluster", EstimateName = "prometheus-estimate";

    public async Task<WatchedCluster?> ReadClusterAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return await ReadAsync<WatchedCluster>(db, ClusterName, cancellation);
    }

    public async Task SaveClusterAsync(WatchedCluster cluster, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await SaveAsync(db, ClusterName, cluster, cancellation);
    }

    /// <summary>Null if there is none, or if its import was deleted.</summary>
    public async Task<Estimate?> ReadAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return await ReadAsync<Estimate>(db, EstimateName, cancellation) is { } estimate && await IsKeptAsync(db, estimate, cancellation)
            ? estimate : null;
    }

    /// <summary>The time that the stored import covers; null without one.</summary>
    public async Task<TimeSpan?> ReadSpanAsync(CancellationToken cancellation) => await ReadAsync(cancellation) is { } estimate
        ? estimate.To - (await new ImportStore(databases).FindAsync(estimate.Import, cancellation))?.From : null;

    /// <summary>The name of an imported query log that overlaps the time; the two would add up.</summary>
    public async Task<string?> FindOverlapAsync(PrometheusPreview preview, CancellationToken cancellation) =>
        (await new ImportStore(databases).ListLogsAsync(cancellation))
            .Find(log => log.From < preview.To && preview.From < log.To)?.FileName;

    /// <summary>Replaces the earlier import in one transaction, and returns the new one's id.</summary>
    public async Task<long> AddAsync(ImportLogRow row, Estimate estimate, List<FrameRow> frames, CancellationToken cancellation)
    {
        await table.WriteAsync(frames, [], cancellation, async db =>
        {
            if (await ReadAsync<Estimate>(db, EstimateName, cancellation) is { Import: var old })
            {
                await db.Frames.Where(frame => frame.Source == old).ExecuteDeleteAsync(cancellation);
                await db.Imports.Where(i => i.Id == old)
                    .ExecuteUpdateAsync(s => s.SetProperty(i => i.State, ImportStore.TakenBack), cancellation);
            }

            db.Imports.Add(row);
            await db.SaveChangesAsync(cancellation);
            frames.ForEach(frame => frame.Source = row.Id);
            await SaveAsync(db, EstimateName, estimate with { Import = row.Id }, cancellation);
        });
        return row.Id;
    }

    /// <summary>Overwrites the frames of the import, unless it was deleted or replaced meanwhile.</summary>
    public Task RefineAsync(Estimate estimate, List<FrameRow> frames, CancellationToken cancellation) =>
        table.WriteAsync(frames, [], cancellation, async db =>
        {
            if (await IsKeptAsync(db, estimate, cancellation))
            {
                await SaveAsync(db, EstimateName, estimate with { IsRefined = true }, cancellation);
            }
            else
            {
                frames.Clear();
            }
        });

    private static Task<bool> IsKeptAsync(ControlPlaneDb db, Estimate estimate, CancellationToken cancellation) =>
        db.Frames.AnyAsync(frame => frame.Source == estimate.Import, cancellation);

    private static async Task<T?> ReadAsync<T>(ControlPlaneDb db, string name, CancellationToken cancellation)
        where T : class => await db.Settings.AsNoTracking().FirstOrDefaultAsync(s => s.Name == name, cancellation) is { } row
            ? JsonSerializer.Deserialize<T>(row.Value) : null;

    private static Task<int> SaveAsync<T>(ControlPlaneDb db, string name, T value, CancellationToken cancellation) =>
        db.Database.ExecuteSqlAsync(
        $"""
        INSERT INTO settings ("Name", "Value") VALUES ({name}, {JsonSerializer.Serialize(value)})
        ON CONFLICT ("Name") DO UPDATE SET "Value" = excluded."Value"
        """,
        cancellation);
}
