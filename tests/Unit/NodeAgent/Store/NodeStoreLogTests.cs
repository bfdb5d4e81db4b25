using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using static ShardConsole.Unit.NodeAgent.Store.StoreFolder;

namespace ShardConsole.Unit.NodeAgent.Store;

public sealed class NodeStoreLogTests : IDisposable
{
    private readonly StoreFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Everything_that_was_committed_is_there_after_reopening()
    {
        var mark = new SnapshotMark(4, 1, new ConfigurationState([1, 2], [1], [5], [2], true));
        using (var store = folder.Open())
        {
            Assert.Equal(new NodeIdentity(new NodeId(77), "", 1), store.Identity);
            MustCommit(store, b =>
            {
                b.SetClusterId("cluster-é");
                b.SetHardState(Group, new HardState(2, 9, 6));
                b.Append(Group, Entries(1, 6, 1));
                b.SetSnapshot(Group, mark);
                b.SetRecord(Group, "record"u8.ToArray());
                b.Append(GroupId.Meta, [new Entry(7, 1, EntryKind.ConfigurationV2, default)]);
            });
        }

        using var again = folder.Open();
        Assert.Equal(new NodeIdentity(new NodeId(77), "cluster-é", 2), again.Identity);
        Assert.Equal([GroupId.Meta, Group], again.Groups);
        var image = again.LoadGroup(Group);
        Assert.Empty(image.Damages);
        Assert.Equal("record", System.Text.Encoding.ASCII.GetString(image.Record.Span));
        Assert.Equivalent(mark, image.Log.Snapshot, strict: true);
        Assert.Equal(
            "1:1:Normal:1/1 2:1:Normal:1/2 3:1:Normal:1/3 4:1:Normal:1/4 5:1:Normal:1/5 6:1:Normal:1/6 [1..6] before 0 "
            + "state HardState { Term = 2, Vote = 9, Commit = 6 } mark 4/1", Show(image.Log));
        Assert.Equal([new Entry(7, 1, EntryKind.ConfigurationV2, default)], again.LoadGroup(GroupId.Meta).Log.Read(1, 2, 100).Select(e => e with { Data = default }));
    }

