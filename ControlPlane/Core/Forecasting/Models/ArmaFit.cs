using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>
/// ARMA(p, q) of a stationary series, p up to 4 and q up to 2, by the regression of Hannan and Rissanen on lags and past errors, kept as sums that forget; the order is the
/// one with the least AICc among those that are stationary and invertible. The memory holds: sums, coefficients, newest values, newest errors, size of an error, weight.
/// </summary>
internal sealed class ArmaFit
{
    private const int P = 4;
    private const int Q = 2;
    private const int Lags = P + Q;

    // Sums of products of lags, past errors and the value itself (last).
    private const int Packed = (Lags + 1) * (Lags + 2) / 2;
    private const int Factors = Packed;
    private const int Newest = Factors + Lags;
    private const int Usual = Newest + Lags;
    private const int Weight = Usual + 1;

    /// <summary>Numbers in a memory.</summary>
    public const int Size = Weight + 1;

    private const double HalfLifeDays = 7;

    /// <summary>Share of the newest values below which a forecast has died away.</summary>
    private const double Negligible = 1e-4;

    private readonly double[] found = new double[Lags];
    private readonly Halving halving = new(HalfLifeDays);

    /// <summary>Whether order and coefficients are chosen anew after index <paramref name="i"/>: with each batch in the first day, then four times a day at most.</summary>
    public static bool IsDue(SeriesState series, int i)
    {
        var every = i < series.Cadence.Day ? Cadence.Batch : Math.Max(Cadence.Batch, series.Cadence.Day / 4);
        return i % every == every - 1 && Replay.Solves(series, i, every);
    }

    /// <summary>A new value; returns how far it lay from the one-step forecast.</summary>
    /// <param name="known">False: it was filled in, and nothing is learnt from it.</param>
    /// <param name="d">Steps in a day.</param>
    public double Learn(Span<float> memory, double value, bool known, int d)
    {
        // The lags, then the value; the last element is unused.
        var x = Vector256.Create<float>(memory[Newest..]).WithElement(Lags, (float)value);
        var expected = Ridge.Sum(x * Vector256.Create<float>(memory[Factors..]) & Vector256.Create(-1, -1, -1, -1, -1, -1, 0, 0).AsSingle());
        var error = known ? value - expected : 0;
        if (known)
        {
            var usual = memory[Weight] > 12 ? 4 * memory[Usual] / memory[Weight] : double.MaxValue;
            var weight = Math.Abs(error) <= usual ? 1 : usual / Math.Abs(error);
            var forget = halving.Of(d);
            AddProducts(memory, x, (float)weight, (float)forget);
            memory[Usual] = (float)((memory[Usual] * forget) + Math.Min(Math.Abs(error), usual));
            memory[Weight] = (float)((memory[Weight] * forget) + 1);
        }

        var newest = memory.Slice(Newest, Lags);
        (newest[0], newest[1], newest[2], newest[3], newest[P], newest[P + 1]) = ((float)value, x[0], x[1], x[2], (float)error, x[P]);
        return error;
    }

    /// <summary>Chooses order and coefficients anew.</summary>
    public void Solve(Span<float> memory, int d)
    {
        var n = memory[Weight];
        var total = memory[Packed - 1];
        if (n < Lags + 4 || total <= 0)
        {
            return;
        }

        Span<double> criteria = stackalloc double[(P + 1) * (Q + 1)];
        ResidualSums(memory, criteria);
        for (var order = 0; order < criteria.Length; order++)
        {
            var k = (order / (Q + 1)) + (order % (Q + 1)) + 1;
            var fit = n * Math.Log(Math.Max(criteria[order], 1e-9 * total) / n);
            criteria[order] = fit + (2 * k) + (2.0 * k * (k + 1) / Math.Max(1, n - k - 1));
        }

        // The orders are tried from the best on. That without coefficients always fits.
        for (var best = IndexOfLeast(criteria); !TryFit(memory, best / (Q + 1), best % (Q + 1)); best = IndexOfLeast(criteria))
        {
            criteria[best] = double.NaN;
        }

        for (var k = 0; k < Lags; k++)
        {
            memory[Factors + k] = (float)found[k];
        }
    }

