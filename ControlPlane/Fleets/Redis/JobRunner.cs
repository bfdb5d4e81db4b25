using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>A job's source or target, as the poll that started the job reached it.</summary>
internal sealed record JobServer(Server Server, ServerConnection Connection);

/// <summary>
/// Runs one journaled job beside the polls: it holds the source's writes if the job needs that, starts the job, and does what
/// <see cref="JobTracker"/> decides until the job has ended.
/// </summary>
/// <param name="mayAct">Whether this control plane still holds the lease.</param>
internal sealed class JobRunner(SlotJob job, JobServer source, JobServer target, RedisAccess access, Func<bool> mayAct, TimeProvider time)
{
    /// <summary>The pause between two readings grows between these two, as a twentieth of the job's age.</summary>
    private const double ShortestPauseMs = 5, LongestPauseMs = 200;

    /// <summary>Counting a slot takes a source a few microseconds, which this keeps to a small share of its time.</summary>
    private const double PauseMsPerSlot = 0.02;

    /// <summary>A list of migrations can be long, so it is read less often than the ownership.</summary>
    private const double ListEveryMs = 100;

    private readonly JobReader from = new(source.Connection, job);
    private readonly JobReader to = new(target.Connection, job);
    private long began;

    private double ElapsedMs => time.GetElapsedTime(began).TotalMilliseconds;

    /// <summary>The server that starts and cancels the job.</summary>
    private JobServer Controller => job.Dialect == MigrationDialect.Export ? source : target;

    /// <param name="stopping">Leaves a job without a hold to the next start. A held job is seen through.</param>
    public async Task<JobOutcome> RunAsync(CancellationToken stopping)
    {
        using var pause = new WritePause(source.Server.Now!.Address, access);
        if (job.Hold is not { } hold)
        {
            began = time.GetTimestamp();
            var outcome = await StartAndTrackAsync(pause, stopping);
            await TryEndAsync(pause, outcome);
            return outcome;
        }

        try
        {
            return await RunHeldAsync(pause, hold);
        }
        catch (ServerException e)
        {
            return new JobOutcome.NotStarted(HoldRules.Unavailable(source.Server, hold.Cause, MoveMeter.ObstacleOf(source.Server, e)));
        }
    }

    private static async Task<JobReading?> OrSilentAsync(Task<JobReading> reading)
    {
        try
        {
            return await reading;
        }
        catch (ServerException)
        {
            return null;
        }
    }

    private static async Task<bool> TryEndAsync(WritePause pause, JobOutcome outcome) =>
        outcome is not JobOutcome.Tracked { IsInDoubt: true } && await pause.TryEndAsync();

    private static async Task TryHoldAsync(WritePause pause)
    {
        try
        {
            await pause.HoldAsync(WriteHold.ReserveMs);
        }
        catch (ServerException)
        {
            // The verification then reports that writes may be lost.
        }
    }

