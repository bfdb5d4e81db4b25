using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>Forecast of one segment: one value per step of <see cref="ForecastSteps"/>.</summary>
internal sealed class SegmentForecast
{
    /// <summary>Steps whose errors are looked at together when it comes to what is shared: the next hour, then up to 4 h, 13 h and 24 h ahead.</summary>
    public const int Groups = 4;

    /// <summary>Moments at which errors of different segments are compared, per group.</summary>
    private const int Moments = 168;

    /// <summary>Residuals from which on a share of them is told.</summary>
    private const int FewErrors = 24;

    // Grid horizons (steps of 5 minutes) whose errors stand for the groups.
    private static readonly int[] GroupHorizons = [12, 48, 144, 270];

    private static readonly SegmentForecast Zero = new() { Model = "zero" };
    private static readonly SegmentForecast Unknown = CreateUnknown();

    private readonly HourBand[] hours = new HourBand[Groups];

    public double[] Mean { get; } = new double[ForecastSteps.Count];

    /// <summary>Per level of <see cref="ForecastPath.Levels"/>.</summary>
    public double[][] Quantiles { get; } = [.. ForecastPath.Levels.Select(_ => new double[ForecastSteps.Count])];

    public double[] Q10 => Quantiles[1];

    public double[] Q90 => Quantiles[5];

    public double[] Sd { get; } = new double[ForecastSteps.Count];

    /// <summary>The load to plan for in every five minutes of the day: the mean plus <see cref="ForecastPath.Reserve"/>.</summary>
    public float[] Path { get; } = new float[ForecastSteps.BucketsPerDay];

    /// <summary>The mean in every five minutes of the day.</summary>
    public float[] MeanPath { get; } = new float[ForecastSteps.BucketsPerDay];

    /// <summary>The seasonal baseline of the next five minutes; NaN without one.</summary>
    public float Usual { get; private set; }

    /// <summary>Expert that weighs most an hour ahead.</summary>
    public string Model { get; private set; } = "none";

    /// <summary>Past errors per group, newest first, for <see cref="SharedError"/>; null where there are none.</summary>
    public float[]?[] Errors { get; } = new float[Groups][];

    /// <summary>How good what was issued was, an hour ahead, then about 23 h ahead.</summary>
    public JudgedErrors[] Judged { get; } = new JudgedErrors[2];

    /// <summary>Share of the newer half of the errors inside the band of the older half; NaN unknown.</summary>
    public float Coverage { get; private set; } = float.NaN;

    /// <summary>The group of a step.</summary>
    public static int GroupOf(int step) => step < ForecastSteps.Fine ? 0 : step < ForecastSteps.Fine + 3 ? 1 : step < ForecastSteps.Fine + 12 ? 2 : 3;

    /// <summary>The forecast that all segments without load share: zero, or NaN without a measured value.</summary>
    public static SegmentForecast WithoutLoad(bool isMeasured) => isMeasured ? Zero : Unknown;

    /// <summary>The forecast of a segment that has load.</summary>
    /// <param name="path">Of at least the farthest of <paramref name="ahead"/>.</param>
    /// <param name="ahead">The step of the path, from 1 on, that each of the next buckets is.</param>
    public static SegmentForecast Of(SeriesState state, StreamCore core, ForecastPath path, int[] ahead, double returnRate = 1)
    {
        var forecast = new SegmentForecast();
        core.ForecastSegment(state, path, returnRate);
        for (var bucket = 0; bucket < forecast.Path.Length; bucket++)
        {
            forecast.MeanPath[bucket] = (float)path.Mean[ahead[bucket] - 1];
            forecast.Path[bucket] = (float)(path.Mean[ahead[bucket] - 1] + path.Reserve[ahead[bucket] - 1]);
        }

        forecast.Usual = (float)core.UsualAt(state, ahead[0]);
        forecast.Model = Experts.Names[path.Best[Array.IndexOf(state.Cadence.Grid, 12)]];
        if (!state.Waits)
        {
            forecast.Judge(state, core, path);
        }

        for (var k = 0; k < ForecastSteps.Count; k++)
        {
            var (from, count) = k < ForecastSteps.Fine ? (k, 1) : (12 * (k - ForecastSteps.Fine + 1), 12);
            forecast.Set(k, path, ahead.AsSpan(from, count));
            if (count > 1 && !state.Waits)
            {
                forecast.Calm(k, state.Offset);
            }
        }

        return forecast;
    }

