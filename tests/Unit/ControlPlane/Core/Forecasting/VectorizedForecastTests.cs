using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Packing;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>The forecaster's fast paths against their definitions.</summary>
public sealed class VectorizedForecastTests
{
    private const int Day = 288;

    [Theory]
    [InlineData(1, 1000)]
    [InlineData(2, 1000)]
    [InlineData(101, 1000)]
    [InlineData(101, 3)]
    [InlineData(101, 1)]
    public void Selection_finds_every_rank(int count, int distinct)
    {
        var random = new Random(count);
        var values = Enumerable.Range(0, count).Select(_ => (float)random.Next(distinct) - 1).ToArray();

        Assert.Equal(values.Order(), Enumerable.Range(0, count).Select(rank => Ranks.Select([.. values], rank)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(101)]
    public void A_count_includes_both_bounds(int count)
    {
        float[] values = [.. Enumerable.Range(0, count).Select(i => (i % 7) - 2f)];

        Assert.Equal(values.Count(value => value is >= -1 and <= 2), VectorOps.CountBetween(values, -1, 2));
    }

    [Theory]
    [InlineData(0, 40)]
    [InlineData(5_999_999, 4 * Day)]
    [InlineData(6_000_005, 20 * Day)]
    public void A_ring_gives_its_errors_newest_first(long first, int length)
    {
        var cadence = Cadence.Of(300, Day);
        var state = new SeriesState(cadence) { First = first, Length = length };
        for (var g = 0; g < cadence.Grid.Length; g++)
        {
            var (every, kept, written) = (cadence.ResidualEvery[g], cadence.ResidualKept[g], new List<float>());
            for (var slot = first / every; slot <= (first + length - 1) / every; slot++)
            {
                written.Insert(0, slot % 11 == 5 ? float.NaN : slot % 1000);
                state.Residuals[cadence.ResidualAt[g] + (slot % kept)] = (Half)written[0];
            }

            var ring = ResidualRing.Of(state, g);
            var expected = written.Take(kept).ToList();

            Assert.Equal(
                expected.Index().Where(error => !float.IsNaN(error.Item)),
                ring.Items(new uint[kept]).ToArray().Select(item => (Ranks.TagOf(item), Ranks.ValueOf(item))));
            Assert.Equal((expected[^1], float.NaN), (ring[expected.Count - 1], ring[expected.Count]));
        }
    }

    [Fact]
    public void The_radix_sort_orders_every_finite_half()
    {
        var halves = Enumerable.Range(0, 1 << 16).Select(bits => BitConverter.UInt16BitsToHalf((ushort)bits)).Where(Half.IsFinite)
            .ToArray();
        new Random(1).Shuffle(halves);
        var items = halves.Select(Ranks.Item).ToArray();

        Ranks.Sort(items, new uint[items.Length]);

        Assert.Equal(halves.Select(half => (float)half).Order(), items.Select(Ranks.ValueOf));
        Assert.Equal(items.Select(Ranks.ValueOf), items.Select(item => (float)halves[Ranks.TagOf(item)]));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(Day - 9, 12)]
    [InlineData((2 * Day) - 9, 287)]
    [InlineData((7 * Day) - 9, 270)]
    [InlineData(8 * Day, 360)]
    public void Training_and_forecasting_use_the_same_features(int first, int horizon)
    {
        var (state, work, block, expected) = (StateOf(10 * Day), new Workspace(), new RowBlock(), new float[Features.Count]);
        work.Unpack(state);
        work.Transform(state);
        block.Resize(21);

        Features.Fill(work.Scales[0], state.Cadence, first, horizon, block);

        for (var k = 0; k < 21; k++)
        {
            Features.FillOrigin(work.Scales[0], state.Cadence, first + k, expected);
            Features.FillTarget(work.Scales[0], state.Cadence, first + k, horizon, expected);
            Assert.Equal(expected, Enumerable.Range(0, Features.Count).Select(f => block.Column(f)[k]));
        }
    }

    [Fact]
    public void Means_that_start_late_have_settled_where_they_are_read()
    {
        var (state, whole, late) = (StateOf(20 * Day), new Workspace(), new Workspace());
        whole.Unpack(state);
        whole.Transform(state);

        late.Load(state);

        foreach (var means in new Func<Workspace, float[]>[] { w => w.Scales[0].DayMean, w => w.Scales[0].Slow })
        {
            Assert.All(Enumerable.Range(state.Length - (2 * Day), 2 * Day), i => Assert.Equal(means(whole)[i], means(late)[i], 1e-3f));
        }
    }

    [Fact]
    public void Training_learns_every_value_and_keeps_every_error()
    {
        var (state, core) = (StateOf(28 * Day), new StreamCore(new StreamOptions { RidgeDays = 1e9 }));

        core.Fit(state);

        // The constant feature's square sums the weights, which are 1 except for outliers.
        Assert.InRange(state.Gram[SeriesState.Packed - 1], 26 * Day, 27 * Day);
        Assert.DoesNotContain(state.Residuals, Half.IsNaN);
    }

    [Fact]
    public void An_arma_forecast_follows_its_recursion()
    {
        var (fit, memory, random, value) = (new ArmaFit(), new float[ArmaFit.Size], new Random(1), 0.0);
        for (var i = 0; i < 20 * Day; i++)
        {
            fit.Learn(memory, value = (0.8 * value) + random.NextDouble() - 0.5, known: true, Day);
            if (i % 72 == 71)
            {
                fit.Solve(memory, Day);
            }
        }

        fit.Learn(memory, 10, known: true, Day);
        var (steps, sums) = (new double[3], new double[3]);
        ArmaFit.Forecast(memory, [1, 2, 200], isCumulative: false, steps);
        ArmaFit.Forecast(memory, [1, 2, 200], isCumulative: true, sums);

        Assert.All(new[] { 8, 6.4, 0 }.Zip(steps), pair => Assert.Equal(pair.First, pair.Second, 0.3));
        Assert.All(new[] { 8, 14.4, 40 }.Zip(sums), pair => Assert.Equal(pair.First, pair.Second, 0.15 * pair.First));
    }

    [Fact]
    public void Short_floats_are_the_same_in_vectors_and_in_the_tail()
    {
        float[] kinds = [0, -0f, float.NaN, 1.2345f, -77.77f, 3e-3f, 1023.99f];
        var values = Enumerable.Range(0, 23).Select(i => kinds[i % kinds.Length]).ToArray();
        var (expected, bytes, read) = (Array.ConvertAll(values, ShortFloats.Round), new byte[100], new float[values.Length]);

        ShortFloats.Round(values);

        Assert.Equal(4 + (2 * values.Length), ShortFloats.Write(values, bytes));
        ShortFloats.Read(bytes, read);
        Assert.Equal(expected.Select(BitConverter.SingleToInt32Bits), read.Select(BitConverter.SingleToInt32Bits));
    }

    private static SeriesState StateOf(int length)
    {
        var state = new SeriesState(Cadence.Of(300, Day));
        Array.ForEach(Histories.Of(length, t => Histories.Daily(t), 0.3, 3), value => SeriesIntake.Push(state, value));
        new StreamCore(new StreamOptions()).Prepare(state);
        return state;
    }
}
