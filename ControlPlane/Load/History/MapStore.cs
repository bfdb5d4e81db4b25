using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>Stores the history of the shard map: the whole map in the first row, and differences after it. One caller at a time.</summary>
internal sealed class MapStore(IDbContextFactory<ControlPlaneDb> databases)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    private MapTimeline? stored;

    /// <summary>Returns null if nothing is stored.</summary>
    /// <exception cref="InvalidDataException">A row is damaged.</exception>
    public async Task<MapTimeline?> LoadAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var (versions, seenUntil) = (new List<MapVersion>(), default(DateTimeOffset));
        MapCursor? map = null;
        await foreach (var row in db.MapHistory.AsNoTracking().OrderBy(r => r.At).AsAsyncEnumerable().WithCancellation(cancellation))
        {
            var body = Read(row);
            map ??= new MapCursor(body.Map ?? throw Damaged(row, null));
            map.Apply(body.Version);
            versions.Add(body.Version);
            seenUntil = row.SeenUntil;
        }

        return stored = map is null ? null : new MapTimeline(map.ToSnapshot(), [.. versions], seenUntil);
    }

    /// <summary>Writes what was added or trimmed since the last call. It can be repeated after a commit with an unknown outcome.</summary>
    public async Task SaveAsync(MapTimeline timeline, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellation);
        var (first, last) = (timeline.Versions[0], timeline.Versions[^1]);
        if (first.At != stored?.Start)
        {
            await db.MapHistory.Where(row => row.At <= first.At).ExecuteDeleteAsync(cancellation);
            db.MapHistory.Add(RowOf(first, timeline.At(first.At)));
        }

        var written = stored?.ChangedAt > first.At ? stored.Versions[^1].At : first.At;
        await db.MapHistory.Where(row => row.At > written).ExecuteDeleteAsync(cancellation);
        db.MapHistory.AddRange(timeline.Versions.Skip(timeline.CountUntil(written)).Select(version => RowOf(version, null)));
        await db.SaveChangesAsync(cancellation);
        await db.MapHistory.Where(row => row.At == last.At)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.SeenUntil, timeline.SeenUntil), cancellation);
        await transaction.CommitAsync(cancellation);
        stored = timeline;
    }

    private static MapHistoryRow RowOf(MapVersion version, MapSnapshot? map) =>
        new() { At = version.At, SeenUntil = version.At, Body = JsonSerializer.Serialize(new Body(version, map), Json) };

    private static Body Read(MapHistoryRow row)
    {
        try
        {
            return JsonSerializer.Deserialize<Body>(row.Body, Json) is { Version: not null } body ? body : throw Damaged(row, null);
        }
        catch (JsonException e)
        {
            throw Damaged(row, e);
        }
    }

    private static InvalidDataException Damaged(MapHistoryRow row, Exception? cause) => new(
        $"The row of table map_history with At = {row.At.ToUnixTimeMilliseconds()} is damaged, so the shard map is not recorded. "
        + "Restore a backup, or delete that row and all later ones.", cause);

    private sealed record Body(MapVersion Version, MapSnapshot? Map);
}
