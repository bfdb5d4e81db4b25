using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using static ShardConsole.Unit.NodeAgent.Store.StoreFolder;

namespace ShardConsole.Unit.NodeAgent.Store;

/// <summary>What a log keeps in memory, and what it says of the rest.</summary>
public sealed class GroupLogTests
{
    [Fact]
    public void Applied_entries_leave_memory_oldest_first_and_are_lent_when_a_follower_needs_them()
    {
        var log = new GroupLog(default, SnapshotMark.None);
        log.Append(Entries(1, 10, term: 1));
        log.Append(Entries(11, 10, term: 2));
        const int each = 20 + GroupLog.EntryOverheadBytes;

        log.Release(applied: 15, keepBytes: 8 * each);
        Assert.Equal((13UL, 8L * each, 20L * each), (log.FirstInMemory, log.BytesInMemory, log.Bytes));
        Assert.Equal((1, 20UL, 0UL), ((int)log.FirstIndex, log.LastIndex, log.Missing));
        log.Release(applied: 15, keepBytes: 0);
        Assert.Equal(16UL, log.FirstInMemory);
        Assert.Equal([1, 1, 2, 2], new ulong[] { 1, 10, 11, 16 }.Select(i => (int)log.TermOf(i)!));

        Assert.Equal(16UL, Assert.Single(log.Read(16, 17, 1000)).Index);
        Assert.Empty(log.Read(9, 21, 1000));
        Assert.Equal(9UL, log.Missing);
        log.Lend(Entries(9, 3, term: 1));
        Assert.Equal([9, 10, 11], log.Read(9, 21, 1000).Select(e => (int)e.Index));
        Assert.Equal([10UL], log.Read(10, 21, maxBytes: 1).Select(e => e.Index));
        Assert.Equal(0UL, log.Missing);
        Assert.Empty(log.Read(12, 21, 1000));
        Assert.Equal(12UL, log.Missing);
    }

    [Fact]
    public void What_was_released_can_be_neither_replaced_nor_truncated_past()
    {
        var log = new GroupLog(default, SnapshotMark.None);
        log.Append(Entries(1, 10, term: 1));
        log.Release(applied: 5, keepBytes: 0);
        Assert.Throws<InvalidOperationException>(() => log.Append(Entries(5, 1, term: 2)));
        Assert.Throws<InvalidOperationException>(() => log.TruncateBefore(12));
        log.Append(Entries(6, 1, term: 2));
        Assert.Equal((6UL, 1UL, 2UL), (log.LastIndex, log.TermOf(5)!.Value, log.TermOf(6)!.Value));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2, Traits = ["Tier", "Slow"])]
    [InlineData(3, Traits = ["Tier", "Slow"])]
    public void A_log_of_which_much_is_released_says_the_same_as_one_in_memory(int seed)
    {
        var random = new Random(seed);
        var (whole, log) = (new GroupLog(default, SnapshotMark.None), new GroupLog(default, SnapshotMark.None));
        var (applied, fetched) = (0UL, 0);
        for (var step = 0; step < 3000; step++)
        {
            switch (random.Next(8))
            {
                case < 3:
                    var first = applied + 1 + (ulong)random.NextInt64((long)(whole.LastIndex - applied) + 1);
                    var entries = Entries(first, random.Next(1, 9), whole.TermOf(first - 1)!.Value + (ulong)random.Next(2), random.Next(20, 30_000));
                    whole.Append(entries);
                    log.Append(entries);
                    break;
                case < 5:
                    applied += (ulong)random.NextInt64((long)(whole.LastIndex - applied) + 1);
                    log.Release(applied, random.Next(100_000));
                    break;
                case 5 when random.Next(4) == 0:
                    var kept = whole.FirstIndex + (ulong)random.NextInt64((long)(applied + 2 - whole.FirstIndex));
                    whole.TruncateBefore(kept);
                    log.TruncateBefore(kept);
                    break;
                case 6 when random.Next(40) == 0:
                    applied = whole.LastIndex + 5;
                    whole.Install(new SnapshotMark(applied, 1 + whole.TermOf(whole.LastIndex)!.Value, ConfigurationState.Empty));
                    log.Install(whole.Snapshot);
                    break;
                default:
                    var from = whole.FirstIndex + (ulong)random.NextInt64(whole.Count + 1);
                    var (to, most) = (from + (ulong)random.Next(1, 20), random.Next(1, 100_000));
                    var read = log.Read(from, to, most);
                    if (read.Count == 0 && whole.Read(from, to, most).Count > 0)
                    {
                        Assert.Equal(from, log.Missing);
                        Assert.True(from < log.FirstInMemory);
                        log.Lend(whole.Read(from, log.FirstInMemory, 50_000));
                        read = log.Read(from, to, most);
                        fetched++;
                    }

                    Assert.Equal(whole.Read(from, from + (ulong)read.Count, long.MaxValue), read);
                    Assert.Equal(whole.Read(from, to, most).Count > 0, read.Count > 0);
                    break;
            }

            Assert.Equal((whole.FirstIndex, whole.LastIndex, whole.Count), (log.FirstIndex, log.LastIndex, log.Count));
            var any = whole.FirstIndex - 1 + (ulong)random.NextInt64(whole.Count + 2);
            Assert.Equal(whole.TermOf(any), log.TermOf(any));
            Assert.InRange(log.Bytes, whole.Bytes, whole.Bytes + LogPast.RunBytes);
        }

        Assert.True(fetched > 20, $"{fetched}");
    }
}