    /// <summary>Multiplies a step, for an announced event.</summary>
    public void Multiply(int step, double factor)
    {
        if (this == Zero || this == Unknown)
        {
            return;
        }

        foreach (var values in Quantiles.Append(Mean).Append(Sd))
        {
            values[step] *= factor;
        }
    }

    /// <summary>Multiplies each bucket of both paths, for an announced event.</summary>
    public void MultiplyPath(float[] factors)
    {
        for (var bucket = 0; bucket < Path.Length && this != Zero && this != Unknown; bucket++)
        {
            Path[bucket] *= factors[bucket];
            MeanPath[bucket] *= factors[bucket];
        }
    }

    private static SegmentForecast CreateUnknown()
    {
        var forecast = new SegmentForecast();
        Array.Fill(forecast.Path, float.NaN);
        Array.Fill(forecast.MeanPath, float.NaN);
        foreach (var values in forecast.Quantiles.Append(forecast.Mean).Append(forecast.Sd))
        {
            Array.Fill(values, double.NaN);
        }

        return forecast;
    }

    // The mean over a step's buckets, of the quantiles too, as if the errors within an hour were one.
    private void Set(int step, ForecastPath path, ReadOnlySpan<int> ahead)
    {
        var share = 1.0 / ahead.Length;
        foreach (var h in ahead)
        {
            Mean[step] += share * path.Mean[h - 1];
            Sd[step] += share * path.Sd[h - 1];
            for (var q = 0; q < Quantiles.Length; q++)
            {
                Quantiles[q][step] += share * path.Quantile(h, q);
            }
        }
    }

    // But they are not: what the hours of the last week erred by is less.
    private void Calm(int step, double offset)
    {
        var band = hours[GroupOf(step)];
        var root = Math.Sqrt(Mean[step] + offset);
        Sd[step] *= band.Calm;
        double previous = 0;
        for (var q = 0; q < band.Shifts.Length; q++)
        {
            previous = Quantiles[q][step] = Math.Max(previous, Quantiles[q][step] + (root * band.Shifts[q]));
        }
    }

    private void Judge(SeriesState state, StreamCore core, ForecastPath path)
    {
        var cadence = state.Cadence;
        var level = path.Mean.Average();
        var scale = Math.Sqrt(level + state.Offset);
        Span<float> whole = stackalloc float[Moments];
        for (var group = 0; group < Groups; group++)
        {
            var g = Array.IndexOf(cadence.Grid, GroupHorizons[group]);
            var ring = new ResidualRing(state, g, core.OrdinaryErrors(state, g));
            var apart = Math.Max(1, 12 / cadence.ResidualEvery[g]);
            Errors[group] = new float[Moments];
            for (var k = 0; k < Moments; k++)
            {
                Errors[group]![k] = ring[k * apart];
            }

            if (group > 0)
            {
                core.HourErrors(state, g, whole);
                hours[group] = HourBand.Of(Errors[group], whole);
                whole.CopyTo(Errors[group]);
            }

            foreach (ref var error in Errors[group].AsSpan())
            {
                // Otherwise one segment that wakes up would dominate the errors of all sums.
                error = Math.Clamp((float)(scale * error), -state.Largest, state.Largest);
            }

            if (group is 0 or Groups - 1)
            {
                Judged[group == 0 ? 0 : 1] = JudgedErrors.Of(state, g);
            }
        }

        Coverage = CoverageOf(ResidualRing.Of(state, Array.IndexOf(cadence.Grid, 12)));
    }

    private static float CoverageOf(ResidualRing ring)
    {
        Span<float> errors = stackalloc float[2 * Moments];
        var count = 0;
        for (var age = 0; age < errors.Length; age++)
        {
            errors[count] = ring[age];
            count += float.IsNaN(errors[count]) ? 0 : 1;
        }

        var newestFirst = errors[..count];
        if (newestFirst.Length < FewErrors)
        {
            return float.NaN;
        }

        var half = newestFirst.Length / 2;
        var older = newestFirst[half..];
        var (low, high) = (Ranks.Select(older, older.Length / 10), Ranks.Select(older, older.Length - 1 - (older.Length / 10)));
        return VectorOps.CountBetween(newestFirst[..half], low, high) / (float)half;
    }
}
