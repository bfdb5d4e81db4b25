using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Sends the commands that the move rules call for. A job is in the journal before its command is sent.</summary>
internal sealed class MoveDriver(
    RedisFleet fleet, ClusterClient client, LoadIntake intake, ClientHistory clients, Prober prober, KeySampler keys, RedisOptions options,
    PlanGates gates, TimeProvider time, LeaseTerm? term = null)
{
    private readonly MoveMeter meter = new(client, time);

    /// <summary>The servers know no fencing token, so this is checked immediately before each command that changes them.</summary>
    private bool MayAct => term is not { IsHeld: false };

    /// <summary>Acts on one poll. True if sizes were measured: the checks are then repeated on a fresh poll, and the job starts.</summary>
    public async Task<bool> TurnAsync(ClusterView view, CancellationToken cancellation)
    {
        if (!MayAct)
        {
            return false;
        }

        await FollowAsync(view);
        var measured = await meter.TakeAsync();
        var gate = await GateAsync(gates, fleet.Ledger!, cancellation);
        var schedule = await fleet.UpdateAsync((ledger, _) =>
        {
            var next = new JobScheduler(ledger, view, fleet.Policy, measured, Estimate)
            {
                WhyHeld = gate,
                TrendOf = TrendOf,
                SampledBytesOf = keys.SampledBytesOf,
                RoundTripOf = server => prober.Since(server.Id, view.At - RoundTrips.Kept)?.MeanMs,
            }.Run();
            return (next.Ledger, next);
        });
        prober.Watch(schedule.Ledger.Jobs.SelectMany(job => new[] { job[0].Job!.Source, job[0].Job!.Target }), cancellation);
        await Task.WhenAll(schedule.Start.Select(job => StartAsync(view, job)));
        return await meter.StartAsync(schedule.Measure, cancellation);
    }

    /// <inheritdoc cref="JobScheduler.WhyHeld"/>
    public static async Task<Func<SlotMove, string?>> GateAsync(PlanGates gates, Ledger ledger, CancellationToken cancellation)
    {
        var verdictOf = await gates.ForQueueAsync(ledger.Open.Where(move => move.IsQueued).Select(move => move.PlanHash), cancellation);
        return move => verdictOf(move.PlanHash, new Move(move.Number, move.Segment, move.From, move.To, 0, move.Bytes, "")).Reason;
    }

    private ClientTrend? TrendOf(Server server, DateTimeOffset start, bool isSource) =>
        ClientTrend.Of(server, clients.Of(server.NodeId), start, isSource, options.NodeCpuMillicores);

    private long Estimate(SegmentId segment) => intake.Live?.Levels.TryGet(segment.Value, out _, out var bytes) == true ? bytes : 0;

    private async Task FollowAsync(ClusterView view)
    {
        var counts = (await Task.WhenAll(fleet.Ledger!.Jobs.Select(async job => (job[0].Job!.Slots, await CountAsync(view, job[0])))))
            .ToDictionary();
        var cancels = await fleet.UpdateAsync((ledger, _) =>
        {
            var steps = ledger.Jobs.Select(job =>
                new JobFollower(job, view, fleet.Policy, ledger.Record.Halt, counts[job[0].Job!.Slots]).Run()).ToList();
            var next = steps.Aggregate(ledger, (reviewed, step) => StallRules.Review(reviewed, [.. step.Moves], view, prober.SilenceMs));
            return (next, steps.Select(s => s.Cancel).OfType<JobCancel>().ToList());
        });
        await Task.WhenAll(cancels.Select(CancelAsync));
    }

    private async Task<JobCounts> CountAsync(ClusterView view, SlotMove move)
    {
        var counts = new JobCounts(null, null);
        try
        {
            async Task<long?> OnAsync(ShardId shard, Func<ServerConnection, SlotSet, Task<long>> count) =>
                view.Find(shard) is { } found ? await count(client.To(found.Primary), move.Job!.Slots) : null;

            // Only the owner can count other databases. The source's database 0 stands for all: Valkey empties them in one step.
            var isHandedOver = view.Owns(move.To, move.Job!.Slots);
            var countsAll = isHandedOver && move.Job.SpansDatabases;
            counts = counts with { Target = await OnAsync(move.To, countsAll ? SlotKeys.CountInAllDatabasesAsync : SlotKeys.CountAsync) };
            return isHandedOver ? counts with { Source = await OnAsync(move.From, SlotKeys.CountAsync) } : counts;
        }
        catch (ServerException e)
        {
            return counts with { Error = e.Message };
        }
    }

    private async Task StartAsync(ClusterView view, SlotJob job)
    {
        var isExport = job.Dialect == MigrationDialect.Export;
        var server = view.Servers.First(s => s.Id == (isExport ? job.Source : job.Target));
        var ranges = job.Slots.Ranges.SelectMany(range => new object[] { range.First, range.Last });
        if (!MayAct)
        {
            // The journal has the job. The lease holder finds it on no server, and queues its moves again.
            return;
        }

        try
        {
            await client.To(server).AskAsync(
                "CLUSTER", isExport ? ["MIGRATESLOTS", "SLOTSRANGE", .. ranges, "NODE", job.Target] : ["MIGRATION", "IMPORT", .. ranges]);
        }
        catch (ServerException e) when (e.Fault != ServerFault.Unreachable)
        {
            var now = time.GetUtcNow().ToUnixTimeMilliseconds();
            await ChangeJobAsync(job.Slots, moves => JobFollower.Failed(moves, MoveMeter.ObstacleOf(server, e), now));
        }
        catch (ServerException)
        {
            // Without a reply the job may have started. The next polls tell.
        }
    }

    private async Task CancelAsync(JobCancel cancel)
    {
        try
        {
            var server = client.To(cancel.Server);
            if (!MayAct)
            {
                return;
            }

            if (cancel.Dialect == MigrationDialect.Import)
            {
                await server.AskAsync("CLUSTER", "MIGRATION", "CANCEL", "ID", cancel.Job.Id);
            }
            else if ((await SetupProbe.JobsAsync(server, cancel.Dialect)).Jobs.Where(j => j is { IsLive: true, IsImport: false }).ToList()
                is [var only] && only.Id == cancel.Job.Id && MayAct)
            {
                // This cancels all jobs of the source, and another tool may have started one since the poll.
                await server.AskAsync("CLUSTER", "CANCELSLOTMIGRATIONS");
            }
        }
        catch (ServerException e)
        {
            // It is sent again with each poll that lists the job.
            var waiting = $"The job cannot be cancelled. {cancel.Server.Name}: {e.Message}";
            await ChangeJobAsync(cancel.Job.Slots, moves =>
                moves.Select(m => m with { Progress = m.Progress with { WaitingFor = waiting } }));
        }
    }

    private Task<bool> ChangeJobAsync(SlotSet slots, Func<IEnumerable<SlotMove>, IEnumerable<SlotMove>> change) =>
        fleet.UpdateAsync((ledger, _) => (ledger.With(change(ledger.Open.Where(m => m.IsRunning && m.Job!.Slots == slots))), true));
}
