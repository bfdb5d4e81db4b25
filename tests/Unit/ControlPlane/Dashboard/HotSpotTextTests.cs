using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

/// <summary>Loads are millicores against a threshold of 100, times are hours from now.</summary>
public sealed class HotSpotTextTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 23, 10, 40, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(70, 143, 1, 2, "is predicted to exceed its threshold of 20 % CPU at 11:40, peak 29 % at 12:40")]
    [InlineData(70, 143, 1, 1, "is predicted to exceed its threshold of 20 % CPU at 11:40, peak 29 %")]
    [InlineData(70, 143, 22, 23, "is predicted to exceed its threshold of 20 % CPU at Thu 08:40, peak 29 % at Thu 09:40")]
    [InlineData(73, 133, -1, -1, "is predicted to exceed its threshold of 20 % CPU shortly, peak 27 %")]
    [InlineData(double.NaN, 133, -1, 1, "is predicted to exceed its threshold of 20 % CPU shortly, peak 27 % at 11:40")]
    [InlineData(133, 120, 1, 2, "exceeds its threshold of 20 % CPU: 27 % now")]
    [InlineData(133, 133.2, -1, -1, "exceeds its threshold of 20 % CPU: 27 % now")]
    [InlineData(133, 150, -1, 1, "exceeds its threshold of 20 % CPU: 27 % now, predicted peak 30 % at 11:40")]
    public void Only_measured_load_is_called_now_and_only_the_future_is_predicted(
        double load, double peak, int crosses, int peaks, string expected)
    {
        var text = Assert.Single(HotSpotText.Of([Shard(7, load, peak, crosses, peaks)], Now, new DisplayZone(), new(null, 500)));

        Assert.Equal($"s-07 {expected}", text.Sentence.Replace('\u00A0', ' '));
    }

    [Fact]
    public void A_measured_overload_comes_first_even_without_a_forecast()
    {
        ShardRow[] shards = [Shard(1, 50, 90), Shard(2, 50, 120, 1, 1), Shard(3, 50, 180, 2, 2), Shard(4, 110, double.NaN)];

        Assert.Equal(
            ["s-04: 22 % now (limit 20 %)", "s-03: peak 36 % at 12:40 (limit 20 %)", "s-02: peak 24 % at 11:40 (limit 20 %)"],
            HotSpotText.Of(shards, Now, new DisplayZone(), new(null, 500)).Select(text => text.Brief.Replace('\u00A0', ' ')));
    }

    private static ShardRow Shard(ushort id, double load, double peak, int? crosses = null, int? peaks = null) =>
        new(new ShardId(id), default, default, [], 1, 0, 0, 0, load, peak, At(peaks), 100, At(crosses));

    private static DateTimeOffset? At(int? hours) => hours is { } ahead ? Now.AddHours(ahead) : null;
}