    private async Task<JobOutcome> RunHeldAsync(WritePause pause, WriteHold hold)
    {
        await pause.ConnectAsync();

        // Ending our pause would end another client's too. Only Valkey reports one.
        if ((await from.InfoAsync())["paused_actions"] is "write" or "all" || !mayAct())
        {
            return new JobOutcome.NotStarted(new Obstacle($"{source.Server.Name} is paused by another client, or the lease has ended."));
        }

        began = time.GetTimestamp();
        await pause.HoldAsync(hold.LimitMs);
        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(hold.DeadlineMs), time);
        var outcome = await StartAndTrackAsync(pause, deadline.Token);
        var heldMs = ElapsedMs;
        var hasEnded = await TryEndAsync(pause, outcome);
        return outcome is JobOutcome.Tracked tracked
            ? tracked with { Report = tracked.Report with { HeldMs = hasEnded ? heldMs : Math.Max(heldMs, hold.LimitMs) } } : outcome;
    }

    /// <param name="expiry">Ends the preparation, and the tracking of a job without a hold.</param>
    private async Task<JobOutcome> StartAndTrackAsync(WritePause pause, CancellationToken expiry)
    {
        KeyCount counted;
        try
        {
            var info = await from.InfoAsync();
            if (JobGuard.WhyStop(job, info, source.Server.Now!.Setup, target: null) is { } stop)
            {
                return new JobOutcome.NotStarted(new Obstacle(stop.Reason));
            }

            counted = await from.CountOnSourceAsync(info);
            if (await InspectAsync(info, counted.Keys, expiry) is { } refusal)
            {
                return refusal;
            }
        }
        catch (ServerException e)
        {
            return new JobOutcome.NotStarted(MoveMeter.ObstacleOf(source.Server, e));
        }

        if (expiry.IsCancellationRequested || !mayAct())
        {
            return new JobOutcome.NotStarted(new Obstacle($"The checks on {source.Server.Name} did not end in time."));
        }

        if (await StartAsync() is { } obstacle)
        {
            return new JobOutcome.NotStarted(obstacle);
        }

        var tracker = new JobTracker(job, source.Server.Now!.Setup, counted);
        await TrackAsync(tracker, pause, job.Hold is null ? expiry : CancellationToken.None);
        return new JobOutcome.Tracked(tracker.Report, tracker.Stop, tracker.IsInDoubt);
    }

    private async Task<JobOutcome?> InspectAsync(ServerInfo info, long keys, CancellationToken expiry)
    {
        var targetInfo = target.Server.Now!.Info;
        if (!PendingEntries.NeedsInspection(info, targetInfo))
        {
            return null;
        }

        var inspector = new StreamInspector(source.Connection, PendingEntries.LeastMessages(info));
        var findings = await inspector.InspectAsync(job.Slots, keys, expiry);
        if (PendingEntries.WhyRefused(findings, info, targetInfo) is not { } reason)
        {
            return null;
        }

        // Consumers may acknowledge such entries at any moment, so they are worth another attempt.
        var hasOrphans = findings.Orphaned.Count > 0;
        return new JobOutcome.NotStarted(new Obstacle($"{source.Server.Name}: {reason}", IsFinal: !hasOrphans))
        {
            Slots = hasOrphans ? findings.Orphaned : null,
        };
    }

    private async Task<Obstacle?> StartAsync()
    {
        var ranges = job.Slots.Ranges.SelectMany(range => new object[] { range.First, range.Last });
        object[] arguments = job.Dialect == MigrationDialect.Export
            ? ["MIGRATESLOTS", "SLOTSRANGE", .. ranges, "NODE", job.Target] : ["MIGRATION", "IMPORT", .. ranges];
        try
        {
            await Controller.Connection.AskAsync("CLUSTER", arguments);
            return null;
        }
        catch (ServerException e)
        {
            // Without a reply the job may have started, which the readings tell.
            return e.Fault == ServerFault.Unreachable ? null : MoveMeter.ObstacleOf(Controller.Server, e);
        }
    }

    private async Task TrackAsync(JobTracker tracker, WritePause pause, CancellationToken stopping)
    {
        var listedAtMs = ElapsedMs;
        while (!stopping.IsCancellationRequested)
        {
            var listsJobs = tracker.Stop is not null || ElapsedMs - listedAtMs > ListEveryMs;
            listedAtMs = listsJobs ? ElapsedMs : listedAtMs;

            var onSource = await OrSilentAsync(from.ReadSourceAsync(counts: job.Hold is null, listsJobs));
            var onTarget = await OrSilentAsync(to.ReadTargetAsync(tracker.Report.Source!.SpansDatabases, listsJobs));
            await (tracker.Add(onSource, onTarget, ElapsedMs) switch
            {
                JobAction.Cancel => CancelAsync(),
                JobAction.Hold => TryHoldAsync(pause),
                _ => Task.CompletedTask,
            });
            if (tracker.HasEnded)
            {
                return;
            }

            var pauseMs = Math.Clamp(ElapsedMs / 20, ShortestPauseMs, LongestPauseMs);
            pauseMs += job.Hold is null ? PauseMsPerSlot * job.Slots.Count : 0;
            await Task.Delay(TimeSpan.FromMilliseconds(pauseMs), time, CancellationToken.None);
        }
    }

    // On Valkey this also ends a job that another tool has just started, which loses nothing.
    private async Task CancelAsync()
    {
        try
        {
            foreach (var live in await (Controller == source ? from : to).LiveJobsAsync())
            {
                if (!live.HasGrantedHandover)
                {
                    await Controller.Connection.AskAsync("CLUSTER", live.CancelArguments(job.Dialect));
                }
            }
        }
        catch (ServerException)
        {
            // The next reading repeats it, and so does each poll once the tracking has ended.
        }
    }
}
