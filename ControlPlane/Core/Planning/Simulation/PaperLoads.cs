using System.Numerics;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>What the segments cost over time, mcore: history, or a forecast that is taken to come true. A gap (NaN) costs nothing.</summary>
/// <param name="Start">When the first step begins.</param>
/// <param name="Step">Length of a step.</param>
/// <param name="Lead">[step][segment]: cost for the node that leads the segment.</param>
/// <param name="Follow">[step][segment]: cost for each node that follows it; null: <paramref name="FollowRatio"/> of the leader's.</param>
/// <param name="FollowRatio">Cost of a follower as a ratio of the leader's, where it is not given.</param>
internal sealed record PaperLoads(DateTimeOffset Start, TimeSpan Step, IReadOnlyList<float[]> Lead, IReadOnlyList<float[]>? Follow, double FollowRatio)
{
    /// <summary>End of the last step.</summary>
    public DateTimeOffset End => Start + (Step * Lead.Count);

    /// <summary>Cost of a segment at a moment; 0 in a gap and outside.</summary>
    public double At(LoadRole role, int segment, DateTimeOffset at)
    {
        var step = StepOf(at);
        return step < 0 || step >= Lead.Count ? 0 : Of(role, segment, step);
    }

    /// <summary>Cost of a segment in a step; 0 in a gap.</summary>
    public double Of(LoadRole role, int segment, int step)
    {
        var value = role == LoadRole.Lead ? Lead[step][segment] : Follow is null ? FollowRatio * Lead[step][segment] : Follow[step][segment];
        return value > 0 ? value : 0;
    }

    /// <summary>Largest cost of each segment from one moment until just before another; 0 where nothing is known of that time.</summary>
    /// <param name="segments">Their number, which loads without a step do not tell.</param>
    public float[] Peaks(LoadRole role, DateTimeOffset from, DateTimeOffset to, int segments)
    {
        var given = role == LoadRole.Lead ? Lead : Follow;
        var peaks = new float[segments];
        var last = Math.Min(Lead.Count - 1, StepOf(to - TimeSpan.FromTicks(1)));
        for (var step = Math.Max(0, StepOf(from)); step <= last; step++)
        {
            var (column, s) = ((given ?? Lead)[step], 0);
            for (; s <= segments - Vector<float>.Count; s += Vector<float>.Count)
            {
                Vector.MaxNumber(new Vector<float>(peaks, s), new Vector<float>(column, s)).CopyTo(peaks, s);
            }

            for (; s < segments; s++)
            {
                peaks[s] = float.MaxNumber(peaks[s], column[s]);
            }
        }

        return given is null ? Array.ConvertAll(peaks, peak => (float)(FollowRatio * peak)) : peaks;
    }

    /// <summary>The step that holds a moment; negative before the first.</summary>
    public int StepOf(DateTimeOffset at) => (int)Math.Floor((at - Start) / Step);

    /// <summary>The same, <paramref name="factor"/> times as much.</summary>
    public PaperLoads Times(double factor)
    {
        IReadOnlyList<float[]> Scaled(IReadOnlyList<float[]> all) => [.. all.Select(c => Array.ConvertAll(c, v => (float)(v * factor)))];
        return factor == 1 ? this : this with { Lead = Scaled(Lead), Follow = Follow is null ? null : Scaled(Follow) };
    }
}
