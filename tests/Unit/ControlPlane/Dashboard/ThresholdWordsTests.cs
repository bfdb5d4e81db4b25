using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class ThresholdWordsTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 19, 3, 10, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(18, 45, "s-07 is predicted to exceed its sharding threshold at 03:55")]
    [InlineData(18, -5, "s-07 is predicted to exceed its sharding threshold shortly (0.72× now)")]
    [InlineData(26.5, -5, "s-07 exceeds its sharding threshold (1.06× now)")]
    [InlineData(33.25, 45, "s-07 exceeds its sharding threshold (1.33× now)")]
    [InlineData(double.NaN, -5, "s-07 is predicted to exceed its sharding threshold shortly")]
    public void Measured_load_takes_precedence_over_the_forecast(double measured, int minutesAhead, string expected)
    {
        var shard = new ShardRow(new ShardId(7), default, default, [], 90, 0, 0, 0, measured, 45, Now.AddHours(1), 25, Now.AddMinutes(minutesAhead));

        Assert.Equal(expected, HotSpot.Of(shard).Describe(Now, new DisplayZone()).Replace('\u00A0', ' '));
    }

    [Fact]
    public void Of_shards_that_pass_it_at_the_same_time_the_worst_comes_first()
    {
        ShardRow Shard(int id, double peak, int? hours) => new(new ShardId((ushort)id), default, default, [], 90, 0, 0, 0, 20, peak, Now.AddHours(2), 25, hours is { } h ? Now.AddHours(h) : null);

        Assert.Equal([28, 3, 7], ThresholdWords.Crossing([Shard(3, 26, 0), Shard(5, 20, null), Shard(7, 90, 1), Shard(28, 38, 0)]).Select(s => (int)s.Id.Value));
    }
}
