using ShardConsole.NodeAgent.Platform.Peers;

namespace ShardConsole.Unit.NodeAgent.Platform.Peers;

public sealed class PeerBlocksTests
{
    [Fact]
    public void Blocks_are_used_again_and_nobody_has_the_same_at_once()
    {
        using var blocks = new PeerBlocks();
        var (first, second) = (blocks.Rent(), blocks.Rent(4096));
        Assert.Equal((blocks.MaxBufferSize, blocks.MaxBufferSize), (first.Memory.Length, second.Memory.Length));
        Assert.False(first.Memory.Span.Overlaps(second.Memory.Span));

        second.Dispose();
        Assert.Same(second, blocks.Create().Rent());
        Assert.Throws<ArgumentOutOfRangeException>(() => blocks.Rent(blocks.MaxBufferSize + 1));
    }
}
