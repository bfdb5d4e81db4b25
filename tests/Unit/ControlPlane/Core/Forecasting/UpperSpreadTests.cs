using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class UpperSpreadTests
{
    private const int Segments = 64;
    private const int Moments = 168;

    [Fact]
    public void Errors_like_those_of_a_normal_distribution_change_nothing() =>
        Assert.InRange(Of(r => Normal(r)), 0.9, 1.1);

    [Fact]
    public void Sums_with_rare_high_peaks_are_judged_by_less_than_their_deviation_and_hold_as_often()
    {
        static double Peaks(Random random) => random.NextDouble() < 0.01 ? 8 : Normal(random);

        var ratio = Of(Peaks);

        // Sums of four that nobody has seen, by the ratio and by a normal distribution.
        var random = new Random(7);
        var deviation = Math.Sqrt(4 * (0.99 + (0.01 * 64) - (0.08 * 0.08)));
        var sums = Enumerable.Range(0, 20_000).Select(_ => Enumerable.Range(0, 4).Sum(_ => Peaks(random) - 0.08)).ToList();
        Assert.InRange(sums.Count(s => s <= 1.2816 * ratio * deviation) / 20_000.0, 0.88, 0.93);
        Assert.True(ratio < 0.9, $"The ratio is {ratio}.");
    }

    [Fact]
    public void Without_errors_or_with_a_few_it_is_1()
    {
        Assert.Equal(1, UpperSpread.Of([null, null], [0.3f, 0.3f]));
        Assert.Equal(1, UpperSpread.Of([[1, 2, float.NaN], null], [0.3f, 0.3f]));
        Assert.Equal(1, UpperSpread.Of([], []));
    }

    private static double Of(Func<Random, double> error)
    {
        var random = new Random(3);
        float[]?[] errors = [.. Enumerable.Range(0, Segments).Select(_ => Enumerable.Range(0, Moments).Select(_ => (float)error(random)).ToArray())];
        return UpperSpread.Of(errors, new float[Segments]);
    }

    private static double Normal(Random random) => Math.Sqrt(-2 * Math.Log(1 - random.NextDouble())) * Math.Cos(2 * Math.PI * random.NextDouble());
}
