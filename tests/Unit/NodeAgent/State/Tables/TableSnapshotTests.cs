using System.Text;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.Unit.NodeAgent.State.Tables;

public sealed class TableSnapshotTests
{
    private const int KeySpace = 400;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 24)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_snapshot_reads_each_key_once_as_it_was_whatever_is_written_meanwhile(int seed)
    {
        var (random, arena) = (new Random(seed), new NativeArena(poison: true));
        var table = new SegmentTable(arena, splitBytes: 2048);
        for (var i = 0; i < KeySpace; i++)
        {
            Change(table, random);
        }

        List<string> expected = [], actual = [];
        table.VisitBucket(0, 1, Collect(expected));
        using (var snapshot = new TableSnapshot(table, new SnapshotBudget(long.MaxValue)))
        {
            Assert.Equal(expected.Count, snapshot.Count);
            for (var step = 0; snapshot.TryReadQueued(Collect(actual)) || snapshot.TryScan(300, Collect(actual)); step++)
            {
                Change(table, random);
                Change(table, random);
                if (step == 20 && seed % 3 == 0)
                {
                    table.Clear();
                }
                else if (step == 20 && seed % 3 == 1)
                {
                    table.Dispose();
                    table = new SegmentTable(arena);
                }
            }
        }

        Assert.Null(table.Snapshot);
        table.Dispose();
        Assert.Equal(expected.Order(), actual.Order());
        Assert.Equal(0, arena.BytesInUse);
    }

    [Fact]
    public void An_abandoned_snapshot_frees_a_table_that_was_dropped()
    {
        var arena = new NativeArena();
        var table = new SegmentTable(arena);
        table.Set("a"u8, ValueKind.String, new byte[100_000], 0);
        var snapshot = new TableSnapshot(table, new SnapshotBudget(0));

        table.Dispose();
        Assert.NotEqual(0, arena.BytesInUse);
        snapshot.Dispose();

        Assert.Equal(0, arena.BytesInUse);
    }

    private static KeyVisitor Collect(List<string> into) => (key, in value) =>
    {
        into.Add($"{Encoding.ASCII.GetString(key)} {TableHash.OfValue(value.Bytes)} {value.ExpiresAtMs}");
        return true;
    };

    private static void Change(SegmentTable table, Random random)
    {
        var number = random.Next(KeySpace);
        var key = Encoding.ASCII.GetBytes($"key:{number}");
        var value = new byte[number % 20 == 0 ? SegmentTable.LargeValueBytes + 1 : random.Next(60)];
        random.NextBytes(value.AsSpan(0, Math.Min(60, value.Length)));
        switch (random.Next(20))
        {
            case 0:
                table.ClearBucket(random.Next(64), 64);
                break;
            case < 3:
                _ = table.Remove(key);
                break;
            case < 6:
                _ = table.SetExpiry(key, random.Next(3));
                break;
            case < 9:
                _ = table.TryOverwrite(Encoding.ASCII.GetBytes($"key:{number / 20 * 20}"), random.Next(1000), "part"u8);
                break;
            default:
                table.Set(key, ValueKind.String, value, random.Next(3));
                break;
        }
    }
}