    [Fact]
    public void A_conflicting_suffix_is_replaced_also_in_the_middle_of_a_row()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.Append(Group, Entries(1, 3, 1)));
            MustCommit(store, b => b.Append(Group, Entries(4, 4, 1)));
            MustCommit(store, b => b.Append(Group, Entries(6, 1, 2)));
            MustCommit(store, b => b.Append(Group, Entries(3, 1, 3)));
            MustCommit(store, b => b.Append(Group, Entries(4, 1, 3)));
        }

        using var again = folder.Open();
        var image = again.LoadGroup(Group);
        Assert.Empty(image.Damages);
        Assert.Equal([1, 1, 3, 3], image.Log.Read(1, 100, 1000).Select(e => (int)e.Term));
    }

    [Fact]
    public void Entries_are_read_from_any_one_on_while_the_log_goes_on()
    {
        using var store = folder.Open();
        MustCommit(store, b => b.Append(Group, Entries(1, 6, 1)));
        MustCommit(store, b => b.Append(Group, Entries(4, 6, 2)));
        string Read(ulong from, long most = 1000, ulong to = 99) => string.Join(' ', store.ReadLog(Group, from, to, most).Select(e => $"{e.Index}/{e.Term}"));

        Assert.Equal("2/1 3/1 4/2 5/2 6/2 7/2 8/2 9/2", Read(2));
        Assert.Equal("3/1 4/2", Read(3, 40));
        Assert.Equal("5/2", Read(5, 1));
        Assert.Equal("3/1 4/2 5/2", Read(3, to: 6));
        Assert.Equal("", Read(10));
        MustCommit(store, b =>
        {
            b.SetSnapshot(Group, new SnapshotMark(8, 2, ConfigurationState.Empty));
            b.TruncateBefore(Group, 8, 2);
        });
        Assert.Equal("8/2 9/2", Read(8));
        Assert.Equal("", Read(7));
        Assert.Equal("", Read(2));
        Assert.Empty(store.ReadLog(new GroupId(99), 1, 9, 1000));
    }

    [Fact]
    public void Truncation_frees_whole_rows_and_hides_the_rest()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b =>
            {
                b.Append(Group, Entries(1, 5, 1));
                b.Append(Group, Entries(6, 5, 2));
                b.SetSnapshot(Group, new SnapshotMark(9, 2, ConfigurationState.OfVoters([1])));
                b.TruncateBefore(Group, 8, 2);
            });
        }

        using (var again = folder.Open())
        {
            var log = again.LoadGroup(Group).Log;
            Assert.Equal((8UL, 10UL, 2UL, null), (log.FirstIndex, log.LastIndex, log.TermOf(7), log.TermOf(6)));
            Assert.Equal(3, log.Count);
            MustCommit(again, b => b.Append(Group, Entries(11, 5, 2)));
        }

        Assert.Equal(2, Places());
    }

    [Fact]
    public void An_installed_snapshot_takes_the_place_of_the_log()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.Append(Group, Entries(1, 5, 1)));
            MustCommit(store, b =>
            {
                b.InstallSnapshot(Group, new SnapshotMark(50, 4, ConfigurationState.OfVoters([1, 2, 3])));
                b.Append(Group, Entries(51, 2, 5));
            });
        }

        using var again = folder.Open();
        Assert.Equal(
            "51:5:Normal:5/51 52:5:Normal:5/52 [51..52] before 4 state HardState { Term = 0, Vote = 0, Commit = 0 } mark 50/4", Show(again.LoadGroup(Group).Log));
    }

    [Fact]
    public void Long_runs_of_entries_are_split_into_rows()
    {
        using (var store = folder.Open(folder.Options with { MaxLogRowBytes = 4096 }))
        {
            MustCommit(store, b => b.Append(Group, Entries(1, 100, 1, bytes: 500)));
            MustCommit(store, b => b.Append(Group, Entries(101, 1, 1, bytes: 10_000)));
        }

        using (var again = folder.Open())
        {
            Assert.Equal((100 * 500) + 10_000 + (101 * GroupLog.EntryOverheadBytes), again.LoadGroup(Group).Log.Bytes);
        }

        Assert.InRange(Places(), 13, 16);
    }

    [Fact]
    public void A_removed_group_leaves_nothing()
    {
        using var store = folder.Open();
        var writer = store.BeginCheckpoint(Group, new SegmentId(1));
        MustCommit(store, b =>
        {
            b.Append(Group, Entries(1, 5, 1));
            b.SetRecord(Group, new byte[5]);
            writer.Stage(b, new byte[5]);
            writer.Finish(b, 5, new byte[1]);
        });
        MustCommit(store, b => b.RemoveGroup(Group));
        Assert.Empty(store.Groups);
        Assert.Null(store.ReadCheckpoint(Group, new SegmentId(1)));
        Assert.Equal(0, store.LoadGroup(Group).Log.Count);
    }

    [Fact]
    public void What_does_not_fit_the_log_is_refused_and_the_whole_batch_with_it()
    {
        using var store = folder.Open();
        MustCommit(store, b => b.Append(Group, Entries(1, 3, 1)));
        Assert.Throws<InvalidOperationException>(() => Commit(store, b =>
        {
            b.Append(GroupId.Meta, Entries(1, 1, 1));
            b.Append(Group, Entries(5, 1, 1));
        }));
        Assert.Throws<InvalidOperationException>(() => Commit(store, b => b.TruncateBefore(Group, 2, 1)));
        Assert.Equal([Group], store.Groups);
        MustCommit(store, b => b.Append(Group, Entries(4, 1, 1)));
        Assert.Equal(4UL, store.LoadGroup(Group).Log.LastIndex);
    }

    [Fact]
    public void Rows_are_written_over_those_that_are_needed_no_more_and_the_file_does_not_grow()
    {
        using (var store = folder.Open())
        {
            for (var i = 0UL; i < 100; i++)
            {
                MustCommit(store, b =>
                {
                    b.Append(Group, Entries(1 + (i * 2), 2, 1, bytes: 400));
                    b.SetSnapshot(Group, new SnapshotMark(2 + (i * 2), 1, ConfigurationState.OfVoters([1])));
                    b.TruncateBefore(Group, 1 + (i * 2), 1);
                });
            }
        }

        Assert.Equal(2, Places());
        using var again = folder.Open();
        Assert.Equal((199UL, 200UL), (again.LoadGroup(Group).Log.FirstIndex, again.LoadGroup(Group).Log.LastIndex));
    }

    [Fact]
    public void Free_places_over_the_limit_are_deleted_a_little_with_each_commit()
    {
        var options = folder.Options with { MaxFreeLogBytes = 0, LogBytesDeletedPerCommit = 1000 };
        using (var store = folder.Open(options))
        {
            for (var i = 0UL; i < 10; i++)
            {
                MustCommit(store, b => b.Append(Group, Entries(1 + (i * 2), 2, 1, bytes: 400)));
            }

            // Each place has 988 bytes: two go with each commit.
            MustCommit(store, b => b.InstallSnapshot(Group, new SnapshotMark(50, 1, ConfigurationState.OfVoters([1]))));
        }

        Assert.Equal(8, Places());
        using (var store = folder.Open(options))
        {
            MustCommit(store, b => b.SetHardState(Group, new HardState(1, 1, 50)));
        }

        // The opening counts the boot, and that commit deletes nothing.
        Assert.Equal(6, Places());
    }

    [Fact]
    public void A_group_that_is_made_again_has_nothing_of_the_one_before()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.Append(Group, Entries(1, 5, 1)));
            MustCommit(store, b => b.RemoveGroup(Group));
            MustCommit(store, b => b.SetHardState(Group, new HardState(1, 1, 0)));
        }

        using var again = folder.Open();
        Assert.Equal((0, 0), (again.LoadGroup(Group).Log.Count, again.Damages.Count));
    }

    [Fact]
    public void A_replaced_end_does_not_come_back_when_the_row_that_replaced_it_is_written_over()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.Append(Group, Entries(1, 10, 1)));
            MustCommit(store, b => b.Append(Group, Entries(5, 2, 2)));
            MustCommit(store, b =>
            {
                b.SetSnapshot(Group, new SnapshotMark(6, 2, ConfigurationState.OfVoters([1])));
                b.TruncateBefore(Group, 7, 2);
            });

            // Takes the place of the second row: the first still tells of entries 7 to 10.
            MustCommit(store, b => b.Append(GroupId.Meta, Entries(1, 2, 1)));
        }

        using var again = folder.Open();
        var log = again.LoadGroup(Group).Log;
        Assert.Equal((7UL, 6UL, 0), (log.FirstIndex, log.LastIndex, again.Damages.Count));
    }

    [Fact]
    public void A_log_opens_without_holding_its_committed_entries_even_where_rows_overlap()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.Append(Group, Entries(1, 6, 1)));
            MustCommit(store, b =>
            {
                b.Append(Group, Entries(4, 9, 2));
                b.SetHardState(Group, new HardState(2, 9, 7));
            });
        }

        using var again = folder.Open();
        var image = again.LoadGroup(Group, releaseCommitted: true);

        Assert.Empty(image.Damages);
        Assert.Equal((1UL, 8UL, 2UL), (image.Log.FirstIndex, image.Log.FirstInMemory, image.Log.TermOf(4)!.Value));
        Assert.Equal([1UL, 2, 2, 2, 2], again.ReadLog(Group, 3, 8, 1 << 20).Select(entry => entry.Term));
    }

    [Theory]
    [InlineData(1, 256 << 20)]
    [InlineData(2, 256 << 20, Traits = ["Tier", "Slow"])]
    [InlineData(3, 256 << 20, Traits = ["Tier", "Slow"])]
    [InlineData(4, 0, Traits = ["Tier", "Slow"])]
    [InlineData(5, 0, Traits = ["Tier", "Slow"])]
    public void After_any_commits_and_kills_the_logs_are_what_was_acknowledged(int seed, int keptFree)
    {
        StoreOptions Little(StoreFolder at) => at.Options with { MaxFreeLogBytes = keptFree };
        var random = new Random(seed);
        var models = new Dictionary<ushort, GroupLog>();
        var here = folder;
        var copies = new List<StoreFolder>();
        var store = here.Open(Little(here));
        for (var step = 0; step < 120; step++)
        {
            var batch = new StoreBatch();
            for (var i = random.Next(1, 4); i > 0; i--)
            {
                RandomStep(random, batch, models, (ushort)random.Next(3));
            }

            Assert.Equal(StoreResult.Success, store.Commit(batch));
            if (step % 30 == 29)
            {
                copies.Add(here = here.Crash());
                store = here.Open(Little(here));
                Assert.Equal(models.Keys.Order(), store.Groups.Select(g => g.Value));
                foreach (var (group, model) in models)
                {
                    var image = store.LoadGroup(new GroupId(group));
                    Assert.Empty(image.Damages);
                    Assert.Equal(Show(model), Show(image.Log));
                    var from = model.FirstIndex + (ulong)random.Next(model.Count + 1);
                    Assert.Equal(model.Read(from, model.LastIndex + 1, long.MaxValue).Select(e => (e.Index, e.Term)), store.ReadLog(new GroupId(group), from, model.LastIndex + 1, long.MaxValue).Select(e => (e.Index, e.Term)));
                }
            }
        }

        copies.ForEach(c => c.Dispose());
    }

    private int Places()
    {
        using var database = StoreDatabase.Open(folder.Database);
        return int.Parse(database.Execute("SELECT count(*) FROM log_slot"), null);
    }

    private static void RandomStep(Random random, StoreBatch batch, Dictionary<ushort, GroupLog> models, ushort group)
    {
        if (!models.TryGetValue(group, out var model))
        {
            models[group] = model = new GroupLog(default, SnapshotMark.None);
        }

        var id = new GroupId(group);
        switch (random.Next(10))
        {
            case < 6:
                var first = random.Next(4) == 0 && model.Count > 0 ? model.FirstIndex + (ulong)random.Next(model.Count) : model.LastIndex + 1;
                var entries = Entries(first, random.Next(1, 6), model.TermOf(first - 1)!.Value + (ulong)random.Next(2));
                var commit = Math.Min(model.InitialHardState.Commit, first - 1);
                batch.Append(id, entries);
                batch.SetHardState(id, new HardState(entries[^1].Term, 1, commit));
                model.Append(entries);
                model.SetHardState(new HardState(entries[^1].Term, 1, commit));
                break;
            case < 7:
                batch.SetHardState(id, new HardState(model.InitialHardState.Term, 2, model.LastIndex));
                model.SetHardState(new HardState(model.InitialHardState.Term, 2, model.LastIndex));
                break;
            case < 9 when model.Count > 0:
                var mark = model.FirstIndex + (ulong)random.Next(model.Count);
                var kept = model.FirstIndex + (ulong)random.Next((int)(mark - model.FirstIndex) + 2);
                var snapshot = new SnapshotMark(mark, model.TermOf(mark)!.Value, ConfigurationState.OfVoters([mark]));
                snapshot = snapshot.Index > model.Snapshot.Index ? snapshot : model.Snapshot;
                batch.SetSnapshot(id, snapshot);
                batch.TruncateBefore(id, kept, model.TermOf(kept - 1)!.Value);
                model.SetSnapshot(snapshot);
                model.TruncateBefore(kept);
                break;
            default:
                var install = new SnapshotMark(model.LastIndex + 10, 1 + model.InitialHardState.Term, ConfigurationState.OfVoters([9]));
                batch.InstallSnapshot(id, install);
                model.Install(install);
                break;
        }
    }
}
