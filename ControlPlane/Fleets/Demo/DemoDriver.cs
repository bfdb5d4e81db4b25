using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Shared.Contracts;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Runs the demo: fills the cluster, generates a history that matches the load, requests a forecast, and keeps sending load.</summary>
internal sealed partial class DemoDriver(
    DemoOptions options, IFleet fleet, LoadIntake intake, HistoryStore history, IDbContextFactory<ControlPlaneDb> databases, ModelClock clock,
    ForecastJob forecasts, DemoDirector director, TimeProvider realTime, ILogger<DemoDriver> log) : BackgroundService
{
    private const string Label = "Generated history (demo)";

    private const int RollbackSeconds = 60;
    private const int MaxWarmUpRounds = 6;

    // What was measured so far is the filling of the cluster and the load from which its costs were taken.
    private static readonly ImportSettings Settings = new(OverMeasured: true);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        forecasts.AwaitsHistory = true;
        var redis = await ConnectAsync(stopping);
        await using var owned = redis;
        var (segments, initial) = (history.SegmentCount, fleet.State.Map);
        var load = new DemoLoad(redis.GetDatabase(), new DemoKeys(initial), segments, options, clock, realTime) { Baskets = DemoBaskets.Of(initial) };
        await load.FillAsync(stopping);

        // The story begins here, however long the cluster took to come up.
        var origin = director.Begin();
        var (workload, costs) = (new DemoWorkload(initial, DemoStory.Opening(origin), options), new RequestCosts());
        double[] Rates(DateTimeOffset at)
        {
            var map = fleet.State.Map;
            var micros = map.Shards.ToDictionary(shard => shard.Id, shard => costs.Of(shard.PreferredLeader));
            return workload.Rates(at, segment => micros.GetValueOrDefault(map.Owners[segment], 100));
        }

        intake.Taken += costs.Add;
        try
        {
            await SteadyWork.TogetherAsync(
                stopping, token => load.RunAsync(Rates, token), token => director.FollowAsync(origin, token), token => PrepareAsync(workload, costs, token));
        }
        finally
        {
            intake.Taken -= costs.Add;
        }
    }

    private async Task PrepareAsync(DemoWorkload workload, RequestCosts costs, CancellationToken stopping)
    {
        await Task.Delay(TimeSpan.FromSeconds(options.MeasureSeconds), realTime, stopping);
        await SetLimitsAsync(stopping);
        var micros = await WarmCostAsync(costs, stopping);
        await BackfillAsync(workload, (micros, micros, intake.Live?.Cost.Follow ?? OperationCost.DefaultFollow), stopping);
        Generated(log, options.Days);

        // One that was asked for may have begun before the history was there.
        await forecasts.RunNowAsync(stopping);
        forecasts.AwaitsHistory = false;
        await forecasts.RunNowAsync(stopping);
        Ready(log);

        // On the slow clock, the next scheduled forecast would be minutes away if this one led to no plan.
        using var retry = new PeriodicTimer(TimeSpan.FromSeconds(15), realTime);
        while (await retry.WaitForNextTickAsync(stopping) && director.Current.Stage == DemoStage.Preparing)
        {
            await forecasts.RunNowAsync(stopping);
        }
    }

    // A cold node's requests cost several times as much. A history at that cost would have a fraction of the live request rate.
    private async Task<double> WarmCostAsync(RequestCosts costs, CancellationToken stopping)
    {
        for (var round = 0; round < MaxWarmUpRounds; round++)
        {
            var before = costs.Mean;
            await Task.Delay(TimeSpan.FromSeconds(2), realTime, stopping);
            if (Math.Abs(costs.Mean - before) < 0.1 * before)
            {
                break;
            }
        }

        return costs.Mean;
    }

    // The default rollback window would last a model day. One that an operator chose stays.
    private async Task SetLimitsAsync(CancellationToken stopping)
    {
        var limits = fleet.State.Limits;
        if (fleet.Capabilities.RetainsCopies && limits.RetainSeconds == MigrationLimits.Default.RetainSeconds)
        {
            var answer = await fleet.SetLimitsAsync(limits with { RetainSeconds = RollbackSeconds }, stopping);
            if (!answer.Accepted)
            {
                LimitsRefused(log, answer.Detail);
            }
        }
    }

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
            configuration.Password = options.Password;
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

    private async Task BackfillAsync(DemoWorkload workload, (double Read, double Write, double Follow) cost, CancellationToken stopping)
    {
        var now = clock.GetUtcNow();
        var to = new DateTimeOffset(now.UtcTicks - (now.UtcTicks % TimeSpan.TicksPerHour), TimeSpan.Zero).AddHours(1);

        // Pages that leave out the first and the current hour still count the full number of days.
        var from = to.AddDays(-options.Days).AddHours(-2);
        var source = await SourceAsync(from, now, stopping);

        // The hour that runs is generated too, up to now.
        foreach (var rows in DemoHistory.Of(at => workload.Rates(at, _ => cost.Read), workload.Noise, from, to, history.SegmentCount, options, cost, clock.Factor, source).Chunk(4))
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

    [LoggerMessage(Level = LogLevel.Information, Message = "Demo: generated {Days} days of history")]
    private static partial void Generated(ILogger logger, int days);

    [LoggerMessage(Level = LogLevel.Information, Message = "Demo: the first forecast is ready. Open the console and follow the tour at the top of the page")]
    private static partial void Ready(ILogger logger);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Demo: the cluster refused the demo's rollback window: {Reason}")]
    private static partial void LimitsRefused(ILogger logger, string? reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Demo: waiting for the nodes ({Reason})")]
    private static partial void NotYet(ILogger logger, string reason);
}
