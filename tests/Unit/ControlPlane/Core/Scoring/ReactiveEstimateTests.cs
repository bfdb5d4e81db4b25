using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

/// <summary>Properties of the recent peak with its trend, over random loads.</summary>
public sealed class ReactiveEstimateTests
{
    private const int Buckets = 12;
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void One_noisy_bucket_makes_neither_a_peak_nor_a_trend(int seed)
    {
        var random = new Random(seed);
        var quiet = Loads(i => 100 + random.NextDouble());
        var noisy = (float[])quiet.Clone();
        noisy[random.Next(Buckets)] = (float)(1000 * random.NextDouble());

        Assert.InRange(ReactiveEstimate.Of(100, noisy, 5).Within(Hour), 100, 102);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_peak_of_two_buckets_is_remembered_for_half_an_hour(int seed)
    {
        var at = new Random(seed).Next(Buckets - 1);
        var loads = Loads(i => i == at || i == at + 1 ? 250 : 100);

        Assert.Equal(at >= Buckets - 6 ? 250 : 100, ReactiveEstimate.Of(100, loads, 5).At(TimeSpan.Zero), 1e-3);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_rise_goes_on_ever_more_slowly_and_never_doubles_the_load(int seed)
    {
        var slope = 1 + (50 * new Random(seed).NextDouble());
        var estimate = ReactiveEstimate.Of(float.NaN, Loads(i => 100 + (slope * i)), 5);
        float[] ahead = [.. Enumerable.Range(0, 24).Select(h => estimate.At(h * Hour / 4))];

        Assert.Equal(ahead.Order(), ahead);
        Assert.True(ahead[4] > 100 + (slope * Buckets));
        var steps = ahead.Zip(ahead.Skip(1), (a, b) => b - a).ToArray();
        Assert.All(steps.Zip(steps.Skip(1)), s => Assert.True(s.Second <= s.First + 1e-3));
        Assert.True(ahead[^1] <= 2 * estimate.Peak);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void It_is_never_below_what_is_measured_now_and_scales_with_the_load(int seed)
    {
        var random = new Random(seed);
        var loads = Loads(i => random.Next(5) == 0 ? double.NaN : 100 * random.NextDouble());
        var now = (float)(100 * random.NextDouble());
        var (one, ten) = (ReactiveEstimate.Of(now, loads, 5), ReactiveEstimate.Of(10 * now, Array.ConvertAll(loads, l => 10 * l), 5));

        foreach (var minutes in new[] { 0, 5, 60, 600 })
        {
            var ahead = TimeSpan.FromMinutes(minutes);
            Assert.True(one.At(ahead) >= now);
            Assert.Equal(10 * one.At(ahead), ten.At(ahead), 0.01);
        }
    }

    [Fact]
    public void Without_a_recent_past_what_is_measured_now_goes_on()
    {
        Assert.Equal(70, ReactiveEstimate.Of(70, [10, 20], 5).Within(Hour));
        Assert.Equal(0, ReactiveEstimate.Of(float.NaN, [], 5).Within(Hour));
        Assert.False(ReactiveEstimate.Of(float.NaN, [], 5).IsKnown);
    }

    [Fact]
    public void Scores_without_a_forecast_take_the_recent_peak_with_its_trend()
    {
        var input = new ClusterCase().With(1, 30, 20).Input();
        float[][] recent = [.. Enumerable.Range(0, Buckets).Select(i => new float[] { i < 8 ? 30 : 60, 10 + i })];
        var measured = new MeasuredLoad([30, 22], []) { RecentCpu = recent };

        var reactive = Scorer.Run(input with { Cpu = null, Measured = measured }, new ScoringOptions());
        Assert.Equal(60, reactive.Segments[0].Peak, 1e-3);
        Assert.InRange(reactive.Segments[1].Peak, 24, 27);
    }

    public static TheoryData<int> Seeds() => [.. Enumerable.Range(1, 40)];

    private static float[] Loads(Func<int, double> load) => [.. Enumerable.Range(0, Buckets).Select(i => (float)load(i))];
}
