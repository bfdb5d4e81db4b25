using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Stores the ledger in the control plane's database.</summary>
internal sealed class RedisJournal(IDbContextFactory<ControlPlaneDb> databases)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter<MigrationDialect>() },
    };

    // A connection can break after the server has committed. What is stored is then unknown, and the next save reads it first.
    private bool isInDoubt;

    /// <summary>Null if no cluster was adopted yet.</summary>
    /// <exception cref="StartupException">A row is damaged.</exception>
    public async Task<Ledger?> LoadAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        if (await db.RedisClusters.AsNoTracking().SingleOrDefaultAsync(cancellation) is not { } row)
        {
            return null;
        }

        try
        {
            var moves = (await db.SlotMoves.AsNoTracking().ToListAsync(cancellation)).Select(m => Read<SlotMove>(m.Body));
            return new Ledger(
                Read<ClusterRecord>(row.Body), SlotLayout.FromBytes(row.Layout), moves.ToImmutableSortedDictionary(m => m.Id, m => m));
        }
        catch (Exception e) when (e is JsonException or FormatException or ArgumentException)
        {
            throw new StartupException($"The journal of slot moves cannot be read ({e.Message}). Restore the data folder from a backup.");
        }
    }

    /// <summary>Commits the difference in one transaction.</summary>
    /// <param name="before">What is stored; null if nothing is.</param>
    public async Task SaveAsync(Ledger? before, Ledger after)
    {
        before = isInDoubt ? await LoadAsync(CancellationToken.None) : before;
        var stored = before?.Moves ?? ImmutableSortedDictionary<ulong, SlotMove>.Empty;
        var changed = after.Moves.Values.Where(m =>
            stored.GetValueOrDefault(m.Id) is not { } old || old with { Progress = m.Progress } != m).ToList();
        var removed = stored.Keys.Where(id => !after.Moves.ContainsKey(id)).ToList();
        var isClusterChanged = !ReferenceEquals(before?.Record, after.Record) || !ReferenceEquals(before?.Layout, after.Layout);
        if (changed.Count + removed.Count == 0 && !isClusterChanged)
        {
            return;
        }

        // Not cancellable: the ledger in memory has to know whether this was committed.
        await using var db = await databases.CreateDbContextAsync();
        if (isClusterChanged)
        {
            var row = new RedisClusterRow { Id = 1, Body = JsonSerializer.Serialize(after.Record, Json), Layout = after.Layout.ToBytes() };
            db.Entry(row).State = before is null ? EntityState.Added : EntityState.Modified;
        }

        foreach (var move in changed)
        {
            var row = new SlotMoveRow { Id = (long)move.Id, Body = JsonSerializer.Serialize(move, Json) };
            db.Entry(row).State = stored.ContainsKey(move.Id) ? EntityState.Modified : EntityState.Added;
        }

        db.RemoveRange(removed.Select(id => new SlotMoveRow { Id = (long)id }));
        await db.Database.OpenConnectionAsync();
        isInDoubt = true;
        await db.SaveChangesAsync();
        isInDoubt = false;
    }

    /// <summary>Why a save failed, with the remedy where it is known.</summary>
    public static string Explain(Exception failure) =>
        StorageFault.Explain(failure) ?? $"The journal cannot be written: {failure.GetBaseException().Message}";

    private static T Read<T>(string json) => JsonSerializer.Deserialize<T>(json, Json) ?? throw new JsonException("A row is empty.");
}
