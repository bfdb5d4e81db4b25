using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>Looks at one Owned segment, under its lock. False ends the visit.</summary>
internal delegate bool SegmentVisitor(SegmentId segment, SegmentTable table, long groupTimeMs);

/// <summary>
/// What commands over the whole key space see: the Owned segments of the shards that this node leads. They are reads: held while a segment of such a shard is
/// changing its owner, or while nobody is known to lead a shard with a replica here, and answered only under a valid lease.
/// </summary>
internal static class LedSegments
{
    /// <summary>
    /// Visits the segments in ascending order, each under its own lock. Anything but <see cref="NodeVerdict.Replied"/>: forget what was seen and return it;
    /// when the time of holding is over, the error is written and the verdict is Replied with <paramref name="answered"/> true.
    /// </summary>
    public static NodeVerdict Visit(ClientContext client, SegmentId from, Func<SegmentId, bool> isWanted, SegmentVisitor visit, RespWriter reply, out bool answered)
    {
        answered = false;
        var view = client.Services.View;
        var map = view.Map;
        if (map.SegmentCount == 0)
        {
            reply.Error(Replies.NoMap);
            answered = true;
            return NodeVerdict.Replied;
        }

        var shards = LedShards.Of(view);
        var leading = shards.Leading;
        for (var number = (int)from.Value; number < map.SegmentCount; number++)
        {
            var segment = new SegmentId((ushort)number);
            if (!isWanted(segment))
            {
                continue;
            }

            if (shards.Undecided.Contains(map.OwnerOf(segment)))
            {
                return HoldOrAnswer(client, Replies.NoLeader, reply, out answered);
            }

            foreach (var (replica, _) in leading)
            {
                if (!TryVisit(replica, segment, visit, out var more))
                {
                    return HoldOrAnswer(client, Replies.TryAgain, reply, out answered);
                }

                if (!more)
                {
                    return CheckLeases(client, leading, reply, out answered);
                }
            }
        }

        return CheckLeases(client, leading, reply, out answered);
    }

    /// <summary>Whether the segment's owner is being decided, or is this group, which has yet to activate it. Under its lock.</summary>
    public static bool IsChangingOwner(SegmentReplica segment, ShardId shard) =>
        segment.State == SegmentState.Frozen || (segment.State == SegmentState.Importing && segment.DecidedOwner == shard);

    /// <summary>False while the segment changes its owner.</summary>
    private static bool TryVisit(IShardReplica replica, SegmentId segment, SegmentVisitor visit, out bool more)
    {
        more = true;
        var held = replica.Segment(segment);
        lock (replica.Gate(segment))
        {
            if (held.State == SegmentState.Owned && held.Table is { } table)
            {
                more = visit(segment, table, replica.GroupTimeMs);
            }

            return !IsChangingOwner(held, replica.Shard);
        }
    }

    private static NodeVerdict HoldOrAnswer(ClientContext client, string error, RespWriter reply, out bool answered)
    {
        answered = client.HoldEnded;
        if (!answered)
        {
            client.AwaitsOwner = error == Replies.TryAgain;
            return NodeVerdict.Hold;
        }

        reply.Error(error);
        return NodeVerdict.Replied;
    }

    private static NodeVerdict CheckLeases(ClientContext client, IReadOnlyList<(IShardReplica Replica, ulong Term)> leading, RespWriter reply, out bool answered)
    {
        answered = false;
        foreach (var (replica, term) in leading)
        {
            if (replica.ServingTerm != term)
            {
                return HoldOrAnswer(client, Replies.TryAgain, reply, out answered);
            }

            if (!client.IsConfirmed(replica, term) && !replica.HoldsLease(term, client.Services.Clock.GetTimestamp()))
            {
                client.ToConfirm = (replica, term);
                return NodeVerdict.Confirm;
            }
        }

        return NodeVerdict.Replied;
    }
}
