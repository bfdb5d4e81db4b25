using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class VersionedCacheTests
{
    [Theory]
    [InlineData(1, 4.9, "first")]
    [InlineData(1, 5, "second")]
    [InlineData(2, 0, "second")]
    public async Task A_result_is_reused_until_the_version_changes_or_it_is_too_old(int version, double seconds, string expected)
    {
        var time = new FakeTimeProvider();
        var cache = new VersionedCache<string>(time);
        await cache.GetAsync(1, _ => Task.FromResult("first"), default);

        time.Advance(TimeSpan.FromSeconds(seconds));

        Assert.Equal(expected, await cache.GetAsync(version, _ => Task.FromResult("second"), default));
    }

    [Fact]
    public async Task A_query_that_a_change_overtook_is_not_reused()
    {
        var (cache, slow) = (new VersionedCache<string>(new FakeTimeProvider()), new TaskCompletionSource<string>());
        var overtaken = cache.GetAsync(1, _ => slow.Task, default);
        await cache.GetAsync(2, _ => Task.FromResult("new"), default);

        slow.SetResult("old");
        await overtaken;

        Assert.Equal("new", await cache.GetAsync(2, _ => Task.FromResult("new"), default));
    }
}
