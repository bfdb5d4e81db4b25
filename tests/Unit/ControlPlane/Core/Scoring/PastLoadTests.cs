using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class PastLoadTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Frame = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Ten_noisy_days_become_a_bounded_week_that_keeps_each_burst(int seed)
    {
        var (random, past) = (new Random(seed), new PastLoad(20));
        var bursts = Enumerable.Range(0, 30).Select(i => (4 * 288) + (50 * i) + random.Next(40)).ToHashSet();
        for (var frame = 0; frame < 10 * 288; frame++)
        {
            float Load(int segment) => (segment == 7 && bursts.Contains(frame) ? 500 : 20) + (4 * random.NextSingle());
            past.Add(Start + (frame * Frame), Frame, [.. Enumerable.Range(0, 20).Select(Load)]);
        }

        var field = past.ToField(new double[20])!;

        Assert.InRange(field.StepCount, 100, 336);
        Assert.InRange(field.SpanMinutes.Sum() / (24 * 60), 6.9, 7.01);
        var kept = field.Starts.Where((_, step) => field.Means(LoadRole.Lead, 7)[step] >= 500);
        Assert.Equal(bursts.Order().Select(frame => Start + (frame * Frame)), kept);
    }

    [Fact]
    public void A_gap_is_no_period_and_a_segment_that_was_not_measured_keeps_its_load()
    {
        var past = new PastLoad(2);
        past.Add(Start, Frame, [float.NaN, float.NaN]);
        Assert.Null(past.ToField([0, 0]));

        past.Add(Start + Frame, Frame, [10, 30]);
        past.Add(Start + (2 * Frame), Frame, [20, float.NaN]);

        Assert.Equal([15, 15], past.ToField([0, 0.5])!.Means(LoadRole.Follow, 1).ToArray());
    }
}
