using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>
/// Recursive ridge regression on newest values, levels and the profiles of day and week, one per horizon of the grid; in between the coefficients are linear in ln h.
/// It is drawn to coefficients that were learnt over many series, forgets by halves in <see cref="StreamOptions.RidgeDays"/>, and gives wild values less weight (Huber).
/// </summary>
internal sealed class ProfileRegression(StreamOptions options) : IExpert
{
    private readonly float[] features = new float[Features.Count];
    private readonly RowBlock block = new();
    private readonly Powers forgotten = new();
    private readonly Halving forgetting = new(options.RidgeDays, Cadence.Batch);
    private readonly Halving sizes = new(0.5, Cadence.Batch);
    private Cadence? prepared;
    private double[] priors = [];

    /// <inheritdoc/>
    public string Name => "profile regression (log)";

    /// <inheritdoc/>
    public string Switch => "regression-log";

    /// <inheritdoc/>
    public bool Recallable => false;

    /// <summary>None: its numbers are kept by the series in arrays of their own, since the coefficients are of double precision.</summary>
    public int MemorySize(Cadence cadence) => 0;

    /// <inheritdoc/>
    public void Learn(Workspace work, SeriesState series, Span<float> memory, int i)
    {
        var number = series.First + i;
        if (number < series.LearnFrom || (number - series.LearnFrom) % Cadence.Batch != Cadence.Batch - 1
            || !Replay.Solves(series, i, Cadence.Batch))
        {
            return;
        }

        var cadence = series.Cadence;
        if (!ReferenceEquals(prepared, cadence))
        {
            Prepare(cadence);
        }

        // All batches since the last solution are learned at once.
        var solved = i - Cadence.Batch;
        while (series.First + solved >= series.LearnFrom && !Replay.Solves(series, solved, Cadence.Batch))
        {
            solved -= Cadence.Batch;
        }

        for (var g = 0; g < cadence.Grid.Length; g++)
        {
            LearnBatches(work.Scales[Scale.Logarithmic], work.Known, series, g, i, (i - solved) / Cadence.Batch);
        }
    }

    /// <inheritdoc/>
    public void Project(Workspace work, SeriesState series, ReadOnlySpan<float> memory, int t, ReadOnlySpan<int> horizons, Span<double> into)
    {
        var scale = work.Scales[Scale.Logarithmic];
        Features.FillOrigin(scale, series.Cadence, t, features);
        for (var k = 0; k < horizons.Length; k++)
        {
            Features.FillTarget(scale, series.Cadence, t, horizons[k], features);
            var (low, share) = series.Cadence.Locate(horizons[k]);
            var beta = series.Beta.AsSpan(low * Features.Count);
            var z = share > 0 ? ((1 - share) * Predict(beta)) + (share * Predict(beta[Features.Count..])) : Predict(beta);
            into[k] = series.ToValue(Scale.Logarithmic, scale.DayMean[t] + z);
        }
    }

    private double Predict(ReadOnlySpan<double> beta)
    {
        var (x, even, odd) = (features, 0.0, 0.0);
        for (var f = 0; f < Features.Count; f += 2)
        {
            (even, odd) = (even + (x[f] * beta[f]), odd + (x[f + 1] * beta[f + 1]));
        }

        return even + odd;
    }

    private void LearnBatches(Scale scale, bool[] known, SeriesState series, int g, int i, int batches)
    {
        var cadence = series.Cadence;
        var h = cadence.Grid[g];
        var gram = series.Gram.AsSpan(g * SeriesState.Packed, SeriesState.Packed);
        var cross = series.Cross.AsSpan(g * Features.Count, Features.Count);
        var beta = series.Beta.AsSpan(g * Features.Count, Features.Count);
        var prior = priors.AsSpan(g * Features.Count, Features.Count);
        var first = (int)Math.Min(i + 1, Math.Max(i - (batches * Cadence.Batch) + 1, Math.Max(0, series.LearnFrom - series.First) + h));
        block.Resize(i + 1 - first);
        Features.Fill(scale, cadence, first - h, h, block);
        var weights = block.Weights;
        block.Residuals(beta, weights);
        block.Residuals(prior, block.Target);
        var (a, total, count, keep) = ((float)series.Huber[g], 0f, 0, forgetting.Of(cadence.Day));
        for (int age = 0, k = weights.Length - 1; k >= 0; age++)
        {
            var weight = (float)forgotten.Of(keep, age);
            for (var end = Math.Max(-1, k - Cadence.Batch); k > end; k--)
            {
                var (r, isKnown) = (Math.Abs(weights[k]), known[first + k]);
                weights[k] = isKnown ? weight * (2 * a / float.MaxNative(r, 2 * a)) : 0;
                total += isKnown ? float.MinNative(r, 6 * a) : 0;
                count += isKnown ? 1 : 0;
            }
        }

        block.AddTo(gram, cross, (float)forgotten.Of(keep, batches));
        if (count == 0)
        {
            return;
        }

        var slow = Math.Pow(sizes.Of(cadence.Day), batches);
        series.Huber[g] = Math.Max(1e-4, (slow * a) + ((1 - slow) * total / count));
        var full = options.RidgeDays * cadence.Day / Math.Log(2);
        var ridge = (options.Ridge * Math.Max(Ridge.Trace(gram, Features.Count) / Features.Count / full, 1e-4)) + 1e-8;
        Ridge.Solve(gram, cross, ridge, prior, beta);
    }

    private void Prepare(Cadence cadence)
    {
        prepared = cadence;
        priors = new double[cadence.Grid.Length * Features.Count];
        for (var g = 0; g < cadence.Grid.Length; g++)
        {
            Prior.At(cadence, cadence.Grid[g], priors.AsSpan(g * Features.Count, Features.Count));
        }
    }
}
