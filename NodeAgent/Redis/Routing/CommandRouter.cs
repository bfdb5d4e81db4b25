using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Routing;

/// <summary>
/// Decides where a command is served. Which group serves a segment is decided by the segment's state in that group's own log; the map only redirects.
/// So a replica on this node that leads and holds the segment Owned serves it, whatever the map says. A client is never redirected to the node that it has just asked.
/// Safe for concurrent use; never blocks.
/// </summary>
internal sealed class CommandRouter(INodeView view)
{
    /// <summary>
    /// The fast path: true if the shard that owns the slot by the map has a replica on this node that leads. It does not check that the segment is Owned there; the caller
    /// does so under the segment's lock, and calls <see cref="Resolve"/> if it is not.
    /// </summary>
    /// <returns>False: ask <see cref="Resolve"/>.</returns>
    public bool TryLocate(int slot, out CommandRoute route)
    {
        var map = view.Map;
        if (map.SegmentCount > 0)
        {
            var segment = map.SegmentOf(slot);
            if (view.Replica(map.OwnerOf(segment)) is { ServingTerm: > 0 and var term } replica)
            {
                route = CommandRoute.Serve(segment, replica, term);
                return true;
            }
        }

        route = default;
        return false;
    }

    /// <summary>The complete decision: serve here, redirect, hold, or refuse.</summary>
    /// <param name="slot">The slot.</param>
    /// <param name="mayBeStale">Whether a fresh follower may serve: a read of a READONLY client.</param>
    /// <param name="holdEnded">Whether the command has been held for as long as it may be: then the answer is never <see cref="RouteKind.Hold"/>.</param>
    public CommandRoute Resolve(int slot, bool mayBeStale, bool holdEnded)
    {
        var map = view.Map;
        if (map.SegmentCount == 0)
        {
            return CommandRoute.Answer(default, Replies.NoMap);
        }

        var segment = map.SegmentOf(slot);
        var owner = map.OwnerOf(segment);
        var isArriving = false;
        foreach (var replica in view.Replicas)
        {
            if (replica.ServingTerm is not (> 0 and var term))
            {
                continue;
            }

            // The leader here may know that the segment now belongs to its group before this node's map does.
            var (isServed, isReady) = StandingOf(replica, segment);
            if (isServed)
            {
                return CommandRoute.Serve(segment, replica, term);
            }

            isArriving |= isReady;
        }

        if (view.Replica(owner) is { } here)
        {
            if (here.ServingTerm > 0)
            {
                // Or the segment was given to another shard: send the clients there at once.
                if (StateOf(here, segment).GivenTo is { } taken)
                {
                    return Redirect(slot, segment, taken, holdEnded);
                }

                // Frozen: the owner is being decided. Absent, Importing, Retained: this group does not know yet what the map already says.
                return holdEnded ? CommandRoute.Answer(segment, Replies.TryAgain) : CommandRoute.AwaitOwner(segment);
            }

            if (mayBeStale && here.FreshFollower && StateOf(here, segment).State == SegmentState.Owned)
            {
                return CommandRoute.ServeStale(segment, here);
            }
        }

        // The source may learn of the commit first and send its clients here. Some libraries follow only one redirect, so none goes back.
        return isArriving && !holdEnded ? CommandRoute.AwaitOwner(segment) : Redirect(slot, segment, owner, holdEnded);
    }

    /// <summary>The shard that a source knows to be the segment's new owner, or null. Without the segment's lock it is a hint.</summary>
    public static ShardId? GivenTo(SegmentReplica segment) =>
        segment is { State: SegmentState.Frozen or SegmentState.Retained, DecidedOwner: { Value: > 0 } owner } ? owner : null;

    private CommandRoute Redirect(int slot, SegmentId segment, ShardId owner, bool holdEnded)
    {
        var leader = view.LeaderOf(owner);
        if (!leader.IsNone && leader != view.Self && view.IsAlive(leader) && view.Members.TryGetValue(leader, out var member))
        {
            return CommandRoute.Answer(segment, Replies.Moved(slot, member.Addresses));
        }

        // No leader is known, it is dead, or it is this node, which has not applied an entry of its own term yet. An election will settle it.
        if (holdEnded)
        {
            return CommandRoute.Answer(segment, Replies.NoLeader);
        }

        // Gossip and the map still name a leader that has just stepped down. The election of its successor outlasts the short hold.
        // A node without a replica hears of any successor only by gossip, which takes longer too.
        var isDecidedSoon = view.Replica(owner) is { } here
            ? leader == view.Self && (here.Leader == leader || HasLiveQuorum(owner))
            : HasLiveQuorum(owner);
        return isDecidedSoon ? CommandRoute.AwaitOwner(segment) : CommandRoute.Hold(segment);
    }

    private bool HasLiveQuorum(ShardId shard) =>
        view.Map.Find(shard) is { Replicas: { Length: > 1 } replicas } && 2 * replicas.Count(view.IsAlive) > replicas.Length;

    private static (bool IsServed, bool IsReady) StandingOf(IShardReplica replica, SegmentId segment)
    {
        lock (replica.Gate(segment))
        {
            var held = replica.Segment(segment);
            return (held.IsServedBy(replica.Shard), held is { State: SegmentState.Importing, Ready: true });
        }
    }

    private static (SegmentState State, ShardId? GivenTo) StateOf(IShardReplica replica, SegmentId segment)
    {
        var held = replica.Segment(segment);
        lock (replica.Gate(segment))
        {
            return (held.State, GivenTo(held));
        }
    }
}
