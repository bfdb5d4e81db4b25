using System.Buffers;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.State.Machines;
using ShardConsole.Unit.NodeAgent.Store;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>Snapshots on their way over a connection that may end.</summary>
public sealed class SnapshotTransferTests : IDisposable
{
    private const int ValueBytes = 6000;
    private static readonly SegmentId Segment = new(4);
    private static readonly NodeId Sender = new(2);
    private readonly PeerHub hub = new(new NodeId(1), new byte[32], new PeerOptions(), _ => null, new FakeTimeProvider());
    private readonly LoopGroup group = LoopGroup.Of(1, new RaftLoopOptions(), 1, 2, 3);
    private readonly SnapshotOptions options = new() { WindowBytes = 10 };
    private readonly StoreFolder folder = new();
    private readonly Queue<StoreStep> steps = [];
    private readonly NodeStore store;

    public SnapshotTransferTests() => store = folder.Open();

    public void Dispose()
    {
        hub.Dispose();
        folder.Dispose();
    }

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
        var receiver = Receiver(options);

        // The second is lost with the connection, and the answers to the others too: all go again, the last one once more after that.
        Receive(receiver, 9, [0, 2, 3, 0, 1, 2, 3, 3]);
        Commit();

        Assert.Equal(1, receiver.Received);
        var (id, segment) = Assert.Single(group.Staged!.All);
        Assert.Equal((Segment, 7UL, 2), (id, segment.AppliedIndex, segment.Writer.ChunkCount));
        Assert.True(segment.Table!.TryGet("k"u8, out var value) && value.Bytes.Length == ValueBytes);
    }

    [Fact]
    public void Raft_gets_a_snapshot_once_its_data_are_stored_and_installs_it_with_a_small_commit()
    {
        var receiver = Receiver(options);
        Receive(receiver, 9, [0, 1, 2, 3]);
        Assert.Null(group.Staged);

        Commit();
        Assert.Null(store.ReadCheckpoint(group.Id, Segment));
        StoreFolder.MustCommit(store, batch =>
        {
            group.Staged!.AddTo(batch);
            Assert.InRange(batch.Bytes, 0, ValueBytes / 10);
        });

        // The replica is closed before it hears of the commit.
        group.Staged!.Discard();
        Commit();
        store.CollectGarbage(100, out _);
        using var reader = store.ReadCheckpoint(group.Id, Segment)!;
        Assert.Equal([ChunkReadStatus.Chunk, ChunkReadStatus.Chunk], [reader.ReadNext(out _), reader.ReadNext(out _)]);
    }

    [Theory]
    [InlineData("stalled")]
    [InlineData("replaced")]
    [InlineData("closed")]
    public void A_transfer_that_is_dropped_never_reaches_Raft_and_its_chunks_become_garbage(string how)
    {
        var receiver = Receiver(options);
        Receive(receiver, 9, [0, 1, 2, 3]);

        receiver.Tick(how == "stalled" ? options.StallMs : 0);
        Receive(receiver, 10, how == "replaced" ? [0] : []);
        receiver.Forget(how == "closed" ? group.Id : default);
        Commit();

        Assert.Null(group.Staged);
        store.CollectGarbage(0, out var garbage);
        Assert.Equal(1, garbage);
    }

    [Fact]
    public void A_segment_that_lacks_its_last_chunk_is_refused()
    {
        var receiver = Receiver(options);
        Receive(receiver, 9, [0, 1]);

        receiver.Receive(Sender, group, new SnapshotPiece(9, 2, group.Id, SnapshotPieceKind.End, default, 0, End()));
        Commit();

        Assert.Equal(0, receiver.Received);
    }

    [Fact]
    public void Pieces_of_a_transfer_that_is_not_known_here_are_not_taken()
    {
        var receiver = Receiver(options);
        Receive(receiver, 8, [0, 1, 2]);
        Receive(receiver, 9, [3]);
        Commit();
        Assert.Equal(0, receiver.Received);

        Receive(receiver, 8, [3]);
        Commit();
        Assert.Equal(1, receiver.Received);
    }

    [Theory]
    [InlineData(2 * ValueBytes, 0, 1)]
    [InlineData(100, 0, 0)]
    [InlineData(100, 20_000, 1)]
    public void A_large_snapshot_waits_for_another_unless_that_has_stalled(int smallBytes, long now, int received)
    {
        var receiver = Receiver(new SnapshotOptions { SmallBytes = smallBytes });
        Receive(receiver, 9, [0, 1, 2]);

        receiver.Tick(now);
        Receive(receiver, 8, [0, 1, 2, 3], LoopGroup.Of(2, new RaftLoopOptions(), 1, 2, 3));
        Commit();

        Assert.Equal(received, receiver.Received);
    }

    [Fact]
    public void A_snapshot_counts_as_a_backlog_until_it_is_dropped()
    {
        var receiver = Receiver(options);

        Receive(receiver, 9, [0, 1, 2]);
        Assert.InRange(receiver.CatchUpBytes, ValueBytes, 2 * ValueBytes);

        receiver.Tick(options.StallMs);
        Assert.Equal(0, receiver.CatchUpBytes);
    }

    [Fact]
    public void A_copy_that_is_too_large_for_this_node_is_refused_and_the_operator_hears_what_to_do()
    {
        var log = new SaidLog<PeerHub>();
        using var heard = new PeerHub(new NodeId(1), new byte[32], new PeerOptions(), _ => null, new FakeTimeProvider(), log: log);
        var receiver = Receiver(new SnapshotOptions { MaxStagedBytes = 1000 }, heard);
        Receive(receiver, 9, [0]);
        Assert.Empty(log.Sentences);

        Receive(receiver, 9, [1, 2, 3]);
        Commit();

        Assert.Equal(0, receiver.Received);
        Assert.Contains("limit of 1000 bytes", Assert.Single(log.Sentences), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 320)]
    [InlineData(20, 1118)]
    public void A_snapshot_keeps_to_its_rate_but_outruns_the_writes_to_its_shard(int writtenMbPerSecond, int mbInTenSeconds)
    {
        const int Mb = 1_000_000;
        var pace = new SnapshotPace(new CopyBudget(32 * Mb, 0), 0);
        for (var now = 0; now <= 10_000; now += 50)
        {
            // The log is truncated once.
            while (pace.MaySend(now, now % 6000 * 1000L * writtenMbPerSecond))
            {
                pace.Sent(Mb);
            }
        }

        Assert.InRange(pace.SentBytes / Mb, mbInTenSeconds - 5, mbInTenSeconds + 5);
    }

    private SnapshotReceiver Receiver(SnapshotOptions limits, PeerHub? peers = null) =>
        new(peers ?? hub, limits, id => new(id, store, steps.Enqueue, new(TimeProvider.System)), () => 0);

    // The pieces are a segment, its two chunks and the end.
    private void Receive(SnapshotReceiver receiver, ulong transfer, int[] numbers, LoopGroup? to = null)
    {
        using var table = MachineScript.Table(("k", new string('v', ValueBytes)));
        List<(SnapshotPieceKind Kind, byte[] Content)> pieces = [(SnapshotPieceKind.Segment, SegmentStateCodec.Encode(new(Segment)))];
        TableChunkCodec.EncodeTable(table, 4096, chunk => pieces.Add((SnapshotPieceKind.Chunk, chunk.ToArray())));
        pieces.Add((SnapshotPieceKind.End, End()));
        to ??= group;
        foreach (var number in numbers)
        {
            receiver.Receive(Sender, to, new SnapshotPiece(transfer, (uint)number, to.Id, pieces[number].Kind, Segment, 7, pieces[number].Content));
        }
    }

    private void Commit()
    {
        while (steps.TryDequeue(out var step))
        {
            StoreFolder.MustCommit(store, step.AddTo);
            step.Written();
        }
    }

    private static byte[] End()
    {
        var content = new ArrayBufferWriter<byte>();
        content.Write<byte>([0, 0, 0, 0]);
        RaftMessageCodec.Write(content, new SnapshotRequest(2, 1, 1, new SnapshotMark(50, 1, ConfigurationState.OfVoters([1, 2, 3]))));
        return content.WrittenSpan.ToArray();
    }
}
