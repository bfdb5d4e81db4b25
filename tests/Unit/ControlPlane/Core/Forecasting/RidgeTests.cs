using System.Runtime.Intrinsics;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>The vectorised algebra against the definition, at sizes on both sides of a vector's width.</summary>
public sealed class RidgeTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(15, 16)]
    [InlineData(16, 17)]
    [InlineData(25, 12)]
    [InlineData(36, 40)]
    public void Flushed_observations_are_added_to_every_product_once(int n, int count)
    {
        var (random, pending) = (new Random(n), new PendingRows(n));
        float[] gram = Numbers(random, n * (n + 1) / 2), cross = Numbers(random, n), equations = [.. gram, .. cross];
        for (var k = 0; k < count; k++)
        {
            var row = Numbers(random, n + 2);
            Accumulate(gram, cross, row.AsSpan(0, n), row[n], row[n + 1]);
            pending.Add(equations, row.AsSpan(0, n), row[n], row[n + 1]);
        }

        pending.Flush(equations);
        pending.Flush(equations);

        Close([.. gram, .. cross], equations);
    }

    [Fact]
    public void Four_sums_at_once_have_the_bits_of_single_ones()
    {
        var random = new Random(1);
        var vectors = Enumerable.Range(0, 4).Select(_ => Vector256.Create(Numbers(random, 8))).ToArray();

        Assert.Equal(Vector128.Create(Array.ConvertAll(vectors, Ridge.Sum)), Ridge.Sums(vectors[0], vectors[1], vectors[2], vectors[3]));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(12)]
    public void A_block_is_its_observations_one_by_one(int count)
    {
        const int n = Features.Count;
        var (random, block) = (new Random(count), new RowBlock());
        float[] gram = Numbers(random, n * (n + 1) / 2), cross = Numbers(random, n), beta = Numbers(random, n);
        var (expectedGram, expectedCross) = (gram.Select(v => v * 0.9f).ToArray(), cross.Select(v => v * 0.9f).ToArray());
        block.Resize(16);
        Enumerable.Range(0, n + 2).ToList().ForEach(column => block.Column(column).Fill(float.NaN));
        block.Resize(count);
        for (var k = 0; k < count; k++)
        {
            var row = Numbers(random, n + 2);
            Array.ForEach([.. row.Index()], cell => block.Column(cell.Index)[k] = cell.Item);
            Accumulate(expectedGram, expectedCross, row.AsSpan(0, n), row[n + 1], row[n] - beta.Zip(row, (b, x) => b * x).Sum());
        }

        block.Residuals([.. beta.Select(b => (double)b)], block.Target);
        block.AddTo(gram, cross, 0.9f);

        Close(expectedGram, gram);
        Close(expectedCross, cross);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(14)]
    [InlineData(25)]
    [InlineData(36)]
    public void What_is_solved_satisfies_its_equations(int n)
    {
        var random = new Random(n);
        var gram = new float[n * (n + 1) / 2];
        var cross = new float[n];
        for (var k = 0; k < 2 * n; k++)
        {
            Accumulate(gram, cross, Numbers(random, n), 1, (float)random.NextDouble());
        }

        var (prior, beta) = (Enumerable.Repeat(3.0, n).ToArray(), new double[n]);
        Assert.True(Ridge.Solve(gram, cross, 0.5, prior, beta));
        for (var i = 0; i < n; i++)
        {
            var left = Enumerable.Range(0, n).Sum(j => (gram[i >= j ? (i * (i + 1) / 2) + j : (j * (j + 1) / 2) + i] + (i == j ? 0.5 : 0)) * (beta[j] - 3));
            Assert.Equal(cross[i], left, 6);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    [InlineData(25)]
    [InlineData(75)]
    public void A_dot_product_is_the_sum_of_products(int n)
    {
        var random = new Random(n);
        float[] a = Numbers(random, n), b = Numbers(random, n);

        Assert.Equal(a.Zip(b, (x, y) => (double)x * y).Sum(), Ridge.Dot(a, b), 4);
    }

    private static void Accumulate(float[] gram, float[] cross, ReadOnlySpan<float> x, float weight, float target)
    {
        var at = 0;
        for (var i = 0; i < x.Length; i++)
        {
            for (var j = 0; j <= i; j++)
            {
                gram[at++] += weight * x[i] * x[j];
            }

            cross[i] += weight * x[i] * target;
        }
    }

    private static float[] Numbers(Random random, int count) => [.. Enumerable.Range(0, count).Select(_ => (float)((2 * random.NextDouble()) - 1))];

    private static void Close(float[] expected, float[] actual) => Assert.All(expected.Zip(actual), pair => Assert.Equal(pair.First, pair.Second, 1e-5f));
}