    /// <summary>Forecasts each horizon from the newest value. The forecasts stay as near as the newest values were.</summary>
    /// <param name="isCumulative">Whether the sum of the forecasts up to each horizon is wanted instead.</param>
    public static void Forecast(ReadOnlySpan<float> memory, ReadOnlySpan<int> horizons, bool isCumulative, Span<double> into)
    {
        double f0 = memory[Factors], f1 = memory[Factors + 1], f2 = memory[Factors + 2], f3 = memory[Factors + 3];
        double v0 = memory[Newest], v1 = memory[Newest + 1], v2 = memory[Newest + 2], v3 = memory[Newest + 3];

        // What the known errors add to the next two steps.
        double soon = (memory[Factors + P] * memory[Newest + P]) + (memory[Factors + P + 1] * memory[Newest + P + 1]);
        double later = memory[Factors + P + 1] * memory[Newest + P];
        var bound = double.MaxNative(double.MaxNative(Math.Abs(v0), Math.Abs(v1)), double.MaxNative(Math.Abs(v2), Math.Abs(v3)));
        double sum = 0;
        for (int k = 0, h = 0, quiet = 0; k < horizons.Length; k++)
        {
            for (; h < horizons[k] && quiet < Lags; h++)
            {
                var next = soon + (f3 * v3) + (f2 * v2) + (f1 * v1) + (f0 * v0);
                if (Math.Abs(next) > bound)
                {
                    next = Math.CopySign(bound, next);
                }

                quiet = Math.Abs(next) <= Negligible * bound ? quiet + 1 : 0;
                (v3, v2, v1, v0, soon, later) = (v2, v1, v0, next, later, 0);
                sum += next;
            }

            into[k] = isCumulative ? sum : h < horizons[k] ? 0 : v0;
        }
    }

    // The 28 products of the packed triangle, by their row and column.
    private static void AddProducts(Span<float> memory, Vector256<float> x, float weight, float forget)
    {
        var sums = MemoryMarshal.Cast<float, Vector256<float>>(memory[..Packed]);
        var scaled = x * weight;
        Vector256<float> first = Vector256.Shuffle(scaled, Vector256.Create(0, 1, 1, 2, 2, 2, 3, 3)),
            second = Vector256.Shuffle(scaled, Vector256.Create(3, 3, 4, 4, 4, 4, 4, 5)),
            third = Vector256.Shuffle(scaled, Vector256.Create(5, 5, 5, 5, 5, 6, 6, 6));
        sums[0] = (sums[0] * forget) + (first * Vector256.Shuffle(x, Vector256.Create(0, 0, 1, 0, 1, 2, 0, 1)));
        sums[1] = (sums[1] * forget) + (second * Vector256.Shuffle(x, Vector256.Create(2, 3, 0, 1, 2, 3, 4, 0)));
        sums[2] = (sums[2] * forget) + (third * Vector256.Shuffle(x, Vector256.Create(1, 2, 3, 4, 5, 0, 1, 2)));
        var last = memory[(Packed - 4)..];
        var products = Vector256.Shuffle(x, Vector256.Create(3, 4, 5, 6, 0, 0, 0, 0)).GetLower() * scaled[Lags];
        ((Vector128.Create<float>(last) * forget) + products).CopyTo(last);
    }

    private static double Penalty(ReadOnlySpan<float> memory) => (1e-4 * memory[Packed - 1]) + 1e-9;

    // NaN is never the least.
    private static int IndexOfLeast(ReadOnlySpan<double> values)
    {
        var least = 0;
        for (var k = 1; k < values.Length; k++)
        {
            least = values[k] < values[least] ? k : least;
        }

        return least;
    }

