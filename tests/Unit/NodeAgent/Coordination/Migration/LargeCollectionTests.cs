using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

public sealed class LargeCollectionTests
{
    private static readonly MigrationOptions Options = new() { WindowMessages = 2 };

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Soak", "Matrix")]
    public void One_huge_key_migrates_in_bounded_chunks_while_it_changes()
    {
        var (pair, fields) = (new StreamPair(Options), Matrix.Size(150_000, 1_000_000));
        pair.Source.FillHash("big", fields);

        for (var step = 0; step < 400; step++)
        {
            pair.Source.Run("HSET", "big", $"new:{step}", new string('v', 300));
            pair.Source.Run("HDEL", "big", $"field:{step * 7919 % fields}");
            pair.Step(take: 1);
        }

        AssertArrives(pair, keys: 1);
        Assert.InRange(pair.Target.Replica.Cursor.BucketCount, 4, 128);
        Assert.InRange(pair.MostOnTheWay, 1, 3 << 20);

        // No bucket was sent twice.
        Assert.InRange(pair.Copied, 1, pair.Source.Replica.Table!.DataBytes * 11 / 10);
    }

    [Theory]
    [InlineData("DEL big", 0, false)]
    [InlineData("SET big text", 1, false, Traits = ["Tier", "Slow"])]
    [InlineData("RENAME big other", 1, false, Traits = ["Tier", "Slow"])]
    [InlineData("COPY big other", 2, true, Traits = ["Tier", "Slow"])]
    public void A_key_that_is_half_copied_may_be_replaced(string command, int keys, bool overflows)
    {
        var pair = new StreamPair(Options with { MaxLogBytes = 256 << 10 });
        for (var i = 0; i < 3000; i++)
        {
            pair.Source.Run("HSET", "big", $"field:{i}", new string('v', 900));
        }

        while (pair.Target.Replica.Cursor.Next < 2)
        {
            pair.Step(take: 1);
        }

        Assert.InRange(pair.Target.Replica.Table!.PageCount, 1, pair.Source.Replica.Table!.PageCount - 500);
        var overflowsBefore = pair.Source.Replica.Outgoing!.Overflows;
        pair.Source.Run(command.Split(' '));

        AssertArrives(pair, keys);
        Assert.Equal(overflows, pair.Source.Replica.Outgoing!.Overflows > overflowsBefore);
    }

    private static void AssertArrives(StreamPair pair, int keys)
    {
        pair.UntilVerified(2000);
        var (source, target) = (pair.Source.Replica.Table!, pair.Target.Replica.Table!);
        Assert.Equal((keys, source.PageCount, source.Digest(0, 1)), (target.Count, target.PageCount, target.Digest(0, 1)));
    }
}
