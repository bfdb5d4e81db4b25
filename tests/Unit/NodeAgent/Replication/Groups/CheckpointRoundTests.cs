using System.Threading.Channels;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Platform.Primitives;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.NodeAgent.State.Machines;
using ShardConsole.Unit.NodeAgent.Store;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>How a shard's segments become checkpoints, commit by commit, in a real store; the test is the thread that commits.</summary>
public sealed class CheckpointRoundTests : IDisposable
{
    private const int Bytes = 300_000;
    private static readonly ConfigurationState Voters = ConfigurationState.OfVoters([1, 2, 3]);
    private readonly RaftLoopOptions options = new() { TickMs = 60_000, MinLogBytes = 0, SharedLogBytes = 0, QuietAfterMs = int.MaxValue };
    private readonly StoreFolder folder = new();
    private readonly Batches batches = new();
    private readonly ShardMachine machine = MachineScript.NewMachine(owned: true);
    private readonly GroupLog log = new(new HardState(1, 0, 1), new SnapshotMark(1, 1, Voters));
    private readonly NodeStore store;
    private readonly RaftLoop loop;
    private readonly ShardReplica replica;

    public CheckpointRoundTests()
    {
        store = folder.Open();
        loop = new RaftLoop(options, new Nowhere(), batches, TimeProvider.System, _ => { });
        var core = new RaftCore(new RaftOptions { Id = 1, Random = new Random(1) }, log, 1);
        replica = new ShardReplica(machine, core, log, default, loop, new ShardServices(options, new ClusterKnowledge(TwoNodes.N1, new Alone()), store, null!, new FakeLoad(), null!, TimeProvider.System, long.MaxValue));
        machine.RestoreGroup(1, 0);
        var written = new Entry(1, 2, EntryKind.Normal, MachineScript.Command(MachineScript.Segment, "k", new string('a', Bytes)));
        StoreFolder.MustCommit(store, b =>
        {
            b.InstallSnapshot(replica.Id, log.Snapshot);
            b.Append(replica.Id, [written]);
        });
        log.Append([written]);
        replica.ApplyAll([written]);
        loop.Start();
        loop.Post(() => replica.OnTick(0));
    }

    private static CancellationToken Guard => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        loop.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_segment_is_written_in_pieces_so_that_no_commit_is_large()
    {
        var sizes = new List<long>();
        while (log.Snapshot.Index < 2)
        {
            var steps = await batches.NextAsync(Guard);
            sizes.Add(steps.Sum(s => s.Bytes));
            await CommitAsync(steps, _ => { });
        }

        Assert.True(sizes.Count > Bytes / options.StepBytesPerBatch, string.Join(' ', sizes));
        Assert.True(sizes.Max() <= options.StepBytesPerBatch, string.Join(' ', sizes));
        Assert.Equal(Bytes, Stored()!.Length);
    }

    [Fact]
    public async Task Without_writes_the_rest_of_a_segment_takes_one_commit()
    {
        var first = await batches.NextAsync(Guard);
        options.QuietAfterMs = 0;
        await CommitAsync(first, _ => { });

        await CommitAsync(await batches.NextAsync(Guard), _ => { });

        Assert.Equal(Bytes, Stored()!.Length);
    }

    [Fact]
    public async Task What_a_received_snapshot_has_replaced_is_not_written_over_it()
    {
        await CommitAsync(await batches.NextAsync(Guard), _ => { });

        // The leader's snapshot is of later, and what is queued is of before.
        var mark = new SnapshotMark(9, 2, Voters);
        await OnLoopAsync(() => Assert.True(replica.Stage(mark, replica.RecordNow(), Newer())));
        var ready = new Ready(null, [], mark, [], [], [], [], true);
        await CommitAsync(
            await batches.NextAsync(Guard),
            batch =>
            {
                batch.InstallSnapshot(replica.Id, mark);
                replica.AddSnapshotTo(batch, mark);
            },
            () => replica.Persisted(ready));
        Assert.Equal("new", Stored());

        // Behind all that was queued.
        var end = false;
        await OnLoopAsync(() => loop.Write(new StoreStep(0, _ => { }, () => end = true)));
        while (!end)
        {
            await CommitAsync(await batches.NextAsync(Guard), _ => { });
        }

        Assert.Equal("new", Stored());
        Assert.Equal(9UL, log.Snapshot.Index);
    }

