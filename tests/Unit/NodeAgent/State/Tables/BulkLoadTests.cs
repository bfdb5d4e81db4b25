using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.Unit.NodeAgent.State.Tables;

/// <summary>Tables that are filled in hash order, from a checkpoint or by a migration, get their buckets beforehand.</summary>
public sealed class BulkLoadTests : IDisposable
{
    private const int SplitBytes = 16 << 10;
    private const int ChunkBytes = 4096;

    private readonly NativeArena arena = new(poison: true);
    private readonly SegmentTable original;
    private readonly SegmentTable copy;

    public BulkLoadTests() => (original, copy) = (new SegmentTable(arena, SplitBytes), new SegmentTable(arena, SplitBytes));

    public void Dispose()
    {
        original.Dispose();
        copy.Dispose();
        Assert.Equal(0, arena.BytesInUse);
    }

    [Fact]
    public void The_first_chunk_of_a_checkpoint_makes_room_for_all()
    {
        Fill(3000);
        var chunks = Chunks();
        var decoder = new TableChunkDecoder(chunks.Count);

        Assert.Equal(ChunkOutcome.Taken, decoder.Feed(chunks[0], copy));
        var (buckets, bytes) = (copy.BucketCount, copy.NativeBytes);
        Assert.Equal(ChunkOutcome.Complete, chunks.Skip(1).Select(chunk => decoder.Feed(chunk, copy)).ToList()[^1]);

        Assert.Equal(original.BucketCount, buckets);
        Assert.InRange(copy.NativeBytes, bytes * 0.9, bytes * 1.15);
        AssertEqual();
    }

    [Fact]
    public void Room_that_a_misleading_first_chunk_took_is_given_back()
    {
        Fill(100);
        var last = Enumerable.Range(0, 100_000).Select(i => TableModel.Bytes($"large{i}")).First(k => SegmentTable.BucketOf(k, 256) == 255);
        original.Set(last, ValueKind.String, new byte[1 << 20], 0);
        var chunks = Chunks();
        var decoder = new TableChunkDecoder(chunks.Count);

        chunks.ForEach(chunk => decoder.Feed(chunk, copy));

        Assert.InRange(copy.NativeBytes, 1 << 20, original.NativeBytes * 1.05);
        AssertEqual();
    }

    [Theory]
    [InlineData(200)]
    [InlineData(1300)]
    [InlineData(3000)]
    public void An_import_has_the_buckets_of_its_source_from_the_first_one_on_and_keeps_growing(int keys)
    {
        Fill(keys);
        var count = original.BucketCount;
        for (var bucket = 0; bucket < count; bucket++)
        {
            List<byte[]> rows = [];
            original.VisitBucket(bucket, count, (ReadOnlySpan<byte> key, in StoredValue _) =>
            {
                rows.Add(key.ToArray());
                return true;
            });
            copy.Expect(bucket, count, rows.Count, rows.Count * 120L);
            Assert.InRange(copy.BucketCount, count, 2 * count);
            rows.ForEach(key => copy.SetRow(key, ValueKind.String, new byte[100], 0));
        }

        AssertEqual();
        Fill(3 * keys);
        Fill(3 * keys, copy);
        AssertEqual();
    }

    private void Fill(int keys, SegmentTable? table = null)
    {
        for (var i = 0; i < keys; i++)
        {
            (table ?? original).Set(TableModel.Bytes($"k{i}"), ValueKind.String, new byte[100], 0);
        }
    }

    private List<byte[]> Chunks()
    {
        List<byte[]> chunks = [];
        TableChunkCodec.EncodeTable(original, ChunkBytes, chunk => chunks.Add(chunk.ToArray()));
        return chunks;
    }

    private void AssertEqual()
    {
        Assert.Equal((original.Count, original.DataBytes), (copy.Count, copy.DataBytes));
        Assert.All(Enumerable.Range(0, 64), bucket => Assert.Equal(original.Digest(bucket, 64), copy.Digest(bucket, 64)));
        original.VisitBucket(0, 1, (ReadOnlySpan<byte> key, in StoredValue _) =>
        {
            Assert.True(copy.TryGet(key, out var found));
            return true;
        });
    }
}
