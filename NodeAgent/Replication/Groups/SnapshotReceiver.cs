using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Collects the pieces of snapshots; hands a complete one to its group, then steps its Raft message. All on the raft loop's thread.</summary>
internal sealed class SnapshotReceiver(PeerHub hub, SnapshotOptions options, Func<GroupId, ReceivedSegments> newSegments, Func<long> clock)
{
    private readonly Dictionary<GroupId, Incoming> incoming = [];

    // The one transfer that may exceed SmallBytes.
    private Incoming? large;

    /// <summary>Snapshots received completely.</summary>
    public long Received { get; private set; }

    /// <summary>What has arrived of the snapshots for replicas that fell behind. A new replica's does not count.</summary>
    public long CatchUpBytes => incoming.Values.Sum(static transfer => transfer.IsUnderWay && transfer.IsCatchUp ? transfer.Bytes : 0);

    /// <summary>
    /// A piece has come. What is here already is answered again, and what lies behind a gap is left to the sender, who repeats it. A piece of a transfer that is not known here
    /// is refused, so that its sender begins anew.
    /// </summary>
    public void Receive(NodeId from, GroupReplica group, in SnapshotPiece piece)
    {
        Failpoint.Hit("snapshot.receive");
        if (!incoming.TryGetValue(group.Id, out var transfer) || transfer.Id != piece.Transfer || transfer.From != from)
        {
            if (piece.Number != 0)
            {
                Answer(from, piece.Transfer, piece.Number, accepted: false);
                return;
            }

            Forget(group.Id);
            incoming[group.Id] = transfer = new Incoming(group, from, piece.Transfer) { Segments = newSegments(group.Id) };
        }

        transfer.HeardAt = clock();
        if (piece.Number < transfer.Answered)
        {
            Answer(from, transfer.Id, piece.Number, accepted: true);
        }
        else if (piece.Number == transfer.Next && transfer.Segments is { } segments && TryTakeTurn(transfer))
        {
            transfer.Next++;
            Take(transfer, segments, piece);
        }
    }

    /// <summary>Drops the transfers whose senders have given up or died.</summary>
    public void Tick(long now)
    {
        foreach (var (group, transfer) in incoming)
        {
            if (now - transfer.HeardAt >= options.StallMs)
            {
                Forget(group);
            }
        }
    }

    /// <summary>The group is closed here: what has come for it is dropped.</summary>
    public void Forget(GroupId group)
    {
        if (incoming.Remove(group, out var transfer))
        {
            transfer.Segments?.Discard();
            transfer.Segments = null;
        }
    }

    // A snapshot is in memory beside the replica's old data. A node that returns after long needs one for every shard, and could not
    // hold them all. A piece that is left unanswered is repeated by its sender.
    private bool TryTakeTurn(Incoming transfer)
    {
        if (transfer.Bytes <= options.SmallBytes || large == transfer)
        {
            return true;
        }

        if (large is { IsUnderWay: true } && incoming.ContainsValue(large))
        {
            return false;
        }

        large = transfer;
        return true;
    }

    private void Take(Incoming transfer, ReceivedSegments segments, in SnapshotPiece piece)
    {
        var (number, isLast) = (piece.Number, piece.Kind == SnapshotPieceKind.End);
        var content = piece.Kind == SnapshotPieceKind.Chunk ? [] : piece.Content.ToArray();
        transfer.Bytes += piece.Content.Length;
        if (transfer.Bytes > options.MaxStagedBytes)
        {
            hub.Complain($"The snapshot of {transfer.Group.Id} from {transfer.From} exceeds this node's limit of {options.MaxStagedBytes} bytes, so the local replica cannot catch up. Move segments off that shard, or give this node more memory.");
            Settle(transfer, number, accepted: false);
            return;
        }

        var isValid = piece.Kind switch
        {
            SnapshotPieceKind.Segment => segments.TryBegin(piece.Segment, piece.AppliedIndex, content),
            SnapshotPieceKind.Chunk => segments.TryAdd(piece.Content),
            _ => isLast && segments.TryEndSegment(),
        };
        if (!isValid)
        {
            Settle(transfer, number, accepted: false);
            return;
        }

        // The answer waits for the disk, so that the sender's window bounds the queue.
        segments.WhenStored(() =>
        {
            if (transfer.Segments is not null)
            {
                Settle(transfer, number, accepted: !isLast || TryComplete(transfer, segments, content));
            }
        });
    }

    private bool TryComplete(Incoming transfer, ReceivedSegments segments, byte[] content)
    {
        var length = content.Length < 4 ? -1 : BinaryPrimitives.ReadInt32LittleEndian(content);
        if (length < 0 || length > content.Length - 4)
        {
            return false;
        }

        if (!RaftMessageCodec.TryRead(content.AsSpan(4 + length), out var message, out _) || message is not SnapshotRequest request)
        {
            return false;
        }

        if (!transfer.Group.TryReceive(request, content.AsMemory(4, length), segments, clock()))
        {
            return false;
        }

        // The transfer itself stays known, in case the answer is lost.
        transfer.Segments = null;
        Received++;
        return true;
    }

    private void Settle(Incoming transfer, uint number, bool accepted)
    {
        transfer.Answered = number + 1;
        if (!accepted)
        {
            Forget(transfer.Group.Id);
        }

        Answer(transfer.From, transfer.Id, number, accepted);
    }

    private void Answer(NodeId to, ulong transfer, uint number, bool accepted) =>
        hub.Send(to, PeerLane.Control, PeerFrameKind.SnapshotAnswer, SnapshotPieceCodec.Answer(transfer, number, accepted));

    private sealed class Incoming(GroupReplica group, NodeId from, ulong id)
    {
        public GroupReplica Group { get; } = group;

        public NodeId From => from;

        public ulong Id => id;

        public bool IsCatchUp { get; } = group.Applied > 0;

        public bool IsUnderWay => Segments is not null || Group.Core.IsInstallingSnapshot;

        public uint Next { get; set; }

        /// <summary>The pieces from here up to <see cref="Next"/> wait for the disk.</summary>
        public uint Answered { get; set; }

        public long Bytes { get; set; }

        public long HeardAt { get; set; }

        /// <summary>Null once the transfer is complete or dropped.</summary>
        public ReceivedSegments? Segments { get; set; }
    }
}
