using ShardConsole.ControlPlane.Core.Forecasting.Cycles;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>A period other than the day and the week that the forecaster found in the load.</summary>
/// <param name="PeriodMinutes">Length of one repetition.</param>
/// <param name="Strength">Share of the variance around the load's level that it explains, 0..1; the mean over its segments.</param>
/// <param name="Segments">Number of segments that have it.</param>
public sealed record DetectedCycle(double PeriodMinutes, double Strength, int Segments)
{
    /// <summary>Most periods that are listed for a group of segments.</summary>
    private const int MaxListed = 10;

    /// <summary>The period as text: "47 min", "5 h", "2 d 12 h".</summary>
    public string Period
    {
        get
        {
            var seconds = (long)(PeriodMinutes < 60 ? Math.Round(PeriodMinutes * 60) : Math.Round(PeriodMinutes) * 60);
            (long Count, string Unit)[] parts =
                [(seconds / 86_400, "d"), (seconds / 3600 % 24, "h"), (seconds / 60 % 60, "min"), (seconds % 60, "s")];
            return string.Join(' ', parts.Where(p => p.Count > 0).Select(p => $"{p.Count} {p.Unit}"));
        }
    }

    /// <summary>The cycles of some series, with equal periods merged. The most widespread comes first, then the strongest.</summary>
    internal static IReadOnlyList<DetectedCycle> Of(IEnumerable<Cycle> cycles, Cadence cadence)
    {
        var groups = new List<List<DetectedCycle>>();
        var all = cycles.Select(c => new DetectedCycle(c.Period * cadence.StepSeconds / 60, c.Strength, 1));
        foreach (var cycle in all.OrderBy(c => c.PeriodMinutes))
        {
            if (groups.Count == 0 || !Cycle.IsSame(groups[^1][0].PeriodMinutes, cycle.PeriodMinutes))
            {
                groups.Add([]);
            }

            groups[^1].Add(cycle);
        }

        return
        [
            .. groups
                .Select(g => new DetectedCycle(
                    Math.Round(g[g.Count / 2].PeriodMinutes, 2), Math.Round(g.Average(c => c.Strength), 3), g.Count))
                .OrderByDescending(c => c.Segments).ThenByDescending(c => c.Strength).Take(MaxListed),
        ];
    }
}
