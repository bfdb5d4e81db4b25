using System.Buffers;
using ShardConsole.NodeAgent.State.Machines.Shard;

namespace ShardConsole.Unit.NodeAgent.State.Machines;

public sealed class RentedBytesTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(1 << 20)]
    public void What_is_written_stands_there_whatever_was_foreseen(int capacity)
    {
        var bytes = new RentedBytes(capacity);
        var parts = Enumerable.Range(0, 200).Select(i => Enumerable.Repeat((byte)i, i * 7).ToArray()).ToList();
        parts.ForEach(p => bytes.Write(p));

        Assert.Equal(parts.SelectMany(p => p), bytes.Written.ToArray());
        bytes.Return();
        Assert.True(bytes.Written.IsEmpty);
    }
}
