using ShardConsole.NodeAgent.Coordination.Migration;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

public sealed class CopyWindowTests
{
    private readonly CopyWindow window = new(1000);

    [Theory]
    [InlineData(100, 500, 1000)]
    [InlineData(100, 3000, 3000)]
    [InlineData(300, 6000, 2000)]
    [InlineData(100, 50_000, 8000)]
    public void Without_clients_it_is_what_one_period_confirms_within_its_bounds(long nowMs, long confirmed, long expected)
    {
        window.Update(nowMs, confirmed, isIdle: true);

        Assert.Equal(expected, window.Bytes);
    }

    [Fact]
    public void Clients_shrink_it_at_once_and_keep_it_small()
    {
        window.Update(100, 5000, isIdle: true);
        window.Update(101, 5000, isIdle: false);
        Assert.Equal(1000, window.Bytes);

        window.Update(200, 50_000, isIdle: false);
        Assert.Equal(1000, window.Bytes);
    }
}
