using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// The last hour of all segments in buckets, with what it tells of each. That is found when it is first asked for, and once: scores are made every few seconds, a bucket lasts minutes.
/// Who asks at the same moment finds the same.
/// </summary>
/// <param name="columns">[time][segment], oldest first; NaN is a gap.</param>
internal sealed class RecentLoad(IReadOnlyList<float[]> columns)
{
    /// <summary>Buckets that are looked at, the newest.</summary>
    private const int MostBuckets = 12;

    private readonly Past?[] known = new Past?[columns.Count == 0 ? 0 : columns.Max(c => c.Length)];

    /// <summary>The buckets.</summary>
    public IReadOnlyList<float[]> Columns => columns;

    /// <summary>What is expected of a segment by this hour and by what is measured now.</summary>
    /// <param name="now">mcore; NaN unknown.</param>
    public ReactiveEstimate Estimate(int segment, float now) =>
        segment < known.Length && (known[segment] ??= Look(segment)).Estimate is { Peak: >= 0 } past ? past with { Now = now } : new(now, now, 0);

    /// <summary>The median and the newest of a segment's buckets; NaN if unknown.</summary>
    public (float Median, float Last) Levels(int segment) =>
        segment < known.Length && (known[segment] ??= Look(segment)) is var past ? (past.Median, past.Last) : (float.NaN, float.NaN);

    private Past Look(int segment)
    {
        Span<float> own = stackalloc float[Math.Min(columns.Count, MostBuckets)];
        for (var i = 0; i < own.Length; i++)
        {
            var column = columns[columns.Count - own.Length + i];
            own[i] = segment < column.Length ? column[segment] : float.NaN;
        }

        var (estimate, last) = (ReactiveEstimate.Of(float.NaN, own, ForecastInput.Bucket.TotalMinutes), own[^1]);

        // Gaps sort first.
        own.Sort();
        var values = own[(own.LastIndexOf(float.NaN) + 1)..];
        return new Past(estimate, values.IsEmpty ? float.NaN : values[(values.Length - 1) / 2], last);
    }

    // A class, so that who reads it finds all of it or none.
    private sealed record Past(ReactiveEstimate Estimate, float Median, float Last);
}
