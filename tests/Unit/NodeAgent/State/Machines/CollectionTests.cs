using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.Unit.NodeAgent.State.Machines;

/// <summary>Large collections in a shard's state machine: their pages, costs, checkpoints, digests and repair.</summary>
public sealed class CollectionTests
{
    private const int Fields = 3000;

    private readonly MachineScript shard = new(owned: true);

    private SegmentTable Table => shard.Replica.Table!;

    [Theory]
    [InlineData("DEL big", 0)]
    [InlineData("SET big text", 1)]
    [InlineData("PEXPIREAT big 1", 0)]
    [InlineData("SUNIONSTORE big absent", 0)]
    [InlineData("BITOP NOT big absent", 0)]
    [InlineData("SET other text;RENAME other big", 1)]
    [InlineData("SADD other a;COPY other big REPLACE", 2)]
    [InlineData("RENAME big other;DEL other", 0)]
    [InlineData("COPY big other;DEL big other", 0)]
    public void Replacing_or_deleting_a_key_frees_its_pages(string commands, int keys)
    {
        shard.FillHash("big", Fields);
        Assert.InRange(Table.PageCount, 50, Fields);

        Array.ForEach(commands.Split(';'), command => shard.Run(command.Split(' ')));

        Assert.Equal((keys, 0), (Table.Count, Table.PageCount));
    }

    [Fact]
    public void An_expiry_survives_changes_and_frees_the_pages()
    {
        shard.FillHash("big", Fields);
        shard.Run("PEXPIREAT", "big", "5000");
        shard.Run("HSET", "big", "new", "1");

        shard.Apply(ShardEntryCodec.Expire(MachineScript.Segment, "big"u8), timeMs: 5000);

        Assert.Equal(0, Table.RowCount);
    }

    [Fact]
    public void A_renamed_collection_a_copy_and_a_new_one_of_the_old_name_share_no_page()
    {
        shard.FillHash("big", Fields);
        var pages = Table.PageCount;
        shard.Run("RENAME", "big", "renamed");
        shard.FillHash("big", Fields);
        shard.Run("COPY", "big", "copy");
        Assert.Equal(3 * pages, Table.PageCount);

        shard.Run("HSET", "copy", "field:7", "changed");
        shard.Run("DEL", "big");

        Assert.Equal(("value:7", "changed"), (Get(Table, "renamed", "field:7"), Get(Table, "copy", "field:7")));
    }

    [Fact]
    public void Pages_are_no_keys_and_a_key_may_have_a_pages_name()
    {
        shard.FillHash("big", Fields);
        var name = BitConverter.GetBytes(PageIds()[0]);
        var digest = Table.Digest(0, 1);
        Assert.False(Table.TryGet(name, out _) || Table.Remove(name));
        Assert.All(Enumerable.Range(0, 20), i => Assert.True(Table.TryRandomKey((ulong)i, out var key) && key.SequenceEqual("big"u8)));

        Table.Set(name, ValueKind.String, "text"u8, 0);
        var scanned = 0;
        Assert.Equal(0UL, Table.Scan(0, 10, (_, in _) => ++scanned > 0));
        Assert.Equal((2, 2), (Table.Count, scanned));

        Assert.True(Table.Remove(name));
        Assert.Equal(digest, Table.Digest(0, 1));
    }

    [Fact]
    public void A_large_hash_costs_at_most_twice_its_data()
    {
        shard.FillHash("big", 20_000);

        Assert.InRange(Table.NativeBytes / 20_000, 24, 50);
    }

    [Fact]
    public void A_small_collection_costs_three_bytes_an_element_and_no_page()
    {
        shard.Run("HSET", "k", "name", "Ada", "born", "1815");

        Assert.Equal((1, "k".Length + 7 + (2 * 3) + "nameAdaborn1815".Length), (Table.RowCount, Table.DataBytes));
    }

