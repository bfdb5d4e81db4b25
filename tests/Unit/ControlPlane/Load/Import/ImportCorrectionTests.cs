using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Import;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.Import;

public sealed class ImportCorrectionTests
{
    [Theory]
    [InlineData(22, 1)]
    [InlineData(23, 1.15)]
    [InlineData(10, 0.5)]
    public void The_price_follows_a_clearly_different_cost(double readMicros, double expected) =>
        Assert.Equal(expected, ImportCorrection.Reprice(SourceScale.None, new(1000, 0, 20, 0), (readMicros, 60, 30)).Price, 0.001);

    [Fact]
    public void The_measured_load_bounds_the_price_of_followers_too()
    {
        var scale = ImportCorrection.Reprice(SourceScale.None, new(0, 1000, 60, 30), (40, 120, 60), loadRatio: 1.25);
        Assert.Equal((1.25, 1.25), (scale.Price, scale.FollowerPrice));
    }

    [Fact]
    public void An_import_without_frames_is_not_repriced() =>
        Assert.Equal(SourceScale.None, ImportCorrection.Reprice(SourceScale.None, default, (5, 5, 5)));

    // The log has 100 millicores, but 400 from 12:00 to 13:00 and almost none from 03:00 to 04:00.
    [Theory]
    [InlineData(1, 8.0, new[] { 190.0 }, 1)]
    [InlineData(1, 8.0, new[] { 1000.0 }, 10)]
    [InlineData(1, 0.0, new[] { 10.0 }, 0.1)]
    [InlineData(1, 8.0, new[] { 1.0 }, 1)]
    [InlineData(1, 3.5, new[] { 100.0 }, 1)]
    [InlineData(1, 11.9, new[] { 700.0 }, 1)]
    [InlineData(1, 12.1, new[] { 60.0 }, 1)]
    [InlineData(1, 8.0, new[] { 100.0, 500 }, 1)]
    [InlineData(1, 8.0, new[] { 100.0, 500, 600 }, 5)]
    [InlineData(10, 8.0, new[] { 1500.0 }, 10)]
    [InlineData(10, 8.0, new[] { 1.0 }, 10)]
    [InlineData(10, 8.0, new[] { 1000.0, 110, 120 }, 1)]
    [InlineData(10, 8.0, new[] { 300.0 }, 3)]
    public void The_volume_follows_load_that_is_mostly_far_outside_the_log(double volume, double hour, double[] loads, double expected)
    {
        var log = Enumerable.Range(0, 2 * 288).ToDictionary(i => 300L * i, i => (i / 12 % 24) switch { 12 => 400, 3 => 0.01, _ => 100 });
        var measured = loads.Index().ToDictionary(l => (long)((72 + hour) * 3600) + (300 * l.Index), l => l.Item);

        Assert.Equal(expected, ImportCorrection.Rescale(volume, log, log.ToDictionary(b => b.Key, b => b.Value * volume), measured), 0.001);
    }

    [Theory]
    [InlineData(3, 3, 1)]
    [InlineData(10, 1, 10)]
    public void A_volume_that_made_up_for_a_low_price_gives_way_to_the_true_price(double volume, double price, double kept)
    {
        var scale = ImportCorrection.Reprice(new(1, 1, volume), new(0, 1000, 60, 30), (60, 180, 30), loadRatio: 1);
        Assert.Equal((price, 1, kept), (scale.Price, scale.FollowerPrice, scale.Volume));
    }

    [Fact]
    public void A_price_that_was_far_too_low_rises_only_to_the_measured_load() =>
        Assert.Equal(2.5, ImportCorrection.Reprice(SourceScale.None, new(1000, 0, 20, 0), (70, 60, 30), loadRatio: 2.5).Price);

    [Theory]
    [InlineData(0, 0, true)]
    [InlineData(1, 1, false)]
    [InlineData(1, 2, true)]
    [InlineData(4, 15, false)]
    [InlineData(4, 16, true)]
    public void The_pause_doubles_with_each_correction(int corrections, int minutes, bool expected)
    {
        var scale = SourceScale.None with { Corrections = corrections, CorrectedAt = TestClock.Start };
        Assert.Equal(expected, ImportCorrection.IsDue(scale, TestClock.Start.AddMinutes(minutes)));
    }
}
