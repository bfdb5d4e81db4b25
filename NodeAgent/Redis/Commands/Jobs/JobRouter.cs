using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>How a job ended: with its reply, or with an error of <see cref="Replies"/>.</summary>
internal readonly record struct JobResult(byte[]? Reply, string? Error);

/// <summary>Takes one job of a waiting connection to its segment, and again if it was refused there.</summary>
internal static class JobRouter
{
    private const string NotLocal = "ERR Script attempted to access a non local key in a cluster node";

    /// <param name="slot">The slot of the declared keys, or <see cref="CommandKeys.NoSlot"/>.</param>
    /// <param name="name">The command, for errors.</param>
    /// <param name="bytesIn">The size of the request, for the segment's load.</param>
    public static async Task<JobResult> RunAsync(ClientContext client, IAtomicJob job, int slot, string name, int bytesIn)
    {
        var (services, protocol) = (client.Services, client.Session.Protocol);
        if (slot != CommandKeys.NoSlot)
        {
            return await RunOnSlotAsync(services, job, slot, protocol, name, bytesIn);
        }

        var waiter = new Waiter(protocol);
        services.Workers.Post(worker => RunWithoutSlot(worker, new JobRun(services, job, name, slot, waiter), waiter));
        if (await waiter.Outcome == ProposalOutcome.Applied)
        {
            return new JobResult(waiter.Reply, null);
        }

        // The client did not route by this key, so a redirect could send it in circles.
        var result = await RunOnSlotAsync(services, job, waiter.NeededSlot, protocol, name, bytesIn);
        return Replies.IsMoved(result.Error) ? new JobResult(null, NotLocal) : result;
    }

    /// <summary>Routes as a write does, without the segment's lock if this node serves the slot.</summary>
    public static CommandRoute Route(ClientServices services, int slot, bool holdEnded) =>
        services.Router.TryLocate(slot, out var route) && route.Replica!.Segment(route.Segment).State == SegmentState.Owned
            ? route
            : services.Router.Resolve(slot, mayBeStale: false, holdEnded);

    private static void RunWithoutSlot(JobWorker worker, JobRun run, Waiter waiter)
    {
        try
        {
            _ = run.TryRun(worker, draft: null);
            run.RunDeferred();
            run.Complete(ProposalOutcome.Applied);
        }
        catch (SlotNeededException e)
        {
            waiter.NeededSlot = e.Slot;
            run.Complete(ProposalOutcome.NotOwned);
        }
    }

    private static async Task<JobResult> RunOnSlotAsync(
        ClientServices services, IAtomicJob job, int slot, int protocol, string name, int bytesIn)
    {
        var (hold, holdEnded, began) = (new HoldTimer(services), false, services.Clock.GetTimestamp());
        for (var refusals = 0; refusals <= services.Options.MaxReproposals;)
        {
            var change = services.View.NextChange;
            var route = Route(services, slot, holdEnded);
            if (route.Kind == RouteKind.Serve && services.View.CommandLevel < WriteBatch.Level)
            {
                route = holdEnded ? CommandRoute.Answer(route.Segment, Replies.NotKnownToAll(name)) : CommandRoute.Hold(route.Segment);
            }

            if (route.Kind == RouteKind.Answer)
            {
                return new JobResult(null, route.Error);
            }

            if (route.Kind == RouteKind.Hold)
            {
                holdEnded = !await hold.WaitAsync(change, route.AwaitsOwner);
                continue;
            }

            var waiter = new Waiter(protocol);
            services.Jobs.Submit(route.Replica!, route.Segment, slot, job, name, waiter);
            var outcome = await waiter.Outcome;
            if (outcome == ProposalOutcome.Applied)
            {
                var latency = services.Clock.GetTimestamp() - began;
                services.Load.Served(route.Segment, isWrite: !job.IsReadOnly, bytesIn, waiter.Reply.Length, waiter.CpuTicks, latency);
                if (waiter.CpuTicks >= WorkLog.SlowTicks)
                {
                    services.Load.Work.AddSlow(name, [], waiter.CpuTicks);
                }

                return new JobResult(waiter.Reply, null);
            }

            if (Replies.Of(outcome) is { } error)
            {
                return new JobResult(null, error);
            }

            refusals++;
        }

        return new JobResult(null, Replies.TryAgain);
    }

    private sealed class Waiter(int protocol) : IProposalWaiter
    {
        private readonly TaskCompletionSource<ProposalOutcome> source = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public int Protocol => protocol;

        public Task<ProposalOutcome> Outcome => source.Task;

        public byte[] Reply { get; private set; } = [];

        public long CpuTicks { get; private set; }

        public int NeededSlot { get; set; }

        public void Charge(long cpuTicks) => CpuTicks += cpuTicks;

        public void Complete(ProposalOutcome outcome, ReadOnlySpan<byte> reply)
        {
            Reply = reply.ToArray();
            source.SetResult(outcome);
        }
    }
}
