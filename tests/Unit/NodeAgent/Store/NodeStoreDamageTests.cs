using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;
using static ShardConsole.Unit.NodeAgent.Store.StoreFolder;

namespace ShardConsole.Unit.NodeAgent.Store;

public sealed class NodeStoreDamageTests : IDisposable
{
    private static readonly SegmentId Segment = new(2);
    private readonly StoreFolder folder = new();

    public NodeStoreDamageTests()
    {
        using var store = folder.Open();
        var writer = store.BeginCheckpoint(Group, Segment);
        for (var i = 0UL; i < 5; i++)
        {
            MustCommit(store, b =>
            {
                b.Append(Group, Entries(1 + (3 * i), 3, 1 + i));
                b.SetHardState(Group, new HardState(1 + i, 1, 1));
            });
        }

        MustCommit(store, b =>
        {
            b.SetSnapshot(Group, new SnapshotMark(5, 2, ConfigurationState.OfVoters([1])));
            b.TruncateBefore(Group, 2, 1);
            b.SetRecord(Group, "record"u8.ToArray());
            writer.Stage(b, new byte[20_000]);
            writer.Finish(b, 5, "state"u8.ToArray());
        });
    }

    public void Dispose() => folder.Dispose();

    [Fact]
    public void A_sound_store_has_no_damage()
    {
        using var store = folder.Open();
        var report = StoreVerifier.Verify(store);
        Assert.Empty(report.Damages);
        Assert.Empty(report.BehindLog);
        Assert.Equal((1, 14L, 1, 1L), (report.Groups, report.Entries, report.Checkpoints, report.Chunks));
        Assert.False(store.IsQuarantined);
    }

    [Theory]
    [InlineData("hard_state", (int)StoreDamageKind.HardState)]
    [InlineData("log_start", (int)StoreDamageKind.HardState)]
    [InlineData("log_slot", (int)StoreDamageKind.Log)]
    [InlineData("snapshot_mark", (int)StoreDamageKind.SnapshotMark)]
    [InlineData("group_record", (int)StoreDamageKind.GroupRecord)]
    public void A_flipped_bit_in_what_must_not_be_forgotten_quarantines_the_store(string table, int kind)
    {
        folder.FlipBlob(table);
        using var store = folder.Open();
        var report = StoreVerifier.Verify(store);
        Assert.Contains(report.Damages, d => d.Kind == (StoreDamageKind)kind && d.Group == Group);
        Assert.True(store.IsQuarantined);
        Assert.Equal(StoreErrorKind.Quarantined, Commit(store, b => b.Append(Group, Entries(16, 1, 6))).Kind);
    }

    /// <summary>As a damaged page hides them: nothing is left that could fail a checksum.</summary>
    [Theory]
    [InlineData("hard_state")]
    [InlineData("log_start")]
    [InlineData("log_slot")]
    [InlineData("snapshot_mark")]
    [InlineData("group_record")]
    [InlineData("checkpoint")]
    [InlineData("hard_state, log_start, log_slot, snapshot_mark, group_record, checkpoint, chunk")]
    public void Rows_that_have_vanished_quarantine_their_group(string tables)
    {
        foreach (var table in tables.Split(", "))
        {
            folder.Execute($"DELETE FROM {table}");
        }

        for (var opening = 0; opening < 2; opening++)
        {
            using var store = folder.Open();
            Assert.Contains(store.LoadGroup(Group).Damages, d => d.Quarantines);
            Assert.Equal(StoreErrorKind.Quarantined, Commit(store, b => b.SetHardState(Group, new HardState(9, 1, 1))).Kind);
        }
    }

    [Fact]
    public void A_damaged_group_may_be_deleted_and_begun_anew_in_one_batch()
    {
        folder.Execute("DELETE FROM log_slot");
        using (var store = folder.Open())
        {
            Assert.Contains(store.LoadGroup(Group).Damages, d => d.Quarantines);
            MustCommit(store, b =>
            {
                b.RemoveGroup(Group);
                b.SetHardState(Group, new HardState(9, 0, 0));
            });
        }

        using var again = folder.Open();
        var image = again.LoadGroup(Group);
        Assert.Empty(image.Damages);
        Assert.Equal(9UL, image.Log.InitialHardState.Term);
    }

    [Fact]
    public void What_was_removed_is_not_missed()
    {
        using (var store = folder.Open())
        {
            var other = new GroupId(9);
            MustCommit(store, b => b.SetHardState(other, new HardState(1, 0, 0)));
            MustCommit(store, b => b.RemoveCheckpoint(Group, Segment));
            MustCommit(store, b => b.RemoveGroup(other));
        }

        using var again = folder.Open();
        Assert.Empty(StoreVerifier.Verify(again).Damages);
        Assert.Equal([Group], again.Groups);
    }

