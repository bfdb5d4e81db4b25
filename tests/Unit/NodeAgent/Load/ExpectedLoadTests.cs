using Microsoft.Extensions.Time.Testing;
using ShardConsole.NodeAgent.Load;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class ExpectedLoadTests
{
    [Fact]
    public void What_was_said_last_counts_until_nobody_has_said_anything_for_a_while()
    {
        var time = new FakeTimeProvider();
        var expected = new ExpectedLoad(new LoadOptions { OutlookMs = 1000 }, time);
        Assert.Equal(0, expected.Of(new ShardId(1)));

        expected.Note(new LoadOutlook([new ShardOutlook(new ShardId(1), 70), new ShardOutlook(new ShardId(1), 80), new ShardOutlook(new ShardId(2), -5)]));
        Assert.Equal([70, 0, 0], new[] { 1, 2, 3 }.Select(s => expected.Of(new ShardId((ushort)s))));
        time.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Equal(70, expected.Of(new ShardId(1)));
        time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal(0, expected.Of(new ShardId(1)));

        expected.Note(new LoadOutlook(default));
        Assert.Equal(0, expected.Of(new ShardId(1)));
    }
}