    [Fact]
    public void A_replica_restored_from_a_checkpoint_applies_later_entries_to_the_same_bytes()
    {
        shard.FillHash("big", Fields);
        shard.Run(["SADD", "set", .. Enumerable.Range(0, Fields).Select(i => $"member:{i}")]);
        var (restored, decoder, machine) = (new SegmentTable(splitBytes: 4096), new TableChunkDecoder(), MachineScript.NewMachine(true));
        TableChunkCodec.EncodeTable(Table, 10_000, chunk => Assert.NotEqual(ChunkOutcome.Damaged, decoder.Feed(chunk, restored)));
        Assert.True(machine.TryRestore(MachineScript.Segment, SegmentStateCodec.Encode(shard.Replica), restored, (ulong)shard.Log.Count));

        shard.FillHash("big", 2 * Fields);
        shard.Run("SPOP", "set", "12345", "2000");
        shard.Run("SUNIONSTORE", "union", "set");
        shard.Log.ForEach(entry => machine.Apply(entry, 2, null));

        Assert.Equal((3, Table.PageCount, Table.Digest(0, 1)), (restored.Count, restored.PageCount, restored.Digest(0, 1)));

        // Replicas of different versions compare this digest. If it changes, so has the format, which needs a new command level.
        Assert.Equal("ee7c46d6a33121b7", $"{Table.Digest(0, 1).Low:x16}");
    }

    [Fact]
    public void A_damaged_and_a_lost_page_change_the_digest_and_are_repaired()
    {
        const int Buckets = 16;
        var damaged = new MachineScript(owned: true);
        shard.FillHash("big", Fields);
        damaged.FillHash("big", Fields);
        var table = damaged.Replica.Table!;
        Unsafe.AsRef(in MemoryMarshal.GetReference(table.ReadPage(PageIds()[^1])[^1..])) ^= 1;
        table.WritePage(PageIds()[^2], []);
        Assert.Equal((0UL, true), (table.Scrub(0, out _, out var differed), differed));
        Assert.Throws<InvalidDataException>(() => Enumerable.Range(0, Fields).Count(i => Get(table, "big", $"field:{i}") is null));

        var differing = Enumerable.Range(0, Buckets).Where(b => table.Digest(b, Buckets) != Table.Digest(b, Buckets)).ToList();
        differing.ForEach(bucket => damaged.Apply(RepairEntry.Of(shard.Replica, Buckets, bucket).Encode()));

        Assert.InRange(differing.Count, 1, 2);
        Assert.Equal((Table.PageCount, Table.Digest(0, 1)), (table.PageCount, table.Digest(0, 1)));
        Assert.All(Enumerable.Range(0, Fields), i => Assert.Equal($"value:{i}", Get(table, "big", $"field:{i}")));
    }

    [Fact]
    public void A_table_over_an_underlay_changes_a_collection_without_touching_the_original()
    {
        shard.FillHash("big", Fields);
        var digest = Table.Digest(0, 1);
        using var draft = new SegmentTable { Underlay = Table };
        Assert.True(Table.TryGet("big"u8, out var value));
        draft.SetRow("big"u8, value.Kind, value.Bytes, 0);

        using (var hash = Collection.Edit(draft, "big"u8, ValueKind.Hash, value, nowMs: 1))
        {
            hash.Fields.Put("field:7"u8, "changed"u8);
            hash.Save();
        }

        Assert.Equal(("changed", "value:8", 1), (Get(draft, "big", "field:7"), Get(draft, "big", "field:8"), draft.PageCount));
        Assert.Equal(digest, Table.Digest(0, 1));
    }

    [Fact]
    public void Recovery_drops_a_partly_copied_collection_with_its_pages()
    {
        shard.FillHash("big", Fields);
        shard.Run("HSET", "small", "field", "value");
        shard.Replica.Cursor = new ImportCursor(1, 1, 2, []);

        TornCollections.Remove(shard.Replica);

        Assert.Equal((1, 0, "value"), (Table.Count, Table.PageCount, Get(Table, "small", "field")));
    }

    private static string? Get(SegmentTable table, string key, string field)
    {
        _ = table.TryGet(Encoding.UTF8.GetBytes(key), out var stored);
        using var hash = Collection.Read(table, ValueKind.Hash, stored);
        return hash.Fields.TryGet(Encoding.UTF8.GetBytes(field), out var value) ? Encoding.UTF8.GetString(value) : null;
    }

    private List<ulong> PageIds() => Table.TryGet("big"u8, out var value) ? CollectionValue.Read(value.Bytes).PageIds(Table) : [];
}
