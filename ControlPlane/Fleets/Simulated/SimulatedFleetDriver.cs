using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Simulated;

/// <summary>Lets a simulated fleet live: generates its history once, reports its nodes' load through the same intake as real nodes, and carries its migrations on.</summary>
internal sealed partial class SimulatedFleetDriver(
    SimulatedFleet fleet, ILoadSink intake, HistoryStore history, IDbContextFactory<ControlPlaneDb> databases, DataFolder folder, ModelClock clock,
    ForecastJob forecasts, IHostApplicationLifetime lifetime, TimeProvider realTime, ILogger<SimulatedFleetDriver> log) : BackgroundService
{
    private const string Label = "Generated history (simulated fleet)";
    private const int TicksPerSecond = 2;

    private volatile bool isUnsaved;

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        if (folder.Bind(fleet.Genesis.ClusterId, fleet.Genesis.SegmentCount) is { } problem)
        {
            WrongFolder(log, problem);
            Environment.ExitCode = StartupException.ExitCode;
            lifetime.StopApplication();
            return;
        }

        forecasts.AwaitsHistory = true;
        fleet.Begin(SimulatedState.Load(folder.Documents, fleet.Genesis.SegmentCount), Store);
        intake.Taken += fleet.Reported;
        try
        {
            await intake.StartAsync(fleet.Genesis.SegmentCount, fleet.Options.Period, stopping);
            var profile = Profile(clock.Start);

            // The fleet lives beside all that waits for the history: reports wait while it is written, and a fleet that is silent meanwhile would count as lost.
            await SteadyWork.TogetherAsync(stopping, LiveAsync, stop => ReportAsync(profile, stop), run => SteadyWork.KeepAsync(
                async stop =>
                {
                    // Retried alone: an outage of the database must not interrupt the reports.
                    await BackfillAsync(profile, stop);
                    forecasts.AwaitsHistory = false;
                    await forecasts.RunTurnAsync(stop);
                },
                log, realTime, run));
        }
        finally
        {
            intake.Taken -= fleet.Reported;
            fleet.Save();
        }
    }

    // Like a real cluster, the simulation outlives an outage of the database. Each tick tries again.
    private void Store(SimulatedState state)
    {
        try
        {
            state.Save(folder.Documents);
            isUnsaved = false;
        }
        catch (DbException e) when (e.IsTransient)
        {
            isUnsaved = true;
        }
    }

    // The band falls on few shards: every twenty-fifth in the first half of the day, others in the second.
    private DemoProfile Profile(DateTimeOffset origin)
    {
        var options = fleet.Options;
        double[] Heat(int first) => [.. fleet.Genesis.Map.Owners.Select(o => o.Value % 25 == first ? 1.0 : 0.02)];
        var requests = options.Nodes * (double)options.NodeCpuMillicores * 1000 / SimulatedLoad.MicrosPerRequest(fleet.Genesis.ReplicationFactor);
        return new DemoProfile(options.Segments, origin, options.EvenUse * requests, options.BandUse * requests, options.Seed, [Heat(3), Heat(11)]);
    }

    private async Task LiveAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / TicksPerSecond), realTime);
        for (var last = realTime.GetTimestamp(); await timer.WaitForNextTickAsync(stopping);)
        {
            var tick = realTime.GetTimestamp();
            fleet.Advance(realTime.GetElapsedTime(last, tick).TotalSeconds);
            last = tick;
            if (isUnsaved)
            {
                fleet.Save();
            }
        }
    }

    private async Task ReportAsync(DemoProfile profile, CancellationToken stopping)
    {
        var members = fleet.Members;
        var load = new SimulatedLoad(fleet.Options, profile, members, [.. fleet.SegmentBytes]);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(fleet.Options.Period), realTime);
        var reported = realTime.GetUtcNow();
        var boot = (ulong)reported.UtcTicks;
        for (long sequence = 1; await timer.WaitForNextTickAsync(stopping); sequence++)
        {
            var now = realTime.GetUtcNow();
            var (bucketMs, state) = ((int)Math.Clamp((now - reported).TotalMilliseconds, 1, LoadReport.LongestBucketMs), fleet.State);
            var start = now.AddMilliseconds(-bucketMs);
            if (!fleet.Members.SequenceEqual(members))
            {
                members = fleet.Members;
                load = new SimulatedLoad(fleet.Options, profile, members, [.. fleet.SegmentBytes]);
            }

            foreach (var report in load.Reports(
                state.ClusterId, state.Map, state.Migrations, state.Halted, clock.ToModel(start.AddMilliseconds(bucketMs / 2.0)), start.ToUnixTimeMilliseconds(), bucketMs, boot, sequence))
            {
                await intake.AcceptAsync(report, stopping);
            }

            reported = now;
        }
    }

    private async Task BackfillAsync(DemoProfile profile, CancellationToken stopping)
    {
        var now = clock.GetUtcNow();
        await using var db = await databases.CreateDbContextAsync(stopping);
        if (await db.Imports.AnyAsync(i => i.FileName == Label, stopping))
        {
            return;
        }

        var to = new DateTimeOffset(now.UtcTicks - (now.UtcTicks % TimeSpan.TicksPerHour), TimeSpan.Zero).AddHours(1);
        var row = new ImportLogRow { FileName = Label, State = ImportStore.Done, By = "simulation", CreatedAt = now, From = to.AddDays(-fleet.Options.HistoryDays), To = now };
        db.Imports.Add(row);
        await db.SaveChangesAsync(stopping);
        foreach (var rows in DemoHistory.Of(profile.Rates, profile.Noise, to.AddDays(-fleet.Options.HistoryDays), to, fleet.Options.Segments, SimulatedLoad.Requests, SimulatedLoad.Cost, 1, row.Id))
        {
            await history.WriteSourceAsync([.. rows.Where(r => r.Start < now.ToUnixTimeSeconds())], stopping);
        }

        Ready(log, fleet.Options.Nodes, fleet.Options.Segments, fleet.Options.HistoryDays);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Simulation: {Nodes} nodes, {Segments} segments, {Days} model days of generated history")]
    private static partial void Ready(ILogger logger, int nodes, int segments, int days);

    [LoggerMessage(Level = LogLevel.Critical, Message = "{Problem}")]
    private static partial void WrongFolder(ILogger logger, string problem);
}
