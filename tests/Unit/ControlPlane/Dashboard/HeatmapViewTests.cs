using Microsoft.AspNetCore.WebUtilities;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class HeatmapViewTests
{
    [Fact]
    public void A_view_survives_its_url()
    {
        var view = new HeatmapView(
            TimeSpan.FromDays(7), 6, LoadMetric.BytesOut, HeatmapMode.AfterPlan, TimeSpan.FromHours(24), HeatmapRows.Shards, HeatmapOrder.HottestAhead, "n 3&", 7,
            DateTimeOffset.FromUnixTimeMilliseconds(1_763_500_000_000), DateTimeOffset.FromUnixTimeMilliseconds(1_763_510_000_000), 402, 429, -3, "7c1e", "427@1763500000000");
        Assert.Equal(view, Parse(view.ToQuery()).View);
        Assert.Equal("", HeatmapView.Default.ToQuery());
        Assert.Equal(HeatmapView.Default, Parse("").View);
    }

    [Theory]
    [InlineData("?metric=heat", "metric", "metric=heat is not one of cpu, reads")]
    [InlineData("?t0=5", "t1", "t0 and t1 must both be set")]
    [InlineData("?t0=9&t1=5", "t1", "t0 and t1 must both be set")]
    [InlineData("?t0=yesterday&t1=5", "t0", "t0=yesterday is not a time")]
    [InlineData("?t0=0&t1=1790000000000", "t1", "t0 to t1 is 20718 days; the maximum is 731.")]
    [InlineData("?s0=9&s1=5", "s1", "s1=5 is before s0=9")]
    [InlineData("?b=7", "b", "b=7 is not a whole number from -6 to 6")]
    public void A_wrong_word_is_named(string query, string parameter, string text)
    {
        var (view, named, error) = Parse(query);
        Assert.Null(view);
        Assert.Equal(parameter, named);
        Assert.StartsWith(text, error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_span_may_be_written_as_people_write_it()
    {
        var (view, _, error) = Parse("?t0=2026-11-12&t1=2026-11-12T18:30%2B01:00");
        Assert.Null(error);
        Assert.Equal((new DateTimeOffset(2026, 11, 12, 0, 0, 0, TimeSpan.Zero), new DateTimeOffset(2026, 11, 12, 17, 30, 0, TimeSpan.Zero)), (view!.From!.Value, view.To!.Value));
    }

    [Fact]
    public void The_longest_span_fits_one_view()
    {
        var now = new DateTimeOffset(2026, 11, 19, 2, 10, 0, TimeSpan.Zero);
        var tier = Assert.Single(HeatmapTiers.Of(HeatmapView.Default with { From = now - HeatmapTiers.Longest, To = now }, now));
        Assert.Equal(TimeSpan.FromDays(1), tier.Step);
        Assert.InRange(tier.Columns, 730, HeatmapTiers.MaxColumns);
    }

    [Theory]
    [InlineData(6)]
    [InlineData(24)]
    [InlineData(48)]
    [InlineData(168)]
    [InlineData(672)]
    public void Tiers_meet_without_gap_and_keep_to_the_limit(int hours)
    {
        var now = new DateTimeOffset(2026, 11, 19, 2, 13, 47, TimeSpan.Zero);
        var tiers = HeatmapTiers.Of(HeatmapView.Default with { Range = TimeSpan.FromHours(hours) }, now);
        for (var i = 1; i < tiers.Count; i++)
        {
            Assert.Equal(tiers[i - 1].To, tiers[i].From);
            Assert.True(tiers[i].Step < tiers[i - 1].Step);
        }

        Assert.All(tiers, t => Assert.Equal((0L, 0L), (t.From.UtcTicks % t.Step.Ticks, (t.To - t.From).Ticks % t.Step.Ticks)));
        Assert.True(tiers[0].From <= now.AddHours(-hours));
        Assert.InRange(now - tiers[^1].To, TimeSpan.Zero, tiers[^1].Step);
        Assert.InRange(tiers.Sum(t => t.Columns), 200, HeatmapTiers.MaxColumns);
    }

    [Fact]
    public void A_zoomed_view_has_one_tier_of_the_finest_step_that_fits()
    {
        var now = new DateTimeOffset(2026, 11, 19, 2, 10, 0, TimeSpan.Zero);
        HeatmapView Zoom(double hours) => HeatmapView.Default with { From = now.AddHours(-hours), To = now.AddHours(-hours / 2) };
        Assert.Equal(TimeSpan.FromSeconds(10), Assert.Single(HeatmapTiers.Of(Zoom(1), now)).Step);
        Assert.Equal(TimeSpan.FromMinutes(5), Assert.Single(HeatmapTiers.Of(Zoom(24), now)).Step);
        Assert.Empty(HeatmapTiers.Of(HeatmapView.Default with { From = now.AddHours(1), To = now.AddHours(2) }, now));
    }

    [Theory]
    [InlineData(1, 60)]
    [InlineData(60, 300)]
    public void A_frame_holds_for_a_minute_and_for_five_real_seconds(double clockFactor, int seconds)
    {
        uint At(int second) => HeatmapSource.SequenceOf(HeatmapView.Default, TestClock.Start.AddSeconds(second), clockFactor);
        Assert.Equal((At(0), At(0) + 1), (At(seconds - 1), At(seconds)));
    }

    private static (HeatmapView? View, string? Parameter, string? Error) Parse(string query)
    {
        var values = QueryHelpers.ParseQuery(query);
        return HeatmapView.Parse(name => values.TryGetValue(name, out var value) ? value.ToString() : null);
    }

    [Fact]
    public void A_column_is_compared_with_all_that_had_been_forecast_for_its_time()
    {
        var at = TestClock.Start;
        DateTimeOffset[] starts = [at.AddMinutes(-30), at, at.AddMinutes(5), at.AddMinutes(20)];
        TimeSpan[] spans = [TimeSpan.FromHours(1), TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(5)];
        var kept = new SegmentMatrix(starts, spans, [[3, float.NaN], [6, float.NaN], [9, 2], [100, 100]]);

        Assert.Equal([6, 2, float.NaN], PastForecast.Of(kept, at, at.AddMinutes(20), 3));
        Assert.Equal([float.NaN, float.NaN, float.NaN], PastForecast.Of(kept, at.AddHours(1), at.AddHours(2), 3));
    }
}
