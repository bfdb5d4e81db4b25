using System.Buffers;
using System.Text;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>Snapshots on their way over a connection that may end.</summary>
public sealed class SnapshotTransferTests : IDisposable
{
    private static readonly NodeId Sender = new(2);
    private readonly PeerHub hub = new(new NodeId(1), new byte[32], new PeerOptions(), _ => null, new FakeTimeProvider());
    private readonly LoopGroup group = LoopGroup.Of(1, new RaftLoopOptions(), 1, 2, 3);
    private readonly SnapshotOptions options = new() { WindowBytes = 10 };

    public void Dispose() => hub.Dispose();

    [Fact]
    public void What_is_not_answered_goes_again_less_and_less_often_until_the_transfer_is_given_up()
    {
        var window = new SnapshotWindow(options, 0);
        window.Add(SnapshotPieceKind.Segment, default, 1, new byte[6]);
        Assert.True(window.HasRoom);
        window.Add(SnapshotPieceKind.Chunk, default, 0, new byte[6]);
        Assert.False(window.HasRoom);

        var repeated = Enumerable.Range(0, 21).Where(second => window.Repeat(second * 1000L).Count == 2).ToList();
        Assert.Equal([1, 3, 7, 11, 15, 19], repeated);
        Assert.False(window.IsStalled(20_000));
        Assert.True(window.IsStalled(20_001));

        window.Answer(0, 20_001);
        Assert.False(window.IsStalled(20_002));
        Assert.True(window.HasRoom);
        Assert.Empty(window.Repeat(21_000));
        Assert.Equal(1U, Assert.Single(window.Repeat(21_001)).Number);
        window.Answer(1, 21_001);
        Assert.True(window.IsEmpty);
    }

    [Fact]
    public void A_transfer_goes_on_where_the_connection_ended_and_every_piece_is_taken_once()
    {
        var receiver = new SnapshotReceiver(hub, options);
        var window = new SnapshotWindow(options, 0);
        SentPiece[] pieces =
        [
            window.Add(SnapshotPieceKind.Segment, new SegmentId(4), 7, "state"u8.ToArray()), window.Add(SnapshotPieceKind.Chunk, default, 0, "one"u8.ToArray()),
            window.Add(SnapshotPieceKind.Chunk, default, 0, "two"u8.ToArray()), window.Add(SnapshotPieceKind.End, default, 0, End()),
        ];

        // The second is lost with the connection, and the answers to the others too: all go again, the last one once more after that.
        foreach (var number in new[] { 0, 2, 3, 0, 1, 2, 3, 3 })
        {
            Receive(receiver, 9, pieces[number]);
        }

        Assert.Equal(1, receiver.Received);
        var part = Assert.Single(group.Staged);
        Assert.Equal((new SegmentId(4), 7UL), (part.Segment, part.AppliedIndex));
        Assert.Equal(["one", "two"], part.Chunks.Select(c => Encoding.UTF8.GetString(c.Span)));
    }

    [Fact]
    public void Pieces_of_a_transfer_that_is_not_known_here_are_not_taken()
    {
        var receiver = new SnapshotReceiver(hub, options);
        Receive(receiver, 8, new SentPiece(0, SnapshotPieceKind.Segment, new SegmentId(4), 7, default));
        Receive(receiver, 9, new SentPiece(1, SnapshotPieceKind.End, default, 0, End()));
        Assert.Equal(0, receiver.Received);

        Receive(receiver, 8, new SentPiece(1, SnapshotPieceKind.End, default, 0, End()));
        Assert.Equal(1, receiver.Received);
    }

    [Theory]
    [InlineData(5, 0, 1)]
    [InlineData(6, 0, 0)]
    [InlineData(6, 20_000, 1)]
    public void A_large_snapshot_waits_for_another_unless_that_has_stalled(int bytes, long now, int received)
    {
        var receiver = new SnapshotReceiver(hub, new SnapshotOptions { SmallBytes = 5 });
        var other = LoopGroup.Of(2, new RaftLoopOptions(), 1, 2, 3);
        Receive(receiver, 9, new SentPiece(0, SnapshotPieceKind.Segment, default, 7, new byte[6]));
        Receive(receiver, 9, new SentPiece(1, SnapshotPieceKind.Chunk, default, 0, new byte[6]));

        receiver.Receive(Sender, other, new SnapshotPiece(8, 0, other.Id, SnapshotPieceKind.Segment, default, 7, new byte[bytes]), now);
        receiver.Receive(Sender, other, new SnapshotPiece(8, 1, other.Id, SnapshotPieceKind.End, default, 0, End()), now);

        Assert.Equal(received, receiver.Received);
    }

    [Fact]
    public void A_copy_that_is_too_large_for_this_node_is_refused_and_the_operator_hears_what_to_do()
    {
        var log = new SaidLog<PeerHub>();
        using var heard = new PeerHub(new NodeId(1), new byte[32], new PeerOptions(), _ => null, new FakeTimeProvider(), log: log);
        var receiver = new SnapshotReceiver(heard, new SnapshotOptions { MaxStagedBytes = 10 });
        Receive(receiver, 9, new SentPiece(0, SnapshotPieceKind.Segment, new SegmentId(4), 7, new byte[6]));
        Assert.Empty(log.Sentences);

        Receive(receiver, 9, new SentPiece(1, SnapshotPieceKind.Chunk, default, 0, new byte[6]));
        Receive(receiver, 9, new SentPiece(2, SnapshotPieceKind.End, default, 0, End()));

        Assert.Equal(0, receiver.Received);
        Assert.Contains("limit of 10 bytes", Assert.Single(log.Sentences), StringComparison.Ordinal);
    }

    private void Receive(SnapshotReceiver receiver, ulong transfer, SentPiece piece) => receiver.Receive(
        Sender, group, new SnapshotPiece(transfer, piece.Number, group.Id, piece.Kind, piece.Segment, piece.AppliedIndex, piece.Content.Span), 0);

    private static byte[] End()
    {
        var content = new ArrayBufferWriter<byte>();
        content.Write<byte>([0, 0, 0, 0]);
        RaftMessageCodec.Write(content, new SnapshotRequest(2, 1, 1, new SnapshotMark(50, 1, ConfigurationState.OfVoters([1, 2, 3]))));
        return content.WrittenSpan.ToArray();
    }
}
