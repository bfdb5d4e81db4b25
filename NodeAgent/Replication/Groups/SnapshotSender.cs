using System.Buffers;
using System.Buffers.Binary;
using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Sends the data of snapshots, segment by segment, at a limited rate. All on the raft loop's thread.</summary>
/// <param name="copyLimit">The operator's limit for a node's migrations, in bytes a second.</param>
internal sealed class SnapshotSender(PeerHub hub, SnapshotOptions options, Func<ulong> newTransferId, Func<long> copyLimit)
{
    private readonly Dictionary<ulong, Transfer> transfers = [];
    private readonly CopyBudget budget = new(options.LeastBytesPerSecond, 0);

    /// <summary>Snapshots sent completely.</summary>
    public long Sent { get; private set; }

    /// <summary>Begins to send what <paramref name="request"/> announces; the request itself goes last. Nothing happens while one is under way to this peer.</summary>
    public void Begin(GroupReplica group, SnapshotRequest request, long now)
    {
        if (transfers.Values.Any(t => t.Group == group && t.Request.To == request.To))
        {
            return;
        }

        if (transfers.Count >= options.MaxTransfers)
        {
            Probe.Hit(RarePath.SnapshotDeferred);
            group.Core.ReportSnapshot(request.To, false);
            return;
        }

        var transfer = new Transfer(newTransferId(), group, request, group.SnapshotParts().GetEnumerator(), group.SnapshotRecord, new SnapshotWindow(options, now))
        {
            Pace = new SnapshotPace(budget, group.Log.Bytes),
        };
        transfers.Add(transfer.Id, transfer);
        Pump(transfer, now);
    }

    /// <summary>A receiver's answer.</summary>
    public void Answered(NodeId from, ulong id, uint number, bool accepted, long now)
    {
        if (!transfers.TryGetValue(id, out var transfer) || transfer.Request.To != from.Value)
        {
            return;
        }

        if (!accepted)
        {
            End(transfer, false);
            return;
        }

        transfer.Window.Answer(number, now);
        if (transfer.AllSent && transfer.Window.IsEmpty)
        {
            Sent++;
            End(transfer, true);
            return;
        }

        Pump(transfer, now);
    }

    /// <summary>Repeats what may be lost; gives up what does not move, or whose group no longer leads.</summary>
    public void Tick(long now)
    {
        if (transfers.Count == 0)
        {
            return;
        }

        budget.BytesPerSecond = Math.Max(options.LeastBytesPerSecond, copyLimit());
        foreach (var transfer in transfers.Values.OrderBy(static t => t.Pace.SentBytes).ToList())
        {
            if (transfer.Window.IsStalled(now) || transfer.Group.Core.Term != transfer.Request.Term || transfer.Group.Core.Role != RaftRole.Leader)
            {
                End(transfer, false);
                continue;
            }

            var again = transfer.Window.Repeat(now);
            foreach (var piece in again)
            {
                Send(transfer, piece);
            }

            Probe.HitIf(again.Count > 0, RarePath.SnapshotPiecesRepeated);
            Pump(transfer, now);
        }
    }

    /// <summary>The group is about to be closed here: what is left of its segments is no snapshot of it.</summary>
    public void Forget(GroupReplica group)
    {
        foreach (var transfer in transfers.Values.Where(t => t.Group == group).ToList())
        {
            End(transfer, false);
        }
    }

    private void End(Transfer transfer, bool succeeded)
    {
        Probe.HitIf(!succeeded, RarePath.SnapshotInterrupted);
        transfers.Remove(transfer.Id);
        transfer.Parts.Dispose();
        transfer.Group.Core.ReportSnapshot(transfer.Request.To, succeeded);
    }

    private void Pump(Transfer transfer, long now)
    {
        while (transfer.Window.HasRoom && !transfer.AllSent && transfer.Pace.MaySend(now, transfer.Group.Log.Bytes))
        {
            if (transfer.Chunks.TryDequeue(out var chunk))
            {
                Send(transfer, transfer.Window.Add(SnapshotPieceKind.Chunk, default, 0, chunk));
                transfer.Pace.Sent(chunk.Length);
            }
            else if (transfer.Parts.MoveNext())
            {
                var part = transfer.Parts.Current;
                Send(transfer, transfer.Window.Add(SnapshotPieceKind.Segment, part.Segment, part.AppliedIndex, part.State));
                foreach (var next in part.Chunks)
                {
                    transfer.Chunks.Enqueue(next);
                }
            }
            else
            {
                transfer.AllSent = true;
                Send(transfer, transfer.Window.Add(SnapshotPieceKind.End, default, 0, EndContent(transfer)));
            }
        }

        hub.Flush(new NodeId(transfer.Request.To), PeerLane.Data);
    }

    private static ReadOnlyMemory<byte> EndContent(Transfer transfer)
    {
        var content = new ArrayBufferWriter<byte>();
        BinaryPrimitives.WriteInt32LittleEndian(content.GetSpan(4), transfer.Record.Length);
        content.Advance(4);
        content.Write(transfer.Record.Span);
        RaftMessageCodec.Write(content, transfer.Request);
        return content.WrittenMemory;
    }

    private void Send(Transfer transfer, SentPiece piece)
    {
        Failpoint.Hit("snapshot.send");
        var state = (transfer.Id, Group: transfer.Group.Id, Piece: piece);
        hub.Send(
            new NodeId(transfer.Request.To), PeerLane.Data, PeerFrameKind.SnapshotPiece, state,
            static (s, writer) => SnapshotPieceCodec.Write(writer, new SnapshotPiece(s.Id, s.Piece.Number, s.Group, s.Piece.Kind, s.Piece.Segment, s.Piece.AppliedIndex, s.Piece.Content.Span)),
            flush: false);
    }

    private sealed class Transfer(
        ulong id, GroupReplica group, SnapshotRequest request, IEnumerator<SnapshotPart> parts, ReadOnlyMemory<byte> record, SnapshotWindow window)
    {
        public ulong Id => id;

        public GroupReplica Group => group;

        public SnapshotRequest Request => request;

        public IEnumerator<SnapshotPart> Parts => parts;

        public ReadOnlyMemory<byte> Record => record;

        public Queue<ReadOnlyMemory<byte>> Chunks { get; } = new();

        public SnapshotWindow Window => window;

        public required SnapshotPace Pace { get; init; }

        public bool AllSent { get; set; }
    }
}
