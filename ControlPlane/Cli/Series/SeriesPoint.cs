using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>One value as a file gives it.</summary>
/// <param name="Line">0 if the format has no lines.</param>
/// <param name="Number">NaN for a gap.</param>
internal readonly record struct SeriesValue(string Name, long Line, Timestamp Time, ParsedNumber Number);

/// <summary>A <see cref="SeriesValue"/> in 18 bytes, since rows may come in any order and must be held.</summary>
/// <param name="Ticks">UTC.</param>
/// <param name="RepeatMinutes">See <see cref="Timestamp.Repeat"/>.</param>
/// <param name="AmbiguousMark">The mark of an ambiguous number, see <see cref="ParsedNumber"/>; otherwise 0.</param>
[StructLayout(LayoutKind.Sequential, Pack = 2)]
internal readonly record struct SeriesPoint(long Ticks, float Value, uint Line, byte RepeatMinutes, byte AmbiguousMark)
{
    public DateTimeOffset At => new(Ticks, TimeSpan.Zero);
}

/// <summary>One series of a file.</summary>
/// <param name="State">Its newest values; nothing is learnt yet.</param>
/// <param name="Last">When its last step begins.</param>
/// <param name="Step">Of a series with one row, the step of the series before it, or zero.</param>
internal readonly record struct ReadSeries(string Name, SeriesState State, DateTimeOffset Last, TimeSpan Step);
