using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// The table of frames, by plain commands: thousands of blobs are read and written at once, which change tracking would double.
/// The commands are those that SQLite and PostgreSQL share.
/// </summary>
internal sealed class FrameTable(IDbContextFactory<ControlPlaneDb> databases)
{
    /// <summary>Row of the settings that holds the sources' version. Persisted.</summary>
    private const string VersionName = "history-sources";

    // Listed, so that the query can use the primary key.
    private static readonly string AllMetrics = string.Join(", ", Enumerable.Range(1, (int)UnservedCpu.Metric));

    /// <summary>Grows with each transaction that changes frames of a source other than the measured one, whichever program makes it. 0 before the first.</summary>
    public long ReadSourcesVersion() => long.Parse(ReadSetting(VersionName) ?? "0", CultureInfo.InvariantCulture);

    /// <inheritdoc cref="SourceScale.Read"/>
    public Dictionary<long, SourceScale> ReadScales() => SourceScale.Parse(ReadSetting(SourceScale.SettingName));

    /// <summary>Replaces the scales of all sources, and raises the sources' version in the same transaction.</summary>
    public async Task WriteScalesAsync(Dictionary<long, SourceScale> scales, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellation);
        await db.Database.ExecuteSqlAsync(
            $"""
            INSERT INTO settings ("Name", "Value") VALUES ({SourceScale.SettingName}, {JsonSerializer.Serialize(scales)})
            ON CONFLICT ("Name") DO UPDATE SET "Value" = excluded."Value"
            """,
            cancellation);
        await RaiseVersionAsync(db, cancellation);
        await transaction.CommitAsync(cancellation);
    }

    /// <summary>Frames of a metric and tier that start in [from, to) (Unix seconds), of all sources, ascending by start.</summary>
    public async Task<List<FrameRow>> ReadAsync(HistoryTier tier, LoadMetric metric, long from, long to, CancellationToken cancellation)
    {
        var rows = new List<FrameRow>();
        await ScanAsync(tier, metric, from, to, rows.Add, cancellation);
        return rows;
    }

    /// <summary>The same frames, one at a time.</summary>
    public async Task ScanAsync(
        HistoryTier tier, LoadMetric metric, long from, long to, Action<FrameRow> take, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await db.Database.OpenConnectionAsync(cancellation);
        await using var command = db.Database.GetDbConnection().CreateCommand();
        command.CommandText =
            """SELECT "Start", "Source", "Data" FROM frames WHERE "Tier" = @tier AND "Metric" = @metric AND "Start" >= @from AND "Start" < @to ORDER BY "Start", "Source" """;
        Add(command, "@tier", (int)tier);
        Add(command, "@metric", (int)metric);
        Add(command, "@from", from);
        Add(command, "@to", to);
        await using var reader = await command.ExecuteReaderAsync(cancellation);
        while (await reader.ReadAsync(cancellation))
        {
            take(new FrameRow
            {
                Tier = (byte)tier,
                Metric = (byte)metric,
                Start = reader.GetInt64(0),
                Source = reader.GetInt64(1),
                Data = reader.GetFieldValue<byte[]>(2),
            });
        }
    }

    /// <summary>The measured frames of all metrics at one start (Unix seconds).</summary>
    public async Task<List<(LoadMetric Metric, byte[] Data)>> ReadMeasuredAsync(
        HistoryTier tier, long start, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await db.Database.OpenConnectionAsync(cancellation);
        await using var command = db.Database.GetDbConnection().CreateCommand();
        command.CommandText =
            $"""
            SELECT "Metric", "Data" FROM frames
            WHERE "Tier" = @tier AND "Metric" IN ({AllMetrics}) AND "Start" = @start AND "Source" = {HistoryColumns.Measured}
            """;
        Add(command, "@tier", (int)tier);
        Add(command, "@start", start);
        var frames = new List<(LoadMetric, byte[])>();
        await using var reader = await command.ExecuteReaderAsync(cancellation);
        while (await reader.ReadAsync(cancellation))
        {
            frames.Add(((LoadMetric)reader.GetInt32(0), reader.GetFieldValue<byte[]>(1)));
        }

        return frames;
    }

    /// <summary>When the history begins, Unix seconds; null if there is no frame. An hourly frame may begin before its first measurement.</summary>
    public async Task<long?> OldestAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var firsts = await db.Frames.GroupBy(f => f.Tier, (tier, frames) => new { Tier = tier, Start = frames.Min(f => f.Start) }).ToListAsync(cancellation);
        var oldest = firsts.MinBy(first => (first.Start, -first.Tier));
        foreach (var finer in firsts.OrderByDescending(first => first.Tier))
        {
            oldest = finer.Tier < oldest!.Tier && finer.Start < oldest.Start + ((HistoryTier)oldest.Tier).Seconds() ? finer : oldest;
        }

        return oldest?.Start;
    }

    /// <summary>Writes frames over those of the same key, and the state of the intake with them: both or neither.</summary>
    /// <param name="first">Runs in the same transaction, before the frames are written.</param>
    public async Task WriteAsync(
        IReadOnlyCollection<FrameRow> frames, IReadOnlyCollection<IntakeRow> intakes, CancellationToken cancellation, Func<ControlPlaneDb, Task>? first = null)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellation);
        await (first?.Invoke(db) ?? Task.CompletedTask);
        var connection = db.Database.GetDbConnection();
        await using (var command = connection.CreateCommand())
        {
            command.CommandText =
                """
                INSERT INTO frames ("Tier", "Metric", "Start", "Source", "Data") VALUES (@tier, @metric, @start, @source, @data)
                ON CONFLICT ("Tier", "Metric", "Start", "Source") DO UPDATE SET "Data" = excluded."Data"
                """;
            Add(command, "@tier", 0);
            Add(command, "@metric", 0);
            Add(command, "@start", 0L);
            Add(command, "@source", 0L);
            Add(command, "@data", Array.Empty<byte>());
            command.Transaction = Microsoft.EntityFrameworkCore.Storage.DbContextTransactionExtensions.GetDbTransaction(transaction);
            foreach (var frame in frames)
            {
                object[] values = [(int)frame.Tier, (int)frame.Metric, frame.Start, frame.Source, frame.Data];
                for (var i = 0; i < values.Length; i++)
                {
                    command.Parameters[i].Value = values[i];
                }

                await command.ExecuteNonQueryAsync(cancellation);
            }
        }

        foreach (var intake in intakes)
        {
            var at = intake.At.ToUnixTimeMilliseconds();
            await db.Database.ExecuteSqlAsync(
                $"""
                INSERT INTO intakes ("Node", "Boot", "Last", "Window", "At") VALUES ({intake.Node}, {intake.Boot}, {intake.Last}, {intake.Window}, {at})
                ON CONFLICT ("Node", "Boot") DO UPDATE SET "Last" = excluded."Last", "Window" = excluded."Window", "At" = excluded."At"
                """,
                cancellation);
        }

        if (frames.Any(f => f.Source != HistoryColumns.Measured))
        {
            await RaiseVersionAsync(db, cancellation);
        }

        await transaction.CommitAsync(cancellation);
    }

    /// <summary>Deletes frames of a tier that start before a moment (Unix seconds). Number deleted.</summary>
    public async Task<int> TrimAsync(HistoryTier tier, long before, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var number = (byte)tier;
        return await db.Frames.Where(f => f.Tier == number && f.Start < before).ExecuteDeleteAsync(cancellation);
    }

    /// <summary>Deletes all frames of a source other than the measured one. Number deleted.</summary>
    public async Task<int> RemoveAsync(long source, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(cancellation);
        var deleted = await db.Frames.Where(f => f.Source == source).ExecuteDeleteAsync(cancellation);
        if (deleted > 0)
        {
            await RaiseVersionAsync(db, cancellation);
        }

        await transaction.CommitAsync(cancellation);
        return deleted;
    }

    private static Task<int> RaiseVersionAsync(ControlPlaneDb db, CancellationToken cancellation) => db.Database.ExecuteSqlAsync(
        $"""
        INSERT INTO settings ("Name", "Value") VALUES ({VersionName}, '1')
        ON CONFLICT ("Name") DO UPDATE SET "Value" = CAST(CAST(settings."Value" AS BIGINT) + 1 AS TEXT)
        """,
        cancellation);

    private string? ReadSetting(string name)
    {
        using var db = databases.CreateDbContext();
        db.Database.OpenConnection();
        using var command = db.Database.GetDbConnection().CreateCommand();
        command.CommandText = """SELECT "Value" FROM settings WHERE "Name" = @name""";
        Add(command, "@name", name);
        return (string?)command.ExecuteScalar();
    }

    private static void Add(DbCommand command, string name, object value)
    {
        var parameter = command.CreateParameter();
        parameter.ParameterName = name;
        parameter.Value = value;
        command.Parameters.Add(parameter);
    }
}
