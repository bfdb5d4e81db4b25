using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>Whether a live mean was measured under saturation. The mean restarts when that changes, so that it does not lag.</summary>
internal struct SaturationMark
{
    // Time since the last change; 0 if there was none.
    private long ageMs;

    public bool IsSet { get; private set; }

    /// <summary>It is set, or was in the last half hour.</summary>
    public readonly bool IsRecent => ageMs is > 0 and < 30 * 60_000 || IsSet;

    /// <summary>Sets the mark from a report, and returns the report's weight in the mean.</summary>
    /// <param name="usualWeight">Its weight in the exponential moving average.</param>
    public double Update(bool isSaturated, int reportMs, double usualWeight)
    {
        if (isSaturated == IsSet && ageMs == 0)
        {
            return usualWeight;
        }

        ageMs = isSaturated == IsSet ? ageMs + reportMs : reportMs;
        IsSet = isSaturated;

        // A plain mean since the change, so that one noisy or partial report is soon outweighed.
        var spanMs = isSaturated ? Math.Min(ageMs, Saturation.WindowMs) : ageMs;
        return Math.Clamp((double)reportMs / spanMs, usualWeight, 1);
    }
}
