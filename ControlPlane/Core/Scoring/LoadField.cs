namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The role in which a node carries a segment's load.</summary>
internal enum LoadRole : byte
{
    /// <summary>The leader's load, which also makes up a shard's score.</summary>
    Lead = 0,

    /// <summary>The load of each follower.</summary>
    Follow = 1,
}

/// <summary>
/// The demand of every segment per role and step, in a form that adds up: a mean, the variance of the segment's own error, and loadings
/// on errors that segments share. Only <see cref="DemandEstimator"/> writes it; it is immutable afterwards.
/// </summary>
internal sealed class LoadField
{
    // Per role. A segment's steps are adjacent, because the planner reads them together.
    private readonly float[][] means;
    private readonly float[][] ownVariances;
    private readonly float[][] loadings;

    /// <summary>A field without load.</summary>
    public LoadField(DateTimeOffset[] starts, TimeSpan[] spans, int segments, int factors = 0, double deviations = 0)
    {
        (Starts, Spans, SegmentCount, FactorCount, Deviations) = (starts, spans, segments, factors, deviations);
        SpanMinutes = Array.ConvertAll(spans, span => span.TotalMinutes);
        var cells = segments * starts.Length;
        means = [new float[cells], new float[cells]];
        ownVariances = [new float[cells], new float[cells]];
        loadings = [new float[cells * factors], new float[cells * factors]];
    }

    /// <summary>The distance from a sum's mean to its score, in standard deviations.</summary>
    public double Deviations { get; }

    public DateTimeOffset[] Starts { get; }

    public TimeSpan[] Spans { get; }

    public double[] SpanMinutes { get; }

    public int SegmentCount { get; }

    /// <summary>The number of shared errors.</summary>
    public int FactorCount { get; }

    /// <summary>Whether the last factor is the doubt about a recent rise of the forecast, rather than an error that was observed.</summary>
    public bool HasDoubt { get; init; }

    /// <summary>At least 1.</summary>
    public int StepCount => Starts.Length;

    /// <summary>The other resources that some node is running short of, in the same steps.</summary>
    public IReadOnlyList<ResourceLoad> Beside { get; internal set; } = [];

    /// <summary>A field without spread.</summary>
    /// <param name="load">By role, segment and step. A negative value counts as 0.</param>
    public static LoadField Certain(DateTimeOffset[] starts, TimeSpan[] spans, int segments, Func<LoadRole, int, int, double> load)
    {
        var field = new LoadField(starts, spans, segments);
        for (var role = 0; role < 2; role++)
        {
            for (var segment = 0; segment < segments; segment++)
            {
                for (var step = 0; step < starts.Length; step++)
                {
                    field.SetMean((LoadRole)role, segment, step, load((LoadRole)role, segment, step));
                }
            }
        }

        return field;
    }

    /// <summary>The number of steps that start before a time; at least 1.</summary>
    public int StepsBefore(DateTimeOffset end) => Math.Max(1, Starts.Count(start => start < end));

    public ReadOnlySpan<float> Means(LoadRole role, int segment) => means[(int)role].AsSpan(segment * StepCount, StepCount);

    public ReadOnlySpan<float> OwnVariances(LoadRole role, int segment) => ownVariances[(int)role].AsSpan(segment * StepCount, StepCount);

    /// <summary>Indexed by step × <see cref="FactorCount"/> + factor.</summary>
    public ReadOnlySpan<float> Loadings(LoadRole role, int segment) =>
        loadings[(int)role].AsSpan(segment * StepCount * FactorCount, StepCount * FactorCount);

    internal void SetMean(LoadRole role, int segment, int step, double mean) =>
        means[(int)role][(segment * StepCount) + step] = (float)Math.Max(0, mean);

    /// <param name="deviation">The standard deviation of the whole error, including its shared part.</param>
    internal void SetSpread(LoadRole role, int segment, int step, float deviation, ReadOnlySpan<float> shared)
    {
        var (cell, own) = ((segment * StepCount) + step, deviation * deviation);
        for (var factor = 0; factor < shared.Length; factor++)
        {
            loadings[(int)role][(cell * FactorCount) + factor] = shared[factor];
            own -= shared[factor] * shared[factor];
        }

        ownVariances[(int)role][cell] = Math.Max(0, own);
    }

    /// <summary>Scales a segment's errors in both roles.</summary>
    internal void ScaleSpread(int segment, int step, float factor)
    {
        var cell = (segment * StepCount) + step;
        for (var role = 0; role < 2; role++)
        {
            ownVariances[role][cell] *= factor * factor;
            foreach (ref var loading in loadings[role].AsSpan(cell * FactorCount, FactorCount))
            {
                loading *= factor;
            }
        }
    }
}
