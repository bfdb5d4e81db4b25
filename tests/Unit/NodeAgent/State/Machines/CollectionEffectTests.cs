using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.State.Machines;

/// <summary>What changes to collections put into a migration's stream, and what its target makes of it.</summary>
public sealed class CollectionEffectTests
{
    private static readonly ImportCursor HoldsAll = new(0, 1, 1, []);

    private readonly MachineScript source = new(owned: true);
    private readonly Random random = new(1);

    private SegmentTable Table => source.Replica.Table!;

    // In a template, # is an element's number and ? a random number.
    [Theory]
    [Trait("Soak", "Matrix")]
    [InlineData("HSET", "field:# value:#", "HSET k field:# value:?")]
    [InlineData("SADD", "member:#", "SREM k member:#;SADD k member:#")]
    [InlineData("RPUSH", "value:#", "LSET k # value:?")]
    [InlineData("RPUSH", "value:#", "LPUSH k value:?;RPOP k")]
    [InlineData("ZADD", "# member:#", "ZADD k ? member:#")]
    public void Changing_one_element_streams_a_few_hundred_bytes_at_any_size(string add, string element, string change)
    {
        const int Changes = 100;
        foreach (var size in new[] { 100, Matrix.Size(10_000, 1_000_000) })
        {
            source.Run("DEL", "k");
            foreach (var numbers in Enumerable.Range(0, size).Chunk(10_000))
            {
                source.Run([add, "k", .. numbers.SelectMany(i => element.Replace("#", $"{i}", StringComparison.Ordinal).Split(' '))]);
            }

            var log = Record();
            for (var i = 0; i < Changes; i++)
            {
                Run(change, size);
            }

            Assert.InRange(log.Bytes / log.Count, 1, 450);
        }
    }

    [Fact]
    public void A_target_that_applies_the_effects_has_the_sources_rows()
    {
        string[] changes =
        [
            "HSET h f:# ?", "HSET h f:# ?", "HDEL h f:#", "ZADD z ? m:#", "ZADD z ? m:#", "ZREM z m:#", "RPUSH l ?", "LPUSH l ?", "LPOP l",
            "SADD s #", "SREM s #", "HSET small f ?;PEXPIREAT small 9?;HSET small g ?;PERSIST small", "SET t ?;DEL t;SADD t #;RENAME t u",
            $"HSET wide f {new string('x', RowDelta.MaxValueBytes)}?",
        ];
        using var target = new SegmentTable();
        var log = Record();
        for (var i = 0; i < 4000; i++)
        {
            Run(changes[random.Next(changes.Length)], 500);
        }

        var effects = EffectsOf(log);
        EffectCodec.Apply(effects, target, HoldsAll);

        Assert.True(EffectCodec.IsWellFormed(effects, onlySets: false));
        Assert.InRange(Table.PageCount, 10, 1000);
        Assert.Equal((Table.RowCount, Table.Digest(0, 1)), (target.RowCount, target.Digest(0, 1)));
    }

    [Fact]
    public void A_patch_leaves_a_row_alone_that_differs_from_the_sources_or_is_missing()
    {
        var target = new MachineScript(owned: true);
        target.Run("HSET", "k", "untouched", "but different");
        source.Run("HSET", "k", "untouched", "of the source");
        source.Run("HSET", "missing", "field", "1");
        var (before, log) = (target.Replica.Table!.Digest(0, 1), Record());
        Run("HSET k new 1;HSET missing field 2", 1);

        EffectCodec.Apply(EffectsOf(log), target.Replica.Table, HoldsAll);

        Assert.Equal(before, target.Replica.Table.Digest(0, 1));
    }

    [Fact]
    public void Strings_are_streamed_whole_so_that_older_nodes_can_read_them()
    {
        source.Write("k", new string('x', 100));
        var log = Record();

        source.Write("k", new string('x', 101));

        Assert.True(EffectCodec.IsWellFormed(EffectsOf(log), onlySets: true));
    }

    [Fact]
    public void A_delta_restores_any_value_and_a_damaged_one_restores_no_other()
    {
        var (delta, decoded) = (new byte[RowDelta.MaxValueBytes + RowDelta.MaxOverheadBytes], new byte[RowDelta.MaxValueBytes]);
        for (var i = 0; i < 500; i++)
        {
            var old = random.GetItems("abcdefgh"u8[..random.Next(1, 9)], random.Next(1 << random.Next(14)));
            var cut = random.Next(old.Length + 1);
            byte[] value = [.. old[random.Next(cut + 1)..cut], .. random.GetItems("axyz"u8, random.Next(40)), .. old[cut..]];
            value = value[..Math.Min(value.Length, RowDelta.MaxValueBytes)];

            var size = RowDelta.Encode(old, value, delta.AsSpan(0, value.Length + RowDelta.MaxOverheadBytes));

            Assert.True(RowDelta.TryDecode(old, delta.AsSpan(0, size), decoded, out var length));
            Assert.Equal(value, decoded.AsSpan(0, length));
            delta[random.Next(size)] ^= (byte)random.Next(1, 256);
            Assert.True(!RowDelta.TryDecode(old, delta.AsSpan(0, size), decoded, out length)
                || decoded.AsSpan(0, length).SequenceEqual(value));
        }
    }

    private static byte[] EffectsOf(EffectLog log) => log.After(0, 0, int.MaxValue)!.Effects.ToArray();

    private EffectLog Record()
    {
        var log = new EffectLog(0, int.MaxValue, long.MaxValue);
        (source.Replica.Outgoing, Table.Observer) = (log, log);
        return log;
    }

    private void Run(string template, int size)
    {
        var commands = template.Replace("#", $"{random.Next(size)}", StringComparison.Ordinal)
            .Replace("?", $"{random.Next(1_000_000)}", StringComparison.Ordinal);
        Array.ForEach(commands.Split(';'), command => source.Run(command.Split(' ')));
    }
}
