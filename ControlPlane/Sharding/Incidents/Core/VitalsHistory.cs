using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

internal sealed record VitalsSample(ServerVitals Vitals, long MemoryBytes);

/// <summary>The ends of the intervals of a <see cref="Trend"/>, oldest first.</summary>
internal sealed record VitalsWindow(IReadOnlyList<VitalsSample> Samples)
{
    public Trend? TrendOf(Func<VitalsSample, double> value) => Trend.Of([.. Samples.Select(sample => (sample.Vitals.At, value(sample)))]);
}

/// <summary>About the last half hour of one run of a server. Not thread-safe.</summary>
internal sealed class VitalsHistory
{
    /// <summary>Just under three polls.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(14);

    /// <summary>The lengths of the intervals that are tried, in steps.</summary>
    private static readonly int[] Strides = [1, 2, 4, 8, 16, 32];

    private readonly List<VitalsSample> samples = [];

    public void Add(VitalsSample sample)
    {
        if (samples.Count == 0 || (sample.Vitals.At - samples[^1].Vitals.At).Duration() >= Step)
        {
            samples.Add(sample);
            samples.RemoveRange(0, Math.Max(0, samples.Count - 1 - (Trend.Intervals * Strides[^1])));
        }
    }

    /// <summary>The shortest first.</summary>
    public IEnumerable<VitalsWindow> Windows() =>
        from stride in Strides
        let first = samples.Count - 1 - (Trend.Intervals * stride)
        where first >= 0
        select new VitalsWindow([.. Enumerable.Range(0, Trend.Intervals + 1).Select(end => samples[first + (end * stride)])]);
}