    [Fact]
    public async Task No_round_writes_the_old_segments_while_a_snapshot_is_being_installed()
    {
        await DrainAsync();
        var written = new Entry(1, 3, EntryKind.Normal, MachineScript.Command(MachineScript.Segment, "k", new string('b', Bytes)));
        StoreFolder.MustCommit(store, batch => batch.Append(replica.Id, [written]));
        await OnLoopAsync(() =>
        {
            log.Append([written]);
            replica.ApplyAll([written]);
            Assert.True(replica.TryReceive(Request(9), replica.RecordNow(), Newer(), 0));
            var ready = replica.Core.TakeReady();
            StoreFolder.MustCommit(store, batch =>
            {
                batch.InstallSnapshot(replica.Id, ready.Snapshot!);
                replica.AddSnapshotTo(batch, ready.Snapshot!);
            });

            // A tick between the writer's commit and the loop's hearing of it.
            replica.OnTick(0);
            replica.Persisted(ready);
            replica.Core.Advance(ready);
        });

        var end = false;
        await OnLoopAsync(() => loop.Write(new StoreStep(0, _ => { }, () => end = true)));
        while (!end)
        {
            await CommitAsync(await batches.NextAsync(Guard), _ => { });
        }

        Assert.Equal("new", Stored());
    }

    [Fact]
    public async Task A_small_log_is_compacted_before_a_segment_forgets_the_owners_that_its_replay_needs()
    {
        await DrainAsync();
        options.MinLogBytes = int.MaxValue;
        Entry[] cutOvers =
        [
            .. Enumerable.Range(1, OwnershipHistory.MaxChanges / 4).Select(migration => (ulong)migration).SelectMany(migration => new[]
            {
                new Entry(1, 1 + (2 * migration), EntryKind.Normal, ShardEntryCodec.Freeze(MachineScript.Segment, migration)),
                new Entry(1, 2 + (2 * migration), EntryKind.Normal, ShardEntryCodec.Unfreeze(MachineScript.Segment, migration)),
            }),
        ];
        StoreFolder.MustCommit(store, batch => batch.Append(replica.Id, cutOvers));
        var end = false;
        await OnLoopAsync(() =>
        {
            log.Append(cutOvers);
            replica.ApplyAll(cutOvers);
            replica.OnTick(0);
            loop.Write(new StoreStep(0, _ => { }, () => loop.Write(new StoreStep(0, _ => { }, () => end = true))));
        });

        while (!end)
        {
            await CommitAsync(await batches.NextAsync(Guard), _ => { });
        }

        Assert.Equal(cutOvers[^1].Index, log.Snapshot.Index);
    }

    [Fact]
    public Task A_second_snapshot_is_refused_until_the_first_is_installed() => OnLoopAsync(() =>
    {
        Assert.True(replica.TryReceive(Request(9), replica.RecordNow(), Newer(), 0));
        var ready = replica.Core.TakeReady();

        Assert.False(replica.TryReceive(Request(12), replica.RecordNow(), Received(), 0));

        replica.Persisted(ready);
        replica.Core.Advance(ready);
        Assert.Equal("new", MachineScript.Look(machine.Segment(MachineScript.Segment), "k"));
        Assert.True(replica.TryReceive(Request(12), replica.RecordNow(), Received(), 0));
    });

    [Fact]
    public void The_meta_group_keeps_its_own_record_if_Raft_ignores_a_snapshot()
    {
        byte[] own = [1, 2, 3];
        var meta = Meta(new GroupLog(new HardState(2, 0, 20), new SnapshotMark(20, 2, Voters)), own);

        Assert.True(meta.TryReceive(Request(9), new MetaMachine().State.Encode(), Received(), 0));

        Assert.Equal(own, meta.SnapshotRecord.ToArray());
    }

    [Fact]
    public async Task The_meta_group_starts_no_snapshot_of_its_own_while_one_is_being_installed()
    {
        await DrainAsync();
        var held = new GroupLog(new HardState(1, 0, 1), new SnapshotMark(1, 1, Voters));
        var (meta, entry) = (Meta(held, default), new Entry(1, 2, EntryKind.Normal, default));
        held.Append([entry]);
        meta.ApplyAll([entry]);
        options.MinMetaLogBytes = 0;
        Assert.True(meta.TryReceive(Request(9), new MetaMachine().State.Encode(), Received(), 0));
        var ready = meta.Core.TakeReady();
        meta.AddSnapshotTo(new StoreBatch(), ready.Snapshot!);

        meta.OnTick(0);

        // Its next own snapshot is the first that reaches the store.
        meta.Persisted(ready);
        meta.Core.Advance(ready);
        Entry[] later = [.. Enumerable.Range(10, 2 * meta.SnapshotRecord.Length).Select(i => new Entry(2, (ulong)i, EntryKind.Normal, default))];
        held.Append(later);
        meta.ApplyAll(later);
        meta.OnTick(0);
        var batch = new StoreBatch();
        (await batches.NextAsync(Guard))[0].AddTo(batch);
        Assert.Equal(later[^1].Index, batch.Operations.Single(operation => operation.Kind == StoreOperationKind.Snapshot).Mark!.Index);
    }