    [Fact]
    public void A_node_whose_own_records_are_damaged_does_not_pass_for_a_new_one()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.SetRecord(GenesisStore.Place, "genesis"u8.ToArray()));
        }

        folder.Execute($"DELETE FROM group_record WHERE id = {GenesisStore.Place.Value}");
        using var again = folder.Open();
        Assert.Contains("Move the data folder away", Assert.Throws<StartupException>(() => GenesisStore.Read(again)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("checkpoint")]
    [InlineData("chunk")]
    public void A_flipped_bit_in_a_checkpoint_is_listed_and_the_store_goes_on(string table)
    {
        folder.FlipBlob(table);
        using var store = folder.Open();
        var damage = Assert.Single(StoreVerifier.Verify(store).Damages);
        Assert.Equal((StoreDamageKind.Checkpoint, Group, Segment, false), (damage.Kind, damage.Group!.Value, damage.Segment!.Value, damage.Quarantines));

        var writer = store.BeginCheckpoint(Group, Segment);
        MustCommit(store, b => writer.Finish(b, 6, default));
        Assert.Empty(StoreVerifier.Verify(store).Damages);
    }

    [Fact]
    public void A_flipped_identity_is_refused()
    {
        folder.FlipBlob("identity");
        Assert.Equal(StoreOpenError.Damaged, folder.TryOpen().Error);
    }

    [Theory]
    [InlineData(1, "missing")]
    [InlineData(7, "missing")]
    [InlineData(13, "although entry 15 was written")]
    public void A_row_of_the_log_that_is_missing_is_damage(int first, string message)
    {
        folder.ChangeRow(first, _ => null);
        using var store = folder.Open();
        Assert.Contains(store.LoadGroup(Group).Damages, d => d.Kind == StoreDamageKind.Log && d.Message.Contains(message, StringComparison.Ordinal));
        Assert.True(store.IsQuarantined);
    }

    [Theory]
    [InlineData("group", "although entry 15 was written")]
    [InlineData("count", "belongs to another row")]
    [InlineData("term", "belongs to another row")]
    [InlineData("length", "is missing")]
    [InlineData("header", "although entry 15 was written")]
    [InlineData("row", "fails its checksum")]
    public void A_row_of_the_log_that_strayed_or_changed_is_damage(string what, string message)
    {
        folder.ChangeRow(13, place =>
        {
            var header = SlotHeader.TryRead(place)!.Value;
            var changed = what switch
            {
                "group" => header with { Group = 9 },
                "count" => header with { Count = 2 },
                "term" => header with { LastTerm = 77 },
                "length" => header with { Length = 100_000 },
                _ => header,
            };
            changed.Write(place);
            place[what switch { "header" => 3, "row" => SlotHeader.Bytes + (header.Length / 2), _ => place.Length - 1 }] ^= 4;
            return place;
        });
        using var store = folder.Open();
        Assert.Contains(store.LoadGroup(Group).Damages, d => d.Kind == StoreDamageKind.Log && d.Message.Contains(message, StringComparison.Ordinal));
        Assert.True(store.IsQuarantined);
    }

    [Theory]
    [InlineData(14, "a row in between is missing")]
    [InlineData(15, "although entry 15 was written")]
    public void A_missing_row_that_had_replaced_a_suffix_is_damage_although_no_index_is_missing(int first, string message)
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.Append(Group, Entries(14, 1, 8)));
            MustCommit(store, b => b.Append(Group, Entries(15, 1, 8)));
        }

        folder.ChangeRow(first, _ => null);
        using var again = folder.Open();
        Assert.Contains(again.LoadGroup(Group).Damages, d => d.Kind == StoreDamageKind.Log && d.Message.Contains(message, StringComparison.Ordinal));
    }

    [Fact]
    public void A_last_row_that_had_replaced_the_end_and_is_missing_is_damage()
    {
        using (var store = folder.Open())
        {
            MustCommit(store, b => b.Append(Group, Entries(14, 2, 8)));
        }

        folder.ChangeRow(14, _ => null);
        using var again = folder.Open();
        Assert.Contains(again.LoadGroup(Group).Damages, d => d.Kind == StoreDamageKind.Log && d.Message.Contains("lacks its first or its last row", StringComparison.Ordinal));
    }
}
