using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// Runs a demonstration: waits for the cluster, sends some load to learn what a request costs here, generates the history that such load would
/// have left, asks for a forecast, and goes on sending load.
/// </summary>
internal sealed partial class DemoDriver(
    DemoOptions options, IFleet fleet, LoadIntake intake, HistoryStore history, IDbContextFactory<ControlPlaneDb> databases, ModelClock clock,
    ForecastJob forecasts, ScoringOptions scoring, TimeProvider realTime, ILogger<DemoDriver> log) : BackgroundService
{
    private const string Label = "Generated history (demo)";

    // What was measured so far is the filling of the cluster and the load from which its costs were taken.
    private static readonly ImportSettings Settings = new(OverMeasured: true);

    /// <summary>Most that the requests are scaled by, and one over the least.</summary>
    private const double MostScale = 2;

    private static readonly TimeSpan ReportsArrive = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        forecasts.AwaitsHistory = true;
        var redis = await ConnectAsync(stopping);
        await using var owned = redis;
        var segments = history.SegmentCount;
        DemoProfile Even(double requests) => new(segments, clock.Start, requests, 0, options.Seed);

        // Busy first: a young node compiles its code.
        var profile = Even(options.BaseOpsPerSecond + (options.MaxBandOpsPerSecond / 2));
        var load = new DemoLoad(redis.GetDatabase(), new DemoKeys(segments), segments, options, clock, realTime) { Baskets = DemoBaskets.Of(fleet.State.Map) };
        await load.FillAsync(stopping);
        var running = load.RunAsync(() => Volatile.Read(ref profile), stopping);
        await MeasureAsync(stopping);
        var busy = await MeasureAsync(stopping);
        Volatile.Write(ref profile, Even(options.BaseOpsPerSecond));
        var each = DemoCost.Through(await MeasureAsync(stopping), busy);

        // The story begins here, however long the cluster took to come up: its first peak is five hours ahead.
        var origin = clock.GetUtcNow();
        var (heat, hot) = Heat(fleet.State.Map);
        var cost = intake.Live?.Cost ?? (OperationCost.DefaultRead, OperationCost.DefaultWrite, OperationCost.DefaultFollow);
        var usual = (cost.Read * (1 - options.WriteShare)) + (cost.Write * options.WriteShare);
        var baseOps = Math.Min(options.BaseOpsPerSecond, each.RequestsFor(options.BaseMillicores));
        var withBand = each.RequestsFor((baseOps * each.EachAt(baseOps) / 1000) + options.BandMillicores);
        var bandOps = Math.Min(options.MaxBandOpsPerSecond, withBand - baseOps);
        DemoProfile Story(double scale) => new(segments, origin, baseOps * scale, Math.Min(options.MaxBandOpsPerSecond, bandOps * scale), options.Seed, heat);
        Volatile.Write(ref profile, Story(1));
        await BackfillAsync(Story(1), cost, requests => each.EachAt(requests) / usual, stopping);
        Ready(log, options.Days, each.EachAt(baseOps), bandOps, each.EachAt(withBand));
        var adapting = AdaptAsync(each, scale => Volatile.Write(ref profile, Story(scale)), stopping);

        // One that was asked for may have begun before the history was there.
        await forecasts.RunNowAsync(stopping);
        forecasts.AwaitsHistory = false;
        await forecasts.RunNowAsync(stopping);
        Look(log, hot, scoring.ThresholdMillicores, FromPeak(origin));
        LookAt(log);
        await await Task.WhenAny(adapting, running);
    }

    /// <summary>Follows what a request costs now (a machine has more to do at one time than at another), so that the CPU stays that of the history.</summary>
    private async Task AdaptAsync(DemoCost cost, Action<double> scaled, CancellationToken stopping)
    {
        while (true)
        {
            var (requests, micros) = await MeasureAsync(stopping);
            if (micros > 0)
            {
                scaled(Math.Clamp(Math.Pow(cost.EachAt(requests) / micros, 1 / cost.Exponent), 1 / MostScale, MostScale));
            }
        }
    }

    /// <summary>Requests a second and what each cost, from now on for some seconds.</summary>
    private async Task<(double Requests, double Micros)> MeasureAsync(CancellationToken stopping)
    {
        // Reports of the time before are still on their way.
        await Task.Delay(ReportsArrive, realTime, stopping);
        var (began, before) = (realTime.GetTimestamp(), intake.Live?.Total ?? default);
        await Task.Delay(TimeSpan.FromSeconds(options.MeasureSeconds), realTime, stopping);
        var after = intake.Live?.Total ?? default;
        var requests = after.Requests - before.Requests;
        return requests > 0 ? (requests / realTime.GetElapsedTime(began).TotalSeconds, (after.CpuMicros - before.CpuMicros) / requests) : default;
    }

    /// <summary>The band is mostly that of one shard in the first half of the day and of another in the second: the two with the most segments that different nodes lead.</summary>
    private (double[][] Heat, string Hot) Heat(ShardMap map)
    {
        var bySize = map.Shards.OrderByDescending(s => map.Owners.Count(o => o == s.Id)).ThenBy(s => s.Id).ToList();
        var (first, second) = (bySize[0], bySize.Find(s => s.PreferredLeader != bySize[0].PreferredLeader) ?? bySize[^1]);
        double[] Of(ShardId shard) => [.. map.Owners.Select(o => o == shard ? 1 : options.HeatElsewhere)];
        return ([Of(first.Id), Of(second.Id)], first.Id.ToString());
    }

    private double FromPeak(DateTimeOffset origin) => clock.ToReal(origin.AddHours(5) - clock.GetUtcNow()).TotalSeconds;

    private async Task<ConnectionMultiplexer> ConnectAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), realTime);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            var state = fleet.State;
            if (history.SegmentCount == 0 || intake.Live is null || state.Nodes.Count == 0 || !state.Nodes.All(n => n.IsServing))
            {
                continue;
            }

            var configuration = new ConfigurationOptions { AbortOnConnectFail = true, ClientName = "shardconsole-demo", AsyncTimeout = 5000, ConnectTimeout = 2000 };
            foreach (var node in state.Nodes)
            {
                configuration.EndPoints.Add(node.Member.Addresses.Host, node.Member.Addresses.ClientPort);
            }

            try
            {
                return await ConnectionMultiplexer.ConnectAsync(configuration);
            }
            catch (RedisConnectionException e)
            {
                NotYet(log, e.Message.Split('\n')[0]);
            }
        }

        throw new OperationCanceledException(stopping);
    }

    private async Task BackfillAsync(DemoProfile profile, (double Read, double Write, double Follow) cost, Func<double, double> dearness, CancellationToken stopping)
    {
        var now = clock.GetUtcNow();
        var to = new DateTimeOffset(now.UtcTicks - (now.UtcTicks % TimeSpan.TicksPerHour), TimeSpan.Zero).AddHours(1);
        var from = to.AddDays(-options.Days);
        var source = await SourceAsync(from, now, stopping);

        // The hour that runs is generated too, up to now.
        foreach (var rows in DemoHistory.Of(profile, from, to, history.SegmentCount, options, cost, dearness, clock.Factor, source).Chunk(4))
        {
            await history.WriteSourceAsync([.. rows.SelectMany(r => r).Where(r => r.Start < now.ToUnixTimeSeconds())], stopping);
        }
    }

    /// <summary>The generated history is listed like an import, under its own name, and can be told apart in every frame.</summary>
    private async Task<long> SourceAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken stopping)
    {
        await using var db = await databases.CreateDbContextAsync(stopping);
        var row = await db.Imports.FirstOrDefaultAsync(i => i.FileName == Label, stopping);
        if (row is null)
        {
            row = new ImportLogRow { FileName = Label, By = "demo", CreatedAt = to };
            db.Imports.Add(row);
        }

        // Each start generates it anew, also where it had been taken back.
        (row.State, row.From, row.To, row.Settings) = (ImportStore.Done, from, to, JsonSerializer.Serialize(Settings));
        await db.SaveChangesAsync(stopping);
        return Settings.SourceOf(row.Id);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Demo: {Days} model days of history generated; a request costs {Micros:0} µs; the hot band peaks at {Ops:0} requests a second, at {PeakMicros:0} µs each")]
    private static partial void Ready(ILogger logger, int days, double micros, double ops, double peakMicros);

    [LoggerMessage(Level = LogLevel.Information, Message = "Demo: {Shard} is forecast to pass the sharding threshold of {Threshold:0} mcore; the peak is about {Seconds:0} s away")]
    private static partial void Look(ILogger logger, string shard, double threshold, double seconds);

    [LoggerMessage(Level = LogLevel.Information, Message = "Demo: look at Heatmap (what is right of now is forecast), approve the plan under Plans, and follow its moves under Migrations")]
    private static partial void LookAt(ILogger logger);

    [LoggerMessage(Level = LogLevel.Information, Message = "Demo: the nodes do not serve yet ({Reason})")]
    private static partial void NotYet(ILogger logger, string reason);
}
