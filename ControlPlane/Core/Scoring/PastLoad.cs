using System.Numerics;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// The leaders' CPU demand of the last seven days, in a bounded number of periods. The most similar neighbours are merged first (Ward's
/// criterion), so a burst keeps a period of its own while a quiet night becomes one. Not safe for concurrent use.
/// </summary>
internal sealed class PastLoad(int segments)
{
    public const int Days = 7;

    private const int MaxCells = 1 << 20, FewestPeriods = 64, MostPeriods = 336;

    private readonly int maxPeriods = Math.Clamp(MaxCells / Math.Max(1, segments), FewestPeriods, MostPeriods);
    private readonly List<Period> periods = [];

    // Per segment, over the frames that measured both. A follower's history may be shorter, as after an import from Prometheus.
    private readonly double[] led = new double[segments], followed = new double[segments];

    public int SegmentCount => segments;

    /// <summary>Adds the next frame. A segment that was not measured keeps its previous load, and a frame without any is a gap.</summary>
    /// <remarks><paramref name="followers"/> is one follower's load, and is empty or NaN where that is unknown.</remarks>
    public void Add(DateTimeOffset start, TimeSpan span, float[] loads, float[] followers)
    {
        if (loads.Length != segments || !Array.Exists(loads, float.IsFinite))
        {
            return;
        }

        AddFollowers(span, loads, followers);
        var before = periods.LastOrDefault()?.Loads;
        periods.Add(new Period(start, span, [.. loads.Select((load, s) => float.IsFinite(load) ? Math.Max(0, load) : before?[s] ?? 0)]));
        periods.RemoveAll(period => period.Start < start.AddDays(-Days));
        Reprice(periods.Count - 2);
        if (periods.Count > maxPeriods)
        {
            MergeWithNext(periods.IndexOf(periods.MinBy(period => period.MergeCost)!));
        }
    }

    /// <summary>One step for each period; null if there is none.</summary>
    public LoadField? ToField()
    {
        var usual = followed.Sum() / Math.Max(1e-9, led.Sum());
        double[] shares = [.. led.Zip(followed, (lead, follow) => lead > 0 ? follow / lead : usual)];
        return periods.Count == 0 ? null : LoadField.Certain(
            [.. periods.Select(period => period.Start)], [.. periods.Select(period => period.Span)], segments,
            (role, segment, step) => periods[step].Loads[segment] * (role == LoadRole.Lead ? 1 : shares[segment]));
    }

    private static double SquaredDistance(ReadOnlySpan<float> one, ReadOnlySpan<float> other)
    {
        var (squares, s) = (Vector<float>.Zero, 0);
        for (; s <= one.Length - Vector<float>.Count; s += Vector<float>.Count)
        {
            var difference = new Vector<float>(one[s..]) - new Vector<float>(other[s..]);
            squares += difference * difference;
        }

        double sum = Vector.Sum(squares);
        for (; s < one.Length; s++)
        {
            sum += (one[s] - other[s]) * (one[s] - other[s]);
        }

        return sum;
    }

    private void AddFollowers(TimeSpan span, float[] loads, float[] followers)
    {
        var kept = Math.Exp(-span.TotalDays / Days);
        for (var s = 0; s < Math.Min(segments, followers.Length); s++)
        {
            if (float.IsFinite(loads[s] + followers[s]))
            {
                (led[s], followed[s]) = ((kept * led[s]) + loads[s], (kept * followed[s]) + followers[s]);
            }
        }
    }

    private void MergeWithNext(int index)
    {
        var (first, second) = (periods[index], periods[index + 1]);
        var share = (float)(second.Span / (first.Span + second.Span));
        periods[index] = new(first.Start, first.Span + second.Span, [.. first.Loads.Zip(second.Loads, (a, b) => float.Lerp(a, b, share))]);
        periods.RemoveAt(index + 1);
        Reprice(index - 1);
        Reprice(index);
    }

    private void Reprice(int index)
    {
        if (index < 0 || index + 1 >= periods.Count)
        {
            return;
        }

        var (first, second) = (periods[index], periods[index + 1]);
        var minutes = first.Span.TotalMinutes * (second.Span / (first.Span + second.Span));
        first.MergeCost = minutes * SquaredDistance(first.Loads, second.Loads);
    }

    private sealed class Period(DateTimeOffset start, TimeSpan span, float[] loads)
    {
        public DateTimeOffset Start => start;

        public TimeSpan Span => span;

        public float[] Loads => loads;

        /// <summary>The squared error of merging it with the next period.</summary>
        public double MergeCost { get; set; } = double.PositiveInfinity;
    }
}
