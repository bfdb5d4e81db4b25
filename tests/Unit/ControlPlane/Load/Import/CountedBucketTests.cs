using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Import;

public sealed class CountedBucketTests
{
    [Theory]
    [InlineData(16384, 10, 64)]
    [InlineData(16384, 5000, 24_000)]
    [InlineData(64, 50_000, 2_000)]
    public void Counts_are_exact_and_take_room_by_the_fewer_of_requests_and_segments(int segments, int requests, int mostBytes)
    {
        var (random, bucket, other) = (new Random(1), new CountedBucket(segments), new CountedBucket(segments));
        var (reads, writes) = (new long[segments], new long[segments]);
        for (var i = 0; i < requests; i++)
        {
            var segment = i == 0 ? segments - 1 : random.Next(segments);
            var (read, written) = i % 100 == 0 ? (random.NextInt64(1L << 33), 128L) : i % 3 == 0 ? (0L, 1L) : (1L, 0L);
            (i % 2 == 0 ? bucket : other).Add(TestClock.Start, segment, read, written, 1);
            reads[segment] += read;
            writes[segment] += written;
        }

        bucket.Add(other);
        var (countedReads, countedWrites) = (new long[segments], new long[segments]);
        bucket.AddTo(countedReads, countedWrites);

        Assert.Equal(reads, countedReads);
        Assert.Equal(writes, countedWrites);
        Assert.Equal(requests, bucket.Rows);
        Assert.InRange(bucket.SizeBytes, 1, mostBytes);
    }
}
