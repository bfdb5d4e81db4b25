using System.Numerics;

namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>
/// The cost of a placement, in minutes × relative excess. It is convex in utilisation, like queueing delay: nothing up to the aim,
/// quadratic above it, and steeper still above the limit. Relieving 100 % is therefore worth far more than relieving 72 %.
/// </summary>
/// <param name="Steps">The steps that are planned for. Later ones only decide between changes that help in these.</param>
/// <param name="Aim">The load from which a subject has a cost, as a ratio of its limit.</param>
/// <param name="Ceiling">The load that no change may take a subject above, as a ratio of its limit.</param>
internal sealed record Objective(int Steps, Func<Subject, double> Aim, Func<Subject, double> Ceiling)
{
    private const double Curvature = 2;

    /// <summary>The weight of the steps after <see cref="Steps"/>, which newer forecasts will show differently.</summary>
    private const double LaterWeight = 0.05;

    /// <summary>The weight of the squared load below the aim too. It makes the emptier of two targets the better one.</summary>
    private const double Evenness = 0.002;

    /// <summary>Replaces <see cref="Ceiling"/> after the first step, where load is only predicted.</summary>
    public Func<Subject, double>? ForecastCeiling { get; init; }

    /// <summary>A move's gain is that at the mean load, where <see cref="ClusterModel.CopiesCanWait"/>.</summary>
    public bool GainsAtMean { get; init; }

    /// <summary>The objective of a plan for overload.</summary>
    public static Objective ForOverload(int steps, PlanningOptions options) => new(steps, _ => PlanLimits.Aim(options), _ => 1);

    /// <summary>The ceiling in a step.</summary>
    public double CeilingOf(Subject subject, int step) => (step > 0 ? ForecastCeiling ?? Ceiling : Ceiling)(subject);

    /// <summary>The cost of a whole placement in the planned steps.</summary>
    public double CostOf(Evaluation placement) =>
        placement.Model.Subjects.Sum(subject => CostOf(subject, placement.Scores(subject)).Planned);

    /// <returns>The cost in the planned steps, and the cost that ranks candidates, which includes the later steps and evenness.</returns>
    public (double Planned, double Rank) CostOf(Subject subject, double[] scores)
    {
        if (!subject.IsLimited)
        {
            return (0, 0);
        }

        var (minutes, aim) = (subject.Field.SpanMinutes, Aim(subject));
        var (planned, squares) = Sum(scores.AsSpan(0, Steps), minutes.AsSpan(0, Steps), 1 / subject.Limit, aim);
        var (later, laterSquares) = Sum(scores.AsSpan(Steps), minutes.AsSpan(Steps), 1 / subject.Limit, aim);
        return (planned, planned + (Evenness * squares) + (LaterWeight * (later + (Evenness * laterSquares))));
    }

    /// <summary>The cost of these loads in the planned steps.</summary>
    public double PlannedCostOf(Subject subject, ReadOnlySpan<double> loads) =>
        subject.IsLimited ? Sum(loads[..Steps], subject.Field.SpanMinutes.AsSpan(0, Steps), 1 / subject.Limit, Aim(subject)).Cost : 0;

    // The search spends most of its time here.
    private static (double Cost, double Squares) Sum(ReadOnlySpan<double> scores, ReadOnlySpan<double> minutes, double scale, double aim)
    {
        var (costs, squared, k) = (Vector<double>.Zero, Vector<double>.Zero, 0);
        for (; k <= scores.Length - Vector<double>.Count; k += Vector<double>.Count)
        {
            var (load, weight) = (scale * new Vector<double>(scores[k..]), new Vector<double>(minutes[k..]));
            var above = Vector.MaxNative(Vector<double>.Zero, load - new Vector<double>(aim));
            costs += weight * ((Curvature * above * above) + Vector.MaxNative(Vector<double>.Zero, load - Vector<double>.One));
            squared += weight * load * load;
        }

        var (cost, squares) = (Vector.Sum(costs), Vector.Sum(squared));
        for (; k < scores.Length; k++)
        {
            var load = scale * scores[k];
            var above = Math.Max(0, load - aim);
            cost += minutes[k] * ((Curvature * above * above) + Math.Max(0, load - 1));
            squares += minutes[k] * load * load;
        }

        return (cost, squares);
    }
}
