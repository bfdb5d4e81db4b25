using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>The mean load of each segment in one occurrence of a rise, and in the time just before and after it.</summary>
internal sealed record RiseSample(double[] During, double[] Around);

/// <summary>The segments to which a recurring rise of the cluster's load is due, and the factor of their sum.</summary>
internal sealed record RisenSegments(IReadOnlyList<SegmentId> Segments, double Factor)
{
    /// <summary>Null if the other segments rose too, or if no segment rose each time.</summary>
    /// <param name="factor">That of the whole cluster.</param>
    public static RisenSegments? Of(IReadOnlyList<RiseSample> samples, double factor)
    {
        double Ratio(List<int> segments) =>
            samples.Sum(sample => segments.Sum(s => sample.During[s])) / samples.Sum(sample => segments.Sum(s => sample.Around[s]));

        // Noise lifts a segment once, but not in every occurrence.
        bool Rose(int segment) => samples.All(sample => sample.During[segment] > Math.Sqrt(factor) * sample.Around[segment]);

        var all = Enumerable.Range(0, samples.Count == 0 ? 0 : samples[0].During.Length).ToList();
        var (risen, others) = (all.FindAll(Rose), all.FindAll(segment => !Rose(segment)));
        if (risen.Count == 0 || others.Count == 0 || Ratio(others) > Math.Pow(factor, 0.25))
        {
            return null;
        }

        // A rise of all the load that there is will concern new keys too.
        var isAllLoad = others.TrueForAll(segment => samples.All(sample => sample.Around[segment] == 0));
        return isAllLoad ? null : new([.. risen.Select(s => new SegmentId((ushort)s))], Math.Min(CalendarEvent.MaxFactor, Ratio(risen)));
    }
}
