using System.Buffers;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class ShardSnapshotTests : IDisposable
{
    private const int KeysPerSegment = 100;
    private const int ValueBytes = 10_000;

    private readonly Lock gate = new();
    private readonly ArrayBufferWriter<byte> frame = new();
    private readonly ShardMachine machine = new(new ShardId(1), 64, [new(0), new(1), new(2)], new CommandExecutor(CommandTable.Default));

    public ShardSnapshotTests() => WriteAll(1);

    public void Dispose() => machine.Segments.ToList().ForEach(segment => segment.Table?.Dispose());

    [Fact]
    public void Only_wanted_segments_that_are_owned_are_taken()
    {
        _ = machine.Apply(new Entry(1, 7, EntryKind.Normal, ShardEntryCodec.Freeze(new SegmentId(1), 5)), 2, null);

        using var snapshot = ShardSnapshot.TryBegin(machine, _ => gate, new HashSet<int> { 1, 2, 3 })!;

        Assert.Equal([2], snapshot.Part.Segments);
        Assert.Equal((7UL, KeysPerSegment), (snapshot.Part.Index, snapshot.Part.Keys));
    }

    [Fact]
    public void All_segments_are_read_as_of_one_moment_in_bounded_frames()
    {
        using var snapshot = Begin()!;
        var versions = new List<byte>();
        while (snapshot.TryRead(frame))
        {
            Assert.InRange(frame.WrittenCount, 1, BackupFormat.TargetFrameBytes + 50_000);
            versions.AddRange(KeyRecords.Read(frame.WrittenMemory).Select(key => key.Value.Span[0]));
            WriteAll(2);
        }

        Assert.Equal(Enumerable.Repeat((byte)1, 3 * KeysPerSegment), versions);
    }

    [Fact]
    public void Writes_beyond_the_budget_succeed_and_fail_the_snapshot()
    {
        using var snapshot = Begin(budgetBytes: 1 << 20)!;

        WriteAll(2);

        Assert.Contains("outpaced the backup by more than 1 MiB", Assert.Throws<BackupException>(() => snapshot.TryRead(frame)).Message);
        Assert.True(machine.Owned[2].Table!.TryGet([2, KeysPerSegment - 1], out var last) && last.Bytes[0] == 2);
    }

    [Fact]
    public void A_second_snapshot_begins_only_after_the_first()
    {
        using (Begin())
        {
            Assert.Null(Begin());
        }

        using var second = Begin();
        Assert.NotNull(second);
    }

    private ShardSnapshot? Begin(long budgetBytes = ShardSnapshot.DefaultBudgetBytes) =>
        ShardSnapshot.TryBegin(machine, _ => gate, new HashSet<int> { 0, 1, 2 }, budgetBytes);

    private void WriteAll(byte version)
    {
        var value = new byte[ValueBytes];
        value[0] = version;
        foreach (var segment in machine.Owned)
        {
            for (byte i = 0; i < KeysPerSegment; i++)
            {
                segment.Table!.Set([(byte)segment.Id.Value, i], ValueKind.String, value, 0);
            }
        }
    }
}
