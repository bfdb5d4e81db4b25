using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>What a report says of one segment.</summary>
/// <param name="Rate">Per real second: what the node felt.</param>
/// <param name="Covers">Whether the report speaks for all of the segment's time.</param>
internal readonly record struct SegmentRate(float Rate, bool Covers);

/// <summary>What one report says over one span of model time. It holds only the segments that it speaks of: in a large cluster each node has few of all.</summary>
internal sealed class LoadSlice(DateTimeOffset from, DateTimeOffset to)
{
    private readonly Dictionary<LoadMetric, Dictionary<int, SegmentRate>> metrics = [];

    /// <summary>Start, model time.</summary>
    public DateTimeOffset From { get; } = from;

    /// <summary>End, model time.</summary>
    public DateTimeOffset To { get; } = to;

    /// <summary>The metrics that the slice speaks of, each with its rates by segment. Not to be changed.</summary>
    public IReadOnlyDictionary<LoadMetric, Dictionary<int, SegmentRate>> Metrics => metrics;

    /// <summary>Adds to a segment's rate.</summary>
    public void Add(LoadMetric metric, int segment, double rate, bool covers)
    {
        if (!metrics.TryGetValue(metric, out var rates))
        {
            rates = metrics[metric] = [];
        }

        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(rates, segment, out _);
        known = new SegmentRate(known.Rate + (float)rate, known.Covers || covers);
    }
}
