using System.Numerics;

namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>
/// What fills and drains minimise, in minutes × relative excess, and the ceilings that they keep. It is convex in utilisation, like
/// queueing delay: nothing up to the aim, quadratic above it, and steeper still above the limit.
/// </summary>
/// <param name="Steps">The steps that are planned for.</param>
/// <param name="Aim">The load from which a subject has a cost, as a ratio of its limit.</param>
/// <param name="Ceiling">The load that no change may take a subject above, as a ratio of its limit.</param>
internal sealed record Objective(int Steps, Func<Subject, double> Aim, Func<Subject, double> Ceiling)
{
    private const double Curvature = 2;

    /// <summary>No change may take a subject above its limit.</summary>
    public static Objective ForOverload(int steps, PlanningOptions options) => new(steps, _ => PlanLimits.Aim(options), _ => 1);

    /// <summary>The cost of these loads in the planned steps.</summary>
    public double CostOf(Subject subject, ReadOnlySpan<double> scores) =>
        subject.IsLimited ? Sum(scores[..Steps], subject.Field.SpanMinutes.AsSpan(0, Steps), 1 / subject.Limit, Aim(subject)) : 0;

    // The search spends most of its time here.
    private static double Sum(ReadOnlySpan<double> scores, ReadOnlySpan<double> minutes, double scale, double aim)
    {
        var (costs, k) = (Vector<double>.Zero, 0);
        for (; k <= scores.Length - Vector<double>.Count; k += Vector<double>.Count)
        {
            var (load, weight) = (scale * new Vector<double>(scores[k..]), new Vector<double>(minutes[k..]));
            var above = Vector.MaxNative(Vector<double>.Zero, load - new Vector<double>(aim));
            costs += weight * ((Curvature * above * above) + Vector.MaxNative(Vector<double>.Zero, load - Vector<double>.One));
        }

        var cost = Vector.Sum(costs);
        for (; k < scores.Length; k++)
        {
            var load = scale * scores[k];
            var above = Math.Max(0, load - aim);
            cost += minutes[k] * ((Curvature * above * above) + Math.Max(0, load - 1));
        }

        return cost;
    }
}
