using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>
/// FLUSHALL: one entry for each shard that this node leads, naming its Owned segments. Copies that are coming in or kept back are never touched. What other nodes lead is
/// cleared by them, so it is refused here unless it is known of every shard with a replica here that it has a leader, and has had it for a while.
/// </summary>
internal static class KeyspaceFlush
{
    /// <summary>Null when all is cleared; else the error, which says whether some of it was.</summary>
    public static async Task<string?> RunAsync(ClientServices services)
    {
        var view = services.View;
        if (view.Map.SegmentCount == 0)
        {
            return Replies.NoMap;
        }

        var hold = new HoldTimer(services);
        if (await FindShardsAsync(view, hold) is not { } shards)
        {
            return Replies.NoLeader;
        }

        if (shards.SettledFor < services.Options.FlushSettleTime)
        {
            return Replies.LeaderChanged;
        }

        var leading = shards.Leading.Select(l => l.Replica).ToList();
        if (leading.Exists(replica => HasJustLostSegment(replica, services)))
        {
            return Replies.SegmentMoved;
        }

        if (await FlushAsync(view, leading, hold) is { } error)
        {
            return error;
        }

        return leading.Exists(replica => HasJustLostSegment(replica, services)) ? Replies.MovedDuringFlush : null;
    }

    /// <summary>The client may have flushed the segment's new owner before it arrived there, and then no node would clear it.</summary>
    private static bool HasJustLostSegment(IShardReplica replica, ClientServices services)
    {
        for (var number = 0; number < services.View.Map.SegmentCount; number++)
        {
            var segment = replica.Segment(new SegmentId((ushort)number));
            lock (replica.Gate(segment.Id))
            {
                if (segment.LeftAt is { } leftAt && services.Clock.GetElapsedTime(leftAt) < services.Options.FlushSettleTime)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Null: the time of holding is over, and nobody is known to lead some shard with a replica here.</summary>
    private static async Task<LedShards?> FindShardsAsync(INodeView view, HoldTimer hold)
    {
        while (true)
        {
            var change = view.NextChange;
            var shards = LedShards.Of(view);
            if (shards.Undecided.Count == 0)
            {
                return shards;
            }

            if (!await hold.WaitAsync(change))
            {
                return null;
            }
        }
    }

    private static async Task<string?> FlushAsync(INodeView view, IEnumerable<IShardReplica> leading, HoldTimer hold)
    {
        var anyFlushed = false;
        foreach (var replica in leading)
        {
            var outcome = await FlushShardAsync(view, replica, hold);
            if (outcome == ProposalOutcome.Applied)
            {
                anyFlushed = true;
            }
            else if (outcome == ProposalOutcome.Unknown)
            {
                return Replies.Unknown;
            }
            else
            {
                return anyFlushed ? Replies.PartlyFlushed : Replies.Of(outcome) ?? Replies.TryAgain;
            }
        }

        return null;
    }

    private static async Task<ProposalOutcome> FlushShardAsync(INodeView view, IShardReplica replica, HoldTimer hold)
    {
        while (true)
        {
            var change = view.NextChange;
            var outcome = ProposalOutcome.NotOwned;
            if (TryCollect(replica, view.Map.SegmentCount, out var owned))
            {
                if (owned.Count == 0)
                {
                    return ProposalOutcome.Applied;
                }

                var waiter = new OutcomeWaiter();
                replica.ProposeFlush(owned, waiter);
                outcome = await waiter.Outcome;
            }

            if (outcome != ProposalOutcome.NotOwned || !await hold.WaitAsync(change, awaitsOwner: true))
            {
                return outcome;
            }
        }
    }

    /// <summary>False while one of the segments that the shard holds, or is given, changes its owner.</summary>
    private static bool TryCollect(IShardReplica replica, int segmentCount, out List<SegmentId> owned)
    {
        owned = [];
        for (var number = 0; number < segmentCount; number++)
        {
            var segment = replica.Segment(new SegmentId((ushort)number));
            lock (replica.Gate(segment.Id))
            {
                // The source may have given up a complete copy long before this replica learns of it.
                if (LedSegments.IsChangingOwner(segment, replica.Shard) || segment is { State: SegmentState.Importing, Ready: true })
                {
                    return false;
                }

                if (segment.State == SegmentState.Owned)
                {
                    owned.Add(segment.Id);
                }
            }
        }

        return true;
    }
}
