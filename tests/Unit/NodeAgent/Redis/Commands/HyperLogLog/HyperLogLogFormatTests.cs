using ShardConsole.NodeAgent.Redis.Commands.HyperLogLog;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.HyperLogLog;

public sealed class HyperLogLogFormatTests
{
    [Theory]
    [InlineData(0, 1, false)]
    [InlineData(500, 32, false)]
    [InlineData(500, 51, true)]
    [InlineData(5000, 3, true)]
    public void Registers_survive_encoding_which_is_sparse_while_they_fit(int used, int highest, bool dense)
    {
        var (random, registers) = (new Random(used), new byte[HyperLogLogSketch.Registers]);
        for (var i = 0; i < used; i++)
        {
            registers[random.Next(registers.Length)] = (byte)random.Next(1, highest + 1);
        }

        var (value, decoded) = (Encode(registers), new byte[registers.Length]);

        Assert.True(HyperLogLogFormat.IsValid(value) && HyperLogLogFormat.TryMergeInto(value, decoded));
        Assert.Equal(dense, HyperLogLogFormat.IsDense(value));
        Assert.True(registers.AsSpan().SequenceEqual(decoded));
    }

    [Fact]
    public void A_damaged_value_is_refused_or_counted_and_never_throws()
    {
        var (random, registers, refused) = (new Random(7), new byte[HyperLogLogSketch.Registers], 0);
        for (var i = 0; i < 100; i++)
        {
            registers[random.Next(registers.Length)] = (byte)random.Next(1, 9);
        }

        var whole = Encode(registers);
        for (var round = 0; round < 500; round++)
        {
            var value = whole[..(round % 2 == 0 ? whole.Length : random.Next(1, whole.Length))];
            value[random.Next(value.Length)] = (byte)random.Next(256);
            Array.Clear(registers);
            var accepted = HyperLogLogFormat.IsValid(value) && HyperLogLogFormat.TryMergeInto(value, registers);
            refused += accepted ? 0 : 1;
            Assert.True(!accepted || HyperLogLogSketch.Estimate(registers) >= 0);
        }

        Assert.InRange(refused, 250, 499);
    }

    private static byte[] Encode(byte[] registers)
    {
        var value = new byte[HyperLogLogFormat.DenseBytes];
        return value[..HyperLogLogFormat.Encode(registers, dense: false, value)];
    }
}
