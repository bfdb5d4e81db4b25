using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>What a segment costs in one role.</summary>
internal enum LoadRole : byte
{
    /// <summary>Cost for the node that leads it; what a shard's score is made of.</summary>
    Lead = 0,

    /// <summary>Cost for each node that follows it.</summary>
    Follow = 1,
}

/// <summary>
/// Load of every segment per step as something that adds up: mean, variance of its own, and loadings on shared factors, mcore.
/// Immutable. Steps that ended before the field was made are left out.
/// </summary>
internal sealed class LoadField
{
    // [role][(segment * steps + step)], loadings [role][(segment * steps + step) * factors + factor]: a segment's steps lie together, because planning walks them.
    private readonly float[][] means = new float[2][];
    private readonly float[][] ownVariances = new float[2][];
    private readonly float[][] loadings = new float[2][];

    private LoadField(DateTimeOffset[] starts, TimeSpan[] spans, int segments, int factors, double deviations)
    {
        Deviations = deviations;
        Starts = starts;
        Spans = spans;
        SpanMinutes = Array.ConvertAll(spans, s => s.TotalMinutes);
        SegmentCount = segments;
        FactorCount = factors;
        for (var role = 0; role < 2; role++)
        {
            means[role] = new float[segments * starts.Length];
            ownVariances[role] = new float[segments * starts.Length];
            loadings[role] = new float[segments * starts.Length * factors];
        }
    }

    /// <summary>How many standard deviations above its mean a sum is judged: the standard normal quantile of <see cref="ScoringOptions.Quantile"/>.</summary>
    /// <remarks>Raised for an uncertain forecast (<see cref="Vagueness.MarginFactor"/>), only while the field is made.</remarks>
    public double Deviations { get; internal set; }

    /// <summary>Start of each step.</summary>
    public DateTimeOffset[] Starts { get; }

    /// <summary>Length of each step.</summary>
    public TimeSpan[] Spans { get; }

    /// <summary>Length of each step in minutes; not to be changed.</summary>
    public double[] SpanMinutes { get; }

    /// <summary>Number of segments.</summary>
    public int SegmentCount { get; }

    /// <summary>Number of shared factors.</summary>
    public int FactorCount { get; }

    /// <summary>Number of steps, at least 1.</summary>
    public int StepCount => Starts.Length;

    /// <summary>Resources beside the CPU that some node is near the end of; empty where none is. Only set while the field is made.</summary>
    public IReadOnlyList<ResourceLoad> Beside { get; internal set; } = [];

    /// <summary>The field of a forecast. Segments without one get their <see cref="ReactiveEstimate"/> (0 where nothing was measured) with a spread of half of it.</summary>
    /// <param name="now">Steps that ended before are left out.</param>
    /// <param name="options">Quantile and horizon.</param>
    /// <param name="weak">Segments whose forecast is worse than the yardstick: their <see cref="ReactiveEstimate"/> is taken, with the spread of the forecast's own errors.</param>
    public static LoadField FromForecast(
        DateTimeOffset now, ForecastResult cpu, ForecastResult? follower, MeasuredLoad measured, IReadOnlySet<int> weak, ScoringOptions options)
    {
        var frame = cpu.Frame;
        var kept = FieldStep.Of(frame.Starts, frame.Spans, now, TimeSpan.FromHours(options.HorizonHours));
        if (kept.Count == 0)
        {
            throw new ArgumentException($"The forecast of {frame.MadeAt:u} ends before {now:u}.");
        }

        var field = new LoadField(
            [.. kept.Select(k => k.Start)], [.. kept.Select(k => k.Span)], frame.Mean[0].Length, cpu.Risk.Loadings.Count, Normal.InvCDF(0, 1, options.Quantile));
        // Above the 90 % quantile the rare peaks begin to count, and in the end they are all that does.
        var peaks = Math.Clamp((options.Quantile - 0.9) / 0.09, 0, 1);
        field.Fill(LoadRole.Lead, cpu, kept, measured, weak, now, peaks);
        if (follower is not null)
        {
            field.Fill(LoadRole.Follow, follower, kept, measured, weak, now, peaks);
        }

        return field;
    }

