using System.Buffers;
using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Puts the messages of all groups to one peer into one frame per lane and round: what is small and urgent on the control lane, what carries entries on
/// the data lane. There a frame that would pass <see cref="FullBytes"/> goes out first, so that large values written to several groups at once never add up to a frame that
/// the peer refuses. Snapshots go to their sender. On the loop's thread.
/// </summary>
/// <param name="send">Sends a frame; its bytes are good during the call only.</param>
/// <param name="sendSnapshot">Takes the requests to fetch a snapshot.</param>
internal sealed class RaftOutbox(Action<NodeId, PeerLane, ReadOnlyMemory<byte>> send, Action<GroupId, SnapshotRequest> sendSnapshot) : IRaftOutbox
{
    /// <summary>Bytes of entries that share a frame at most; a message with more has one of its own.</summary>
    public const int FullBytes = 1 << 20;

    private readonly Dictionary<(ulong Peer, PeerLane Lane), ArrayBufferWriter<byte>> frames = [];

    /// <inheritdoc/>
    public void Send(GroupId group, IReadOnlyList<RaftMessage> messages)
    {
        for (var i = 0; i < messages.Count; i++)
        {
            var message = messages[i];
            if (message is SnapshotRequest request)
            {
                sendSnapshot(group, request);
                continue;
            }

            var bytes = message is AppendRequest append ? append.Entries.InPlace().DataBytes() : 0;
            var lane = message is AppendRequest { Entries.Count: > 0 } ? PeerLane.Data : PeerLane.Control;
            if (!frames.TryGetValue((message.To, lane), out var frame))
            {
                frames[(message.To, lane)] = frame = new ArrayBufferWriter<byte>(1024);
            }
            else if (lane == PeerLane.Data && frame.WrittenCount > 0 && frame.WrittenCount + bytes > FullBytes)
            {
                frame = Flush(message.To, lane, frame);
            }

            BinaryPrimitives.WriteUInt16LittleEndian(frame.GetSpan(2), group.Value);
            frame.Advance(2);
            RaftMessageCodec.Write(frame, message);
        }
    }

    /// <inheritdoc/>
    public void FlushAll()
    {
        foreach (var ((peer, lane), frame) in frames)
        {
            if (frame.WrittenCount > 0)
            {
                _ = Flush(peer, lane, frame);
            }
        }
    }

    /// <summary>Hands the messages of a received frame to <paramref name="receive"/>; stops at the first that cannot be read.</summary>
    public static void Read(ReadOnlySpan<byte> frame, Action<GroupId, RaftMessage> receive)
    {
        while (frame.Length > 2)
        {
            var group = new GroupId(BinaryPrimitives.ReadUInt16LittleEndian(frame));
            if (!RaftMessageCodec.TryRead(frame[2..], out var message, out var read))
            {
                return;
            }

            receive(group, message);
            frame = frame[(2 + read)..];
        }
    }

    /// <summary>Sends a frame, and answers an empty one for what follows: a buffer that a large message has blown up is not kept.</summary>
    private ArrayBufferWriter<byte> Flush(ulong peer, PeerLane lane, ArrayBufferWriter<byte> frame)
    {
        send(new NodeId(peer), lane, frame.WrittenMemory);
        if (frame.Capacity <= 2 * FullBytes)
        {
            frame.ResetWrittenCount();
            return frame;
        }

        return frames[(peer, lane)] = new ArrayBufferWriter<byte>(1024);
    }
}