    [Fact]
    public async Task The_state_of_the_meta_group_is_not_written_over_one_that_was_received_meanwhile()
    {
        var (first, state) = (new SnapshotMark(1, 1, Voters), new MetaMachine().State.Encode());

        // Enough of them that the state is due again, whatever it takes.
        Entry[] entries = [.. Enumerable.Range(2, state.Length).Select(i => new Entry(1, (ulong)i, EntryKind.Normal, default))];
        var held = new GroupLog(new HardState(1, 0, 1), first);
        var meta = Meta(held, default);
        held.Append(entries);
        meta.ApplyAll(entries);
        options.MinMetaLogBytes = 0;
        await DrainAsync();
        async Task<bool> IsWrittenAsync(bool received)
        {
            await OnLoopAsync(() => meta.OnTick(0));
            var steps = await batches.NextAsync(Guard);
            var batch = new StoreBatch();
            if (received)
            {
                Assert.True(meta.Stage(first, state, Received()));
                meta.AddSnapshotTo(new StoreBatch(), first);
            }

            steps[0].AddTo(batch);
            loop.Persisted(null);
            await OnLoopAsync(() => { });
            return batch.Operations.Count > 0;
        }

        Assert.False(await IsWrittenAsync(received: true));
        Assert.True(await IsWrittenAsync(received: false));
        Assert.Equal(entries[^1].Index, held.Snapshot.Index);
    }

    /// <summary>Commits all that the shard's round has to write.</summary>
    private async Task DrainAsync()
    {
        while (log.Snapshot.Index < 2)
        {
            await CommitAsync(await batches.NextAsync(Guard), _ => { });
        }
    }

    private static SnapshotRequest Request(ulong index) => new(2, 1, 2, new SnapshotMark(index, 2, Voters));

    private MetaReplica Meta(GroupLog held, ReadOnlyMemory<byte> record)
    {
        var core = new RaftCore(new RaftOptions { Id = 1, Random = new Random(1) }, held, held.Snapshot.Index);
        var knowledge = new ClusterKnowledge(TwoNodes.N1, new Alone());
        var services = new ShardServices(options, knowledge, store, null!, new FakeLoad(), null!, TimeProvider.System, 0);
        return new MetaReplica(new MetaMachine(), core, held, record, loop, services);
    }

    private ReceivedSegments Received() => new(replica.Id, store, step => StoreFolder.MustCommit(store, step.AddTo), replica.Work);

    private ReceivedSegments Newer()
    {
        var newer = MachineScript.NewMachine(owned: true).Segment(MachineScript.Segment);
        using var table = MachineScript.Table(("k", "new"));
        var received = Received();
        received.TryBegin(MachineScript.Segment, 9, SegmentStateCodec.Encode(newer));
        TableChunkCodec.EncodeTable(table, TableChunkCodec.DefaultChunkBytes, chunk => received.TryAdd(chunk.ToArray()));
        Assert.True(received.TryEndSegment());
        return received;
    }

    /// <summary>The value in the segment's checkpoint; null while there is none.</summary>
    private string? Stored()
    {
        using var reader = store.ReadCheckpoint(replica.Id, MachineScript.Segment);
        using var table = new SegmentTable();
        var decoder = new TableChunkDecoder();
        while (reader is not null && reader.ReadNext(out var chunk) == ChunkReadStatus.Chunk)
        {
            decoder.Feed(chunk.Span, table);
        }

        return table.TryGet("k"u8, out var value) ? System.Text.Encoding.UTF8.GetString(value.Bytes) : null;
    }

    private async Task CommitAsync(IReadOnlyList<StoreStep> steps, Action<StoreBatch> groups, Action? persisted = null)
    {
        StoreFolder.MustCommit(store, batch =>
        {
            groups(batch);
            foreach (var step in steps)
            {
                step.AddTo(batch);
            }
        });
        await OnLoopAsync(() => persisted?.Invoke());
        loop.Persisted(null);
        await OnLoopAsync(() => { });
    }

    private Task OnLoopAsync(Action action) => loop.RunAsync(action, Guard);

    private sealed class Nowhere : IRaftOutbox
    {
        public void Send(GroupId group, IReadOnlyList<RaftMessage> messages)
        {
        }

        public void FlushAll()
        {
        }
    }

    private sealed class Batches : IBatchWriter
    {
        private readonly Channel<IReadOnlyList<StoreStep>> batches = Channel.CreateUnbounded<IReadOnlyList<StoreStep>>();

        public void Write(IReadOnlyList<GroupReplica> groups, IReadOnlyList<StoreStep> steps) => batches.Writer.TryWrite([.. steps]);

        public async Task<IReadOnlyList<StoreStep>> NextAsync(CancellationToken guard) => await batches.Reader.ReadAsync(guard);
    }
}