    /// <summary>One step: the measured load goes on as it is. Unknown is 0.</summary>
    public static LoadField FromMeasured(DateTimeOffset now, TimeSpan horizon, int segments, MeasuredLoad measured)
    {
        var field = new LoadField([now], [horizon], segments, 0, 0);
        for (var s = 0; s < segments; s++)
        {
            field.means[0][s] = Known(measured.Cpu, s);
            field.means[1][s] = Known(measured.FollowerCpu, s);
        }

        return field;
    }

    /// <summary>One step: the largest load that the <see cref="ReactiveEstimate"/> of each segment expects within it.</summary>
    public static LoadField FromRecent(DateTimeOffset now, TimeSpan horizon, int segments, MeasuredLoad measured)
    {
        var field = new LoadField([now], [horizon], segments, 0, 0);
        for (var s = 0; s < segments; s++)
        {
            field.means[0][s] = measured.Estimate(LoadRole.Lead, s).Within(horizon);
            field.means[1][s] = measured.Estimate(LoadRole.Follow, s).Within(horizon);
        }

        return field;
    }

    /// <summary>Load that is certain, in the steps of another field; what is negative counts as 0.</summary>
    public static LoadField Certain(LoadField steps, Func<LoadRole, int, int, double> load)
    {
        var field = new LoadField(steps.Starts, steps.Spans, steps.SegmentCount, 0, 0);
        for (var role = 0; role < 2; role++)
        {
            for (var s = 0; s < steps.SegmentCount; s++)
            {
                for (var k = 0; k < steps.StepCount; k++)
                {
                    field.means[role][(s * steps.StepCount) + k] = (float)Math.Max(0, load((LoadRole)role, s, k));
                }
            }
        }

        return field;
    }

    /// <summary>The same without the steps that begin at a moment or later; the first step stays.</summary>
    public LoadField Until(DateTimeOffset end) => First(Math.Max(1, Starts.Count(s => s < end)));

    /// <summary>The same with the load of all segments of a group in its first, and none in the others.</summary>
    public LoadField Joined(IEnumerable<IReadOnlyList<int>> groups)
    {
        var all = groups.ToList();
        var joined = new LoadField(Starts, Spans, SegmentCount, FactorCount, Deviations) { Beside = [.. Beside.Select(r => r with { Field = r.Field.Joined(all) })] };
        for (var role = 0; role < 2; role++)
        {
            Join(means[role], joined.means[role], StepCount);
            Join(ownVariances[role], joined.ownVariances[role], StepCount);
            Join(loadings[role], joined.loadings[role], StepCount * FactorCount);
        }

        return joined;

        void Join(float[] from, float[] to, int width)
        {
            from.CopyTo(to, 0);
            foreach (var (group, other) in all.SelectMany(g => g.Skip(1).Select(o => (g, o))))
            {
                for (var i = 0; i < width; i++)
                {
                    to[(group[0] * width) + i] += from[(other * width) + i];
                    to[(other * width) + i] = 0;
                }
            }
        }
    }

    /// <summary>
    /// Takes what somebody carries to stay as it was measured, which is certain, until a moment: in the steps in which all of it together is forecast to be less. A segment that was
    /// not measured stays as forecast. Only while the field is made.
    /// </summary>
    internal void Hold(IReadOnlyList<(int Segment, LoadRole Role)> carried, MeasuredLoad measured, DateTimeOffset until)
    {
        for (var k = 0; k < StepCount && Starts[k] < until; k++)
        {
            var step = k;
            if (carried.Sum(c => measured.Of(c.Role, c.Segment) ?? Means(c.Role, c.Segment)[step]) <= carried.Sum(c => Means(c.Role, c.Segment)[step]))
            {
                continue;
            }

            foreach (var (segment, role) in carried)
            {
                if (measured.Of(role, segment) is { } known)
                {
                    var at = (segment * StepCount) + k;
                    means[(int)role][at] = known;
                    ownVariances[(int)role][at] = 0;
                    Array.Clear(loadings[(int)role], at * FactorCount, FactorCount);
                }
            }
        }
    }

    /// <summary>Means of a segment, one per step.</summary>
    public ReadOnlySpan<float> Means(LoadRole role, int segment) => means[(int)role].AsSpan(segment * StepCount, StepCount);

