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
            past.Add(Start + (frame * Frame), Frame, [.. Enumerable.Range(0, 20).Select(Load)], []);
        }

        var field = past.ToField()!;

        Assert.InRange(field.StepCount, 100, 336);
        Assert.InRange(field.SpanMinutes.Sum() / (24 * 60), 6.9, 7.01);
        var kept = field.Starts.Where((_, step) => field.Means(LoadRole.Lead, 7)[step] >= 500);
        Assert.Equal(bursts.Order().Select(frame => Start + (frame * Frame)), kept);
    }

    [Fact]
    public void A_gap_is_no_period_and_a_segment_that_was_not_measured_keeps_its_load()
    {
        var past = new PastLoad(2);
        past.Add(Start, Frame, [float.NaN, float.NaN], []);
        Assert.Null(past.ToField());

        past.Add(Start + Frame, Frame, [10, 30], [0, 15]);
        past.Add(Start + (2 * Frame), Frame, [20, float.NaN], []);

        Assert.Equal([15, 15], past.ToField()!.Means(LoadRole.Follow, 1).ToArray());
    }

    [Fact]
    public void A_few_writes_after_a_week_of_reads_give_the_followers_no_past_load()
    {
        var past = new PastLoad(2);
        for (var frame = 0; frame < 7 * 288; frame++)
        {
            past.Add(Start + (frame * Frame), Frame, [100, 40], [0, float.NaN]);
        }

        past.Add(Start.AddDays(7), Frame, [0.2f, 10], [0.2f, 2]);

        Assert.InRange(past.ToField()!.Means(LoadRole.Follow, 0).ToArray().Max(), 0, 0.01);
        Assert.Equal(8, past.ToField()!.Means(LoadRole.Follow, 1).ToArray().Max(), 0.001);
    }
}
