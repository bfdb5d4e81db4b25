using System.CommandLine;
using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Dashboard.Pages.Timeline;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Timeline;
using ShardConsole.ControlPlane.Sharding.Timeline.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Bench;

/// <summary>The size of a month of the servers' history on SQLite, and the time to open a week of it.</summary>
internal static class TimelineBench
{
    private const int Servers = 60, Days = 31;

    public static Command Create()
    {
        var command = new Command("timeline", $"Stores a month of {Servers} servers with random figures and causes, and opens a week.");
        command.SetAction((_, cancellation) => RunAsync(cancellation));
        return command;
    }

    private static async Task RunAsync(CancellationToken cancellation)
    {
        using var database = new BenchDatabase();
        var (time, random) = (TimeProvider.System, new Random(1));
        var clock = new ModelClock(time, ModelClockAnchor.Fresh(time.GetUtcNow(), 1));
        await using var services = new ServiceCollection().AddLogging().AddTimeline().AddSingleton(time).AddSingleton(clock)
            .AddSingleton<IDbContextFactory<ControlPlaneDb>>(database).AddSingleton<HistoryOptions>().AddSingleton<IntakeOptions>()
            .AddSingleton<IFleet>(new SimulatedFleet(new SimulatedOptions(), MigrationLimits.Default, time))
            .AddSingleton<AuditTrail>().AddSingleton<IMapHistory, SteadyMap>().BuildServiceProvider();
        var (store, now) = (services.GetRequiredService<ServerHistoryStore>(), ServerFrame.Floor(clock.GetUtcNow(), 60));
        for (var start = now.AddDays(-Days); start < now; start = start.AddHours(12))
        {
            // Minutes that the retention would delete are not generated one by one.
            var step = now - start > store.Retention(1) ? 5 : 1;
            var frames = Enumerable.Range(0, 720 / step).Select(i => Frame(start.AddMinutes(i * step), step, random));
            await store.AppendAsync([.. frames], [], cancellation);
            await store.TrimAsync(start.AddHours(12), cancellation);
        }

        var seconds = new List<double>();
        for (var run = 0; run < 6; run++)
        {
            var began = time.GetTimestamp();
            var view = await services.GetRequiredService<ITimeline>().ReadAsync(now.AddDays(-7), now, null, cancellation);
            var bytes = JsonSerializer.SerializeToUtf8Bytes(TimelineCharts.Of(view, null, _ => 0)).Length;
            seconds.Add(time.GetElapsedTime(began).TotalSeconds);
            Console.WriteLine($"{view.Servers.Count} servers, {view.Times.Count} steps, {bytes / 1000} kB drawn: {seconds[^1]:0.000} s");
        }

        await using var db = database.CreateDbContext();
        var size = await db.Database.SqlQuery<long>($"SELECT page_count * page_size FROM pragma_page_count(), pragma_page_size()")
            .ToListAsync(cancellation);
        var median = seconds.Skip(1).Order().ElementAt(2);
        Console.WriteLine($"RESULT timeline month_mb={size[0] / 1e6:0} first_week_s={seconds[0]:0.000} week_s={median:0.000}");
    }

    private static ServerFrame Frame(DateTimeOffset from, int minutes, Random random)
    {
        var figures = Enumerable.Range(0, Servers).Select(n => new ServerFigures(
            $"10.0.{n % 3}.{10 + n}:6379", 0.7 * random.NextDouble(), random.NextDouble(), random.NextDouble(), random.NextDouble(), 0));
        HeatCause Cause(int slot) => new(CauseKind.Tenant, random.NextDouble())
        {
            Name = $"{{tenant-{slot * 7 % 1000}}}",
            Slot = slot,
            UsualShare = random.NextDouble(),
        };
        MemoryCause Part(string prefix) => new(MemoryKind.Prefix, random.Next()) { Name = prefix };
        ServerExplanation Explain(ServerFigures server) => new(
            server.Server, server.Cpu, new NodeCapacity(1000, 8L << 30, 0, 1L << 30),
            [.. Enumerable.Range(0, 8).Select(_ => Cause(random.Next(Slot.Count)))], [])
        {
            Memory = new(random.Next(), random.Next(), 8L << 30, null, [Part("user:"), Part("post:")]),
        };
        var frame = new ServerFrame(from, from.AddMinutes(minutes), [.. figures], []);
        return frame with { Causes = [.. frame.Servers.Select(Explain).Select(ServerReadings.Leading)] };
    }

    private sealed class SteadyMap : IMapHistory
    {
        public MapTimeline Timeline { get; } = MapTimeline.Assuming(new MapSnapshot([], []));
    }
}