    /// <summary>Variances of a segment's own error, one per step.</summary>
    public ReadOnlySpan<float> OwnVariances(LoadRole role, int segment) => ownVariances[(int)role].AsSpan(segment * StepCount, StepCount);

    /// <summary>Loadings of a segment: [step * FactorCount + factor].</summary>
    public ReadOnlySpan<float> Loadings(LoadRole role, int segment) =>
        loadings[(int)role].AsSpan(segment * StepCount * FactorCount, StepCount * FactorCount);

    /// <summary>Moves the means of a segment, in the first step by <paramref name="by"/> mcore, later by what is left of that when it halves every hour; never below 0. Only while the field is made.</summary>
    internal void Shift(LoadRole role, int segment, float by, DateTimeOffset now)
    {
        var means = this.means[(int)role].AsSpan(segment * StepCount, StepCount);
        for (var k = 0; k < means.Length; k++)
        {
            var hours = Math.Max(0, (Starts[k] - now).TotalHours);
            means[k] = Math.Max(0, means[k] + (float)(by * Math.Pow(0.5, hours)));
        }
    }

    private LoadField First(int count)
    {
        var part = new LoadField(Starts[..count], Spans[..count], SegmentCount, FactorCount, Deviations)
        {
            Beside = [.. Beside.Select(r => r with { Field = r.Field.First(count) })],
        };
        for (var role = 0; role < 2; role++)
        {
            Cut(means[role], part.means[role], 1);
            Cut(ownVariances[role], part.ownVariances[role], 1);
            Cut(loadings[role], part.loadings[role], FactorCount);
        }

        return part;

        void Cut(float[] from, float[] to, int width)
        {
            for (var s = 0; s < SegmentCount; s++)
            {
                Array.Copy(from, s * StepCount * width, to, s * count * width, count * width);
            }
        }
    }

    private static float Known(float[] values, int segment) =>
        segment < values.Length && values[segment] > 0 ? values[segment] : 0;

    private void Fill(LoadRole role, ForecastResult forecast, IReadOnlyList<FieldStep> kept, MeasuredLoad measured, IReadOnlySet<int> weak, DateTimeOffset now, double peaks)
    {
        // This runs for every segment and step each time the scores are refreshed, so the columns are looked up once.
        float[][] Columns(IReadOnlyList<float[]> values) => [.. kept.Select(step => step.Mean(values))];
        var (r, risk) = ((int)role, forecast.Risk);
        var (expected, spreads, factors) = (Columns(forecast.Frame.Mean), Columns(risk.Sd), risk.Loadings.Select(Columns).ToArray());
        double[] widening = [.. kept.Select(step => step.Widening)];
        float[] uppers = [.. kept.Select(step => risk.Upper.Count > 0 ? (float)(peaks + ((1 - peaks) * risk.Upper[step.First])) : 1)];
        for (var s = 0; s < SegmentCount; s++)
        {
            ReactiveEstimate? estimate = null;
            var isWeak = weak.Contains(s);
            for (var i = 0; i < expected.Length; i++)
            {
                var at = (s * expected.Length) + i;
                double mean = expected[i][s];
                var isUnknown = double.IsNaN(mean);
                if (isUnknown || isWeak)
                {
                    estimate ??= measured.Estimate(role, s);
                    mean = estimate.Value.IsKnown || isUnknown ? estimate.Value.At(kept[i].Start + (kept[i].Span / 2) - now) : mean;
                }

                if (isUnknown)
                {
                    means[r][at] = (float)mean;
                    ownVariances[r][at] = means[r][at] * means[r][at] / 4;
                    continue;
                }

                var sd = uppers[i] * (float)(spreads[i][s] * widening[i]);
                var own = sd * sd;
                for (var f = 0; f < FactorCount; f++)
                {
                    var loading = uppers[i] * (float)(factors[f][i][s] * widening[i]);
                    loadings[r][(at * FactorCount) + f] = loading;
                    own -= loading * loading;
                }

                means[r][at] = (float)mean;
                ownVariances[r][at] = Math.Max(0, own);
            }
        }
    }
}
