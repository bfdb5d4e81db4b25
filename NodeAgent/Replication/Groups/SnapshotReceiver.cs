using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Collects the pieces of snapshots; hands a complete one to its group, then steps its Raft message. All on the raft loop's thread.</summary>
internal sealed class SnapshotReceiver(PeerHub hub, SnapshotOptions options)
{
    private readonly Dictionary<GroupId, Incoming> incoming = [];

    // The one transfer that may exceed SmallBytes, and when it last sent a piece.
    private (GroupReplica Group, Incoming Transfer, long HeardAt)? large;

    /// <summary>Snapshots received completely.</summary>
    public long Received { get; private set; }

    /// <summary>
    /// A piece has come. What is here already is answered again, and what lies behind a gap is left to the sender, who repeats it. A piece of a transfer that is not known here
    /// is refused, so that its sender begins anew.
    /// </summary>
    public void Receive(NodeId from, GroupReplica group, in SnapshotPiece piece, long now)
    {
        Failpoint.Hit("snapshot.receive");
        var known = incoming.TryGetValue(group.Id, out var transfer) && transfer.Id == piece.Transfer && transfer.From == from;
        if (!known && piece.Number == 0)
        {
            incoming[group.Id] = transfer = new Incoming(from, piece.Transfer);
            known = true;
        }

        if (known && (piece.Number > transfer!.Next || (piece.Number == transfer.Next && !TryTakeTurn(group, transfer, now))))
        {
            return;
        }

        var accepted = known && (piece.Number < transfer!.Next || Take(group, transfer, piece, now));
        if (known && !accepted)
        {
            incoming.Remove(group.Id);
        }
        else if (known && piece.Number == transfer!.Next)
        {
            transfer.Next++;
        }

        hub.Send(from, PeerLane.Control, PeerFrameKind.SnapshotAnswer, SnapshotPieceCodec.Answer(piece.Transfer, piece.Number, accepted));
    }

    /// <summary>The group is closed here: what has come for it is dropped.</summary>
    public void Forget(GroupId group) => incoming.Remove(group);

    // A snapshot takes twice its size beside the replica's old data. A node that returns after long needs one for every shard, and
    // could not hold them all. A piece that is left unanswered is repeated by its sender.
    private bool TryTakeTurn(GroupReplica group, Incoming transfer, long now)
    {
        if (transfer.Bytes <= options.SmallBytes)
        {
            return true;
        }

        if (large is { } other && other.Transfer != transfer && incoming.GetValueOrDefault(other.Group.Id) == other.Transfer)
        {
            var isUnfinished = other.Transfer.Parts.Count > 0;
            if (other.Group.Core.IsInstallingSnapshot || (isUnfinished && now - other.HeardAt < options.StallMs))
            {
                return false;
            }

            if (isUnfinished)
            {
                incoming.Remove(other.Group.Id);
            }
        }

        large = (group, transfer, now);
        return true;
    }

    private bool Take(GroupReplica group, Incoming transfer, in SnapshotPiece piece, long now)
    {
        var content = piece.Content.ToArray();
        transfer.Bytes += content.Length;
        if (transfer.Bytes > options.MaxStagedBytes)
        {
            hub.Complain($"The snapshot of {group.Id} from {transfer.From} exceeds this node's limit of {options.MaxStagedBytes} bytes, so the local replica cannot catch up. Move segments off that shard, or give this node more memory.");
            return false;
        }

        switch (piece.Kind)
        {
            case SnapshotPieceKind.Segment:
                transfer.Parts.Add(new SnapshotPart(piece.Segment, piece.AppliedIndex, content, new List<ReadOnlyMemory<byte>>()));
                return true;
            case SnapshotPieceKind.Chunk when transfer.Parts.Count > 0:
                ((List<ReadOnlyMemory<byte>>)transfer.Parts[^1].Chunks).Add(content);
                return true;
            case SnapshotPieceKind.End:
                return Complete(group, transfer, content, now);
            default:
                return false;
        }
    }

    private bool Complete(GroupReplica group, Incoming transfer, byte[] content, long now)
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

        if (!group.TryReceive(request, content.AsMemory(4, length), transfer.Parts, now))
        {
            return false;
        }

        // The transfer itself stays known, in case the answer is lost.
        transfer.Parts.Clear();
        Received++;
        return true;
    }

    private sealed class Incoming(NodeId from, ulong id)
    {
        public NodeId From => from;

        public ulong Id => id;

        public uint Next { get; set; }

        public long Bytes { get; set; }

        public List<SnapshotPart> Parts { get; } = [];
    }
}
