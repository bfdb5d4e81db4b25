using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Days;

/// <summary>A series' two days off.</summary>
/// <param name="First">The first of them; 0 is Monday.</param>
internal readonly record struct Weekend(int First)
{
    public static readonly Weekend SaturdayAndSunday = new(5), None = new(-1);

    /// <summary>Saturday and Sunday, unless two other days have clearly lower peaks than the rest of every week.</summary>
    /// <param name="idle">A day whose peak is no higher is an outage or a gap, and no day off.</param>
    public static Weekend Of(int day, long first, ReadOnlySpan<float> values, float idle)
    {
        var slot = (int)(first % day);
        Span<float> peaks = stackalloc float[(slot + values.Length + day - 1) / day];
        for (var k = 0; k < peaks.Length; k++)
        {
            peaks[k] = VectorOps.Max(values[Math.Max(0, (k * day) - slot)..Math.Min(values.Length, ((k + 1) * day) - slot)]);
        }

        for (var start = 1; start <= 7 && peaks.Length > 7; start++)
        {
            if (IsQuietPair(peaks, start, idle))
            {
                return new Weekend((int)(((first / day) + start) % 7));
            }
        }

        return SaturdayAndSunday;
    }

    /// <param name="dayNumber">Day 0 is a Monday.</param>
    public bool Contains(long dayNumber) => First >= 0 && (dayNumber + 7 - First) % 7 < 2;

    // The first and the last day are incomplete. A busy day on both sides tells a weekend from a change of level.
    private static bool IsQuietPair(ReadOnlySpan<float> peaks, int start, float idle)
    {
        var (quiet, busy) = (0f, float.MaxValue);
        for (var k = 1; k < peaks.Length - 1; k++)
        {
            if ((k + 7 - start) % 7 < 2)
            {
                quiet = Math.Max(quiet, peaks[k] > idle ? peaks[k] : float.PositiveInfinity);
            }
            else if (peaks[k] > idle)
            {
                busy = Math.Min(busy, peaks[k]);
            }
        }

        return start + 2 < peaks.Length
            && UnusualStretches.MinFactor * quiet < Math.Min(busy, Math.Min(peaks[start - 1], peaks[start + 2]));
    }
}
