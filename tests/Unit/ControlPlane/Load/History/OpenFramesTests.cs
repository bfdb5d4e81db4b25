using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;

namespace ShardConsole.Unit.ControlPlane.Load.History;

/// <summary>Frames that are still added to.</summary>
public sealed class OpenFramesTests
{
    [Fact]
    [Trait("Tier", "Slow")]
    public void What_cannot_be_written_for_long_is_given_up_from_the_finest_and_oldest_on()
    {
        var frames = new OpenFrames(1, HistoryTier.TenSeconds);
        const int Start = 36_000;
        for (var at = Start; at < Start + 7200; at += 10)
        {
            foreach (var (tier, start) in frames.Missing(at, at + 10).ToList())
            {
                frames.Hold(tier, start, new Dictionary<LoadMetric, MetricFrame>());
            }

            frames.Add(LoadMetric.Cpu, at, at + 10, new Dictionary<int, SegmentRate> { [0] = new(1, Covers: true) });
            frames.TakeDirty();
            frames.MarkAllDirty();
        }

        var kept = frames.TakeDirty();
        Assert.Equal(OpenFrames.MostUnwritten, kept.Count);
        Assert.Equal(2, kept.Count(f => f.Tier == (byte)HistoryTier.Hour));
        Assert.Equal(24, kept.Count(f => f.Tier == (byte)HistoryTier.FiveMinutes));
        Assert.Equal(120, kept.Count(f => f.Tier == (byte)HistoryTier.Minute));
        Assert.Equal(Start + 7190, kept.Where(f => f.Tier == (byte)HistoryTier.TenSeconds).Max(f => f.Start));
    }
}
