using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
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
    RedisAccess access, PlanGates gates, TimeProvider time, LeaseTerm? term = null)
{
    private readonly MoveMeter meter = new(client, time);
    private readonly Dictionary<SlotSet, Task<JobOutcome>> runs = [];

    /// <summary>The servers know no fencing token, so this is checked immediately before each command that changes them.</summary>
    private bool MayAct => term is not { IsHeld: false };

    /// <summary>Acts on one poll. True if sizes were measured: the checks are then repeated on a fresh poll, and the job starts.</summary>
    public async Task<bool> TurnAsync(ClusterView view, CancellationToken cancellation)
    {
        if (!MayAct)
        {
            return false;
        }

        await StoreOutcomesAsync();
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
        foreach (var job in schedule.Start)
        {
            Start(view, job, cancellation);
        }

        return await meter.StartAsync(schedule.Measure, cancellation);
    }

    /// <summary>Waits until no job's writes are held, and stores what is known of the jobs. Call it after the last turn.</summary>
    public async Task FinishAsync()
    {
        await Task.WhenAll(runs.Values);
        await (MayAct ? StoreOutcomesAsync() : Task.CompletedTask);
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
            var steps = ledger.Jobs.Select(job => new JobFollower(job, view, fleet.Policy, ledger.Record.Halt, counts[job[0].Job!.Slots])
            {
                IsTracked = runs.ContainsKey(job[0].Job!.Slots),
            }.Run()).ToList();
            var next = steps.Aggregate(ledger, (reviewed, step) => StallRules.Review(reviewed, [.. step.Moves], view, prober.SilenceMs));
            return (next, steps.Select(s => s.Cancel).OfType<JobCancel>().ToList());
        });
        await Task.WhenAll(cancels.Select(CancelAsync));
    }

    private async Task<JobCounts> CountAsync(ClusterView view, SlotMove move)
    {
        var (job, counts) = (move.Job!, new JobCounts(null, null));
        try
        {
            if (view.Find(move.To) is not { } target)
            {
                return counts;
            }

            // Only the owner can count other databases. The source's database 0 stands for all: Valkey empties them in one step.
            if (!view.Owns(move.To, job.Slots))
            {
                return counts with { Target = await SlotKeys.CountAsync(client.To(target.Primary), job.Slots) };
            }

            var spansDatabases = job.Report?.Source?.SpansDatabases ?? job.SpansDatabases;
            counts = counts with { Sample = await new JobReader(client.To(target.Primary), job).CountOnTargetAsync(spansDatabases) };
            return view.Find(move.From) is { } source
                ? counts with { Source = await SlotKeys.CountAsync(client.To(source.Primary), job.Slots) } : counts;
        }
        catch (ServerException e)
        {
            return counts with { Error = e.Message };
        }
    }

    private void Start(ClusterView view, SlotJob job, CancellationToken stopping)
    {
        var (source, target) = (view.Servers.First(s => s.Id == job.Source), view.Servers.First(s => s.Id == job.Target));
        var runner = new JobRunner(job, new(source, client.To(source)), new(target, client.To(target)), access, () => MayAct, time);
        runs[job.Slots] = Task.Run(() => runner.RunAsync(stopping), CancellationToken.None);
    }

    // An outcome stays here until it is committed, so a database that is down loses none.
    private async Task StoreOutcomesAsync()
    {
        foreach (var (slots, run) in runs.Where(run => run.Value.IsCompleted).ToList())
        {
            if (run.IsFaulted)
            {
                runs.Remove(slots);
            }

            var outcome = await run;
            await ChangeJobAsync(slots, moves => outcome.ApplyTo([.. moves], time.GetUtcNow().ToUnixTimeMilliseconds()));
            runs.Remove(slots);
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
                await server.AskAsync("CLUSTER", cancel.Job.CancelArguments(cancel.Dialect));
            }
            else if ((await SetupProbe.JobsAsync(server, cancel.Dialect)).Jobs.Where(j => j is { IsLive: true, IsImport: false }).ToList()
                is [var only] && only.Id == cancel.Job.Id && !only.HasGrantedHandover && MayAct)
            {
                // This cancels all jobs of the source, and another tool may have started one since the poll.
                await server.AskAsync("CLUSTER", only.CancelArguments(cancel.Dialect));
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