    // What each order, [p][q], leaves of the sum of squares. The orders are nested, so one elimination of the lags serves them all.
    private static void ResidualSums(ReadOnlySpan<float> memory, Span<double> sums)
    {
        const int Side = Lags + 1;
        Span<double> a = stackalloc double[Side * Side];
        for (int i = 0, at = 0; i < Side; i++)
        {
            for (var j = 0; j <= i; j++)
            {
                a[(i * Side) + j] = memory[at++] + (i == j && i < Lags ? Penalty(memory) : 0);
            }
        }

        for (var p = 0; p <= P; p++)
        {
            // The two errors and the value, without what the first p lags explain.
            var (e11, e21, e22) = (a[(P * Side) + P], a[((P + 1) * Side) + P], a[((P + 1) * Side) + P + 1]);
            var (y1, y2, yy) = (a[(Lags * Side) + P], a[(Lags * Side) + P + 1], a[(Lags * Side) + Lags]);
            (e22, y2) = (e22 - (e21 * e21 / e11), y2 - (y1 * e21 / e11));
            sums[p * (Q + 1)] = yy;
            sums[(p * (Q + 1)) + 1] = yy -= y1 * y1 / e11;
            sums[(p * (Q + 1)) + 2] = yy - (y2 * y2 / e22);
            for (var i = p + 1; i < Side && p < P; i++)
            {
                var factor = a[(i * Side) + p] / a[(p * Side) + p];
                for (var j = p + 1; j <= i; j++)
                {
                    a[(i * Side) + j] -= factor * a[(j * Side) + p];
                }
            }
        }
    }

    // Least squares on the first p lags and q errors; found holds the coefficients.
    private bool TryFit(ReadOnlySpan<float> memory, int p, int q)
    {
        Array.Clear(found);
        var n = p + q;
        if (n == 0)
        {
            return true;
        }

        Span<int> chosen = stackalloc int[n];
        for (var k = 0; k < n; k++)
        {
            chosen[k] = k < p ? k : P + k - p;
        }

        Span<float> gram = stackalloc float[n * (n + 1) / 2];
        Span<float> cross = stackalloc float[n];
        Span<double> zero = stackalloc double[n];
        Span<double> solution = stackalloc double[n];
        zero.Clear();
        var at = 0;
        for (var i = 0; i < n; i++)
        {
            for (var j = 0; j <= i; j++)
            {
                gram[at++] = memory[(chosen[i] * (chosen[i] + 1) / 2) + chosen[j]];
            }

            cross[i] = memory[(Lags * (Lags + 1) / 2) + chosen[i]];
        }

        if (!Ridge.Solve(gram, cross, Penalty(memory), zero, solution))
        {
            return false;
        }

        for (var k = 0; k < n; k++)
        {
            found[chosen[k]] = solution[k];
        }

        return Stable(found.AsSpan(0, P), 1) && Stable(found.AsSpan(P, Q), -1);
    }

    // Whether a polynomial 1 - s·f1 B - s·f2 B² … has its roots outside the unit circle: all reflections of the step-down recursion are inside.
    private static bool Stable(ReadOnlySpan<double> polynomial, int sign)
    {
        Span<double> now = stackalloc double[polynomial.Length];
        Span<double> next = stackalloc double[polynomial.Length];
        for (var k = 0; k < now.Length; k++)
        {
            now[k] = sign * polynomial[k];
        }

        for (var m = now.Length - 1; m >= 0; m--)
        {
            var reflection = now[m];
            if (Math.Abs(reflection) >= 0.9999)
            {
                return false;
            }

            for (var k = 0; k < m; k++)
            {
                next[k] = (now[k] + (reflection * now[m - 1 - k])) / (1 - (reflection * reflection));
            }

            next[..m].CopyTo(now);
        }

        return true;
    }
}
