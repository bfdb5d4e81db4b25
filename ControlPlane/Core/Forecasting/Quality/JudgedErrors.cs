using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Quality;

/// <summary>
/// What the forecasts that were really issued for a segment, one horizon ahead, erred by of late, beside repeating yesterday. Of an hour ahead half of the weight lies on the last
/// 18 hours. Every skill that is told of the present is made of these: of a segment, of a shard and of the fleet.
/// </summary>
/// <param name="Own">Mean absolute error, metric's unit.</param>
/// <param name="Yardstick">That of repeating yesterday, at least a twentieth of the last day's mean load: against a repetition that errs by less nothing can win, and nothing has to.</param>
/// <param name="Count">Forecasts that were judged, decayed.</param>
internal readonly record struct JudgedErrors(double Own, double Yardstick, double Count)
{
    private const double LeastYardstick = 0.05;

    /// <summary>Judged forecasts from which on anything is told.</summary>
    private const double Fewest = 12;

    /// <summary>Whether there is enough to compare.</summary>
    public bool IsKnown => Count >= Fewest && Yardstick > 0;

    /// <summary>Own error over the yardstick's; below 1 is better. NaN while it is not known.</summary>
    public double Ratio => IsKnown ? Own / Yardstick : double.NaN;

    /// <summary>Of a segment at a horizon of the grid.</summary>
    public static JudgedErrors Of(SeriesState state, int g)
    {
        var at = g * Experts.Judged;
        var count = Math.Min(state.ErrorCount[at + Experts.Combined], state.ErrorCount[at + Experts.Yesterday]);
        return count <= 0 ? default : new JudgedErrors(Mean(state, at + Experts.Combined), Math.Max(Mean(state, at + Experts.Yesterday), LeastYardstick * Level(state)), count);
    }

    /// <summary>1 − the errors of all over those of repeating yesterday; 0 or below: no better. NaN where nothing is known.</summary>
    public static double Skill(IEnumerable<JudgedErrors> segments)
    {
        double own = 0, yardstick = 0;
        foreach (var segment in segments.Where(s => s.IsKnown))
        {
            (own, yardstick) = (own + segment.Own, yardstick + segment.Yardstick);
        }

        return yardstick > 0 ? 1 - (own / yardstick) : double.NaN;
    }

    /// <summary>Mean absolute error of one that is judged.</summary>
    internal static double Mean(SeriesState state, int at) => state.ErrorSum[at] / state.ErrorCount[at];

    // Of the last day. The sign only tells what was filled in.
    private static double Level(SeriesState state)
    {
        double sum = 0;
        var from = Math.Max(0, state.Length - state.Cadence.Day);
        for (var i = from; i < state.Length; i++)
        {
            sum += Math.Abs(state.Values[i]);
        }

        return sum / Math.Max(1, state.Length - from);
    }
}
