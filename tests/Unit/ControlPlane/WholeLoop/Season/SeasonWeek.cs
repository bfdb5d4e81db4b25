using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Season;

/// <summary>What a control plane holds and costs at the end of a week.</summary>
/// <param name="Sizes">The rows of each table, the bytes of each document, and the bytes of the managed heap.</param>
/// <param name="Error">The absolute error of the segments' forecasts an hour ahead, as a share of their load.</param>
internal sealed record SeasonWeek(int Number, Dictionary<string, long> Sizes, double Error)
{
    public const string Heap = "heap", HourFrames = "Frames by hour";

    public const string Header =
        "WEEK      heap MB  process MB  database MB  forecast ms  overview ms  plans ms  capacity ms  heatmap ms  quality ms  error %";

    public required string Line { get; init; }

    public static async Task<SeasonWeek> MeasureAsync(int number, ScalingLoop loop, double error)
    {
        var (plane, now) = (loop.Plane, loop.Now);
        double[] times =
        [
            await TimeAsync(plane.ForecastAsync),
            await TimeAsync(() => plane.Get<IClusterQueries>().OverviewAsync(default)),
            await TimeAsync(() => loop.PlansAsync()),
            await TimeAsync(() => plane.Get<ICapacityQueries>().ReportAsync(null, default)),
            await TimeAsync(() =>
                plane.Get<IHistoryReader>().ReadAsync(LoadMetric.Cpu, now.AddDays(-7), now, TimeSpan.FromHours(1), default)),
            await TimeAsync(() => plane.Get<IQualityReader>().QualityAsync(LoadMetric.Cpu, now.AddDays(-7), now, null, default)),
        ];
        await using var db = await plane.Get<IDbContextFactory<ControlPlaneDb>>().CreateDbContextAsync();
        var sizes = await CountRowsAsync(db);
        var documents = plane.Get<DataFolder>().Documents;
        foreach (var name in documents.List("").Where(name => !name.StartsWith(DataFolder.DatabaseName, StringComparison.Ordinal)))
        {
            await using var content = documents.OpenRead(name);
            using var copy = new MemoryStream();
            await (content?.CopyToAsync(copy) ?? Task.CompletedTask);
            sizes[name] = copy.Length;
        }

        var bytes = await NumberAsync(db, db.Database.IsSqlite()
            ? "SELECT page_count * page_size FROM pragma_page_count(), pragma_page_size()" : "SELECT pg_database_size(current_database())");
        sizes[Heap] = GC.GetTotalMemory(forceFullCollection: true);
        return new SeasonWeek(number, sizes, error)
        {
            Line = $"WEEK {number,2}{sizes[Heap] / 1e6,10:0.0}{Environment.WorkingSet / 1e6,12:0}{bytes / 1e6,13:0.0}{times[0],13:0}"
                + $"{times[1],13:0}{times[2],10:0}{times[3],13:0}{times[4],12:0}{times[5],12:0}{100 * error,9:0.00}",
        };
    }

    private static async Task<Dictionary<string, long>> CountRowsAsync(ControlPlaneDb db)
    {
        var rows = new Dictionary<string, long>();
        foreach (var table in db.Model.GetEntityTypes().Select(type => (Schema: type.GetSchema(), Name: type.GetTableName()!)))
        {
            var schema = table.Schema is null ? "" : $"\"{table.Schema}\".";
            rows[table.Name] = await NumberAsync(db, $"SELECT count(*) FROM {schema}\"{table.Name}\"");
        }

        rows[HourFrames] = await db.Frames.CountAsync(frame => frame.Tier == (byte)HistoryTier.Hour);
        rows[db.Frames.EntityType.GetTableName()!] -= rows[HourFrames];
        return rows;
    }

    private static async Task<long> NumberAsync(ControlPlaneDb db, string query)
    {
        await db.Database.OpenConnectionAsync();
        await using var command = db.Database.GetDbConnection().CreateCommand();
#pragma warning disable CA2100 // The names come from the model.
        command.CommandText = query;
#pragma warning restore CA2100
        return (long)(await command.ExecuteScalarAsync())!;
    }

    private static async Task<double> TimeAsync(Func<Task> work)
    {
        var began = TimeProvider.System.GetTimestamp();
        await work();
        return TimeProvider.System.GetElapsedTime(began).TotalMilliseconds;
    }
}
