using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>A change of the local clock in the last week or within the horizon.</summary>
/// <param name="Index">The first step on the new time, counted from the start of the history.</param>
/// <param name="Steps">How far the clock went forward; 0 if there is no change.</param>
internal readonly record struct ClockChange(int Index, int Steps)
{
    public static ClockChange Near(SeriesState state, int horizon, TimeZoneInfo zone)
    {
        var step = TimeSpan.FromSeconds(state.Cadence.StepSeconds);
        TimeSpan OffsetAt(int i) =>
            zone.GetUtcOffset(new DateTime((long)Math.Clamp((double)(state.First + i) * step.Ticks, 0, DateTime.MaxValue.Ticks / 1.001)));

        var (before, after) = (state.Length - state.Cadence.Week, state.Length + horizon);
        var (old, steps) = (OffsetAt(before), (int)((OffsetAt(after) - OffsetAt(before)) / step));
        while (steps != 0 && after - before > 1)
        {
            var middle = before + ((after - before) / 2);
            (before, after) = OffsetAt(middle) == old ? (middle, after) : (before, middle);
        }

        return new ClockChange(after, steps);
    }
}
