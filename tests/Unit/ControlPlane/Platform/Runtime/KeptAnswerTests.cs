using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class KeptAnswerTests
{
    [Fact]
    public void It_is_made_once_until_its_sources_change_or_its_time_is_over()
    {
        var clock = TestClock.Real();
        var kept = new KeptAnswer<string>(clock, TimeSpan.FromSeconds(1));
        var (a, b, made) = (new object(), new object(), 0);
        string Ask(params object?[] sources) => kept.Get(sources, () => $"{++made}");

        Assert.Equal(["1", "1", "2", "3"], [Ask(a, null), Ask(a, null), Ask(b, null), Ask(a, null)]);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(["4", "4"], [Ask(a, null), Ask(a, null)]);
        kept.Forget();
        Assert.Equal("5", Ask(a, null));
    }
}
