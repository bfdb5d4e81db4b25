using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Load.KeyGroups;

public sealed class KeyGroupCacheTests : IDisposable
{
    private const long Bytes = 100_000_000;

    private readonly PlanWorld world = new();
    private long sequence;

    private KeyGroupCache Cache => world.Get<KeyGroupCache>();

    public void Dispose() => world.Dispose();

    [Theory]
    [InlineData(100_200_000, 5, Bytes)]
    [InlineData(100_200_000, 60, 100_200_000)]
    [InlineData(101_000_000, 5, 101_000_000)]
    [InlineData(90_000_000, 5, 90_000_000)]
    public async Task A_prefix_is_weighed_again_when_the_data_changes_or_after_a_minute(long bytes, int seconds, long expected)
    {
        await StartAsync();

        await PollAsync(bytes, seconds);

        Assert.Equal(expected, Cache.Stored().Single().Single().Bytes);
    }

    [Fact]
    public async Task A_new_sample_counts_at_once()
    {
        await StartAsync();

        Cache.Record(0, [new(KeyName.Of("cart:1"u8), 100)], keys: 10_000, Bytes);

        Assert.StartsWith("cart", Cache.Stored().Single().Single().Name, StringComparison.Ordinal);
    }

    private async Task StartAsync()
    {
        world.Fleet.Capabilities = world.Fleet.Capabilities with { HasPrimaries = true };
        Cache.Record(0, [new(KeyName.Of("user:1"u8), 100)], keys: 10_000, Bytes);
        await world.Intake.StartAsync(64, 5, default);
        await PollAsync(Bytes, 5);
        Assert.Equal(Bytes, Cache.Stored().Single().Single().Bytes);
    }

    private async Task PollAsync(long bytes, int seconds)
    {
        world.Real.Advance(TimeSpan.FromSeconds(seconds));
        var report = Reports.Report(Reports.N1, ++sequence, world.Clock.GetUtcNow().AddSeconds(-1), Reports.Load(0, 10));
        var polled = new PolledLoad(10, new HashSet<SegmentId>()) { Slots = [new(0, 1, 10_000, bytes, true, false)] };
        await world.Intake.AcceptAsync(report with { Polled = polled }, default);
    }
}
