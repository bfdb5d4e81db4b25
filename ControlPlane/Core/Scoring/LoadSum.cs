using System.Numerics;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Sum of the load of some segments per step. Means, own variances and loadings add; the score is the field's quantile of the sum, the 90th percentile unless told otherwise.</summary>
internal sealed class LoadSum
{
    /// <summary>Standard normal quantile of 0.9, for bands that are shown as 10 to 90 %.</summary>
    public const double Quantile90 = 1.2815515655446004;

    private readonly LoadField field;
    private readonly double[] mean;
    private readonly double[] own;
    private readonly double[] loading;

    /// <param name="field">The field whose segments are summed.</param>
    /// <param name="fixedLoad">Load in every step that belongs to no segment, mcore.</param>
    public LoadSum(LoadField field, double fixedLoad = 0)
    {
        this.field = field;
        mean = new double[field.StepCount];
        own = new double[field.StepCount];
        loading = new double[field.StepCount * field.FactorCount];
        Array.Fill(mean, fixedLoad);
    }

    /// <summary>The mean in each step, in millicores.</summary>
    public ReadOnlySpan<double> Means => mean;

    /// <summary>The sum of some segments in one role.</summary>
    public static LoadSum Of(LoadField field, LoadRole role, ReadOnlySpan<int> segments)
    {
        var sum = new LoadSum(field);
        foreach (var segment in segments)
        {
            sum.Add(role, segment);
        }

        return sum;
    }

    /// <summary>A sum of its own with the same content.</summary>
    public LoadSum Copy()
    {
        var copy = new LoadSum(field);
        copy.CopyFrom(this);
        return copy;
    }

    /// <summary>Adds a segment (<paramref name="sign"/> 1) or takes it away (-1).</summary>
    public void Add(LoadRole role, int segment, int sign = 1)
    {
        Accumulate(mean, field.Means(role, segment), sign);
        Accumulate(own, field.OwnVariances(role, segment), sign);
        Accumulate(loading, field.Loadings(role, segment), sign);
    }

    /// <summary>Adds another sum of the same field.</summary>
    public void Add(LoadSum other)
    {
        for (var k = 0; k < mean.Length; k++)
        {
            mean[k] += other.mean[k];
            own[k] += other.own[k];
        }

        for (var i = 0; i < loading.Length; i++)
        {
            loading[i] += other.loading[i];
        }
    }

    /// <summary>Becomes a copy of another sum of the same field.</summary>
    public void CopyFrom(LoadSum other)
    {
        other.mean.CopyTo(mean, 0);
        other.own.CopyTo(own, 0);
        other.loading.CopyTo(loading, 0);
    }

    /// <summary>Takes one sum of the same field away and adds another.</summary>
    public void Exchange(LoadSum removed, LoadSum added)
    {
        for (var k = 0; k < mean.Length; k++)
        {
            mean[k] += added.mean[k] - removed.mean[k];
            own[k] += added.own[k] - removed.own[k];
        }

        for (var i = 0; i < loading.Length; i++)
        {
            loading[i] += added.loading[i] - removed.loading[i];
        }
    }

    /// <summary>What <see cref="Scores"/> would be after <see cref="Exchange"/>, without changing anything.</summary>
    public void PreviewExchange(Span<double> scores, LoadSum removed, LoadSum added)
    {
        var factors = field.FactorCount;
        for (var k = 0; k < mean.Length; k++)
        {
            var v = Math.Max(0, own[k] - removed.own[k] + added.own[k]);
            for (var i = k * factors; i < (k + 1) * factors; i++)
            {
                var l = loading[i] - removed.loading[i] + added.loading[i];
                v += l * l;
            }

            scores[k] = Math.Max(0, mean[k] - removed.mean[k] + added.mean[k] + (field.Deviations * Math.Sqrt(v)));
        }
    }

    /// <summary>Mean of the sum in a step, mcore.</summary>
    public double Mean(int step) => mean[step];

    /// <summary>Standard deviation of the sum in a step, mcore.</summary>
    public double Sd(int step) => Sd(step, field.FactorCount);

    /// <summary>The same without the field's <see cref="LoadField.HasDoubt">doubt</see>.</summary>
    public double ObservedSd(int step) => Sd(step, field.FactorCount - (field.HasDoubt ? 1 : 0));

    /// <summary>The covariance of the sum with one of its segments in a step.</summary>
    public double Covariance(LoadRole role, int segment, int step)
    {
        double covariance = field.OwnVariances(role, segment)[step];
        var loadings = field.Loadings(role, segment);
        for (var i = step * field.FactorCount; i < (step + 1) * field.FactorCount; i++)
        {
            covariance += loadings[i] * loading[i];
        }

        return covariance;
    }

    /// <summary>The load score in a step: the field's quantile of the sum, mcore, at least 0.</summary>
    public double Score(int step) => Math.Max(0, mean[step] + (field.Deviations * Sd(step)));

    /// <summary>Scores of all steps.</summary>
    public double[] Scores()
    {
        var scores = new double[field.StepCount];
        ScoresInto(scores);
        return scores;
    }

    /// <summary>Scores of all steps into an array of that many places.</summary>
    public void ScoresInto(double[] scores)
    {
        var k = 0;
        for (; field.FactorCount == 1 && k <= scores.Length - Vector<double>.Count; k += Vector<double>.Count)
        {
            var shared = new Vector<double>(loading, k);
            var deviation = Vector.SquareRoot(Vector.MaxNative(Vector<double>.Zero, new Vector<double>(own, k)) + (shared * shared));
            Vector.MaxNative(Vector<double>.Zero, new Vector<double>(mean, k) + (field.Deviations * deviation)).CopyTo(scores, k);
        }

        for (; k < scores.Length; k++)
        {
            scores[k] = Score(k);
        }
    }

    private double Sd(int step, int factors)
    {
        // Taking segments away leaves rounding errors: never below 0.
        var variance = Math.Max(0, own[step]);
        for (var f = 0; f < factors; f++)
        {
            var l = loading[(step * field.FactorCount) + f];
            variance += l * l;
        }

        return Math.Sqrt(variance);
    }

    // As many at once as the processor adds: a planner adds some ten thousand segments before its first look.
    private static void Accumulate(Span<double> sum, ReadOnlySpan<float> values, double sign)
    {
        var i = 0;
        for (; i <= values.Length - Vector<float>.Count; i += Vector<float>.Count)
        {
            Vector.Widen(new Vector<float>(values[i..]), out var low, out var high);
            var first = sum[i..];
            var second = sum[(i + Vector<double>.Count)..];
            (new Vector<double>(first) + (sign * low)).CopyTo(first);
            (new Vector<double>(second) + (sign * high)).CopyTo(second);
        }

        for (; i < values.Length; i++)
        {
            sum[i] += sign * values[i];
        }
    }
}
