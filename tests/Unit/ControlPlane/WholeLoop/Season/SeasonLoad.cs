using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Season;

/// <summary>Berlin's working days: a daily wave, four tenants with an evening peak, a level for each day, and noise.</summary>
internal sealed class SeasonLoad(int seed)
{
    public const string Zone = "Europe/Berlin";

    private const int Segments = 64, Tenants = 4;

    /// <summary>A Monday. The clocks change at the end of the eighth week.</summary>
    public static readonly DateTimeOffset Start = new(2026, 2, 2, 0, 0, 0, TimeSpan.Zero);

    private static readonly TimeZoneInfo Local = TestZone.Of(Zone);

    private readonly double[] weights = new Random(seed).GetItems([0.4, 0.7, 1, 1.3, 1.6], Segments);

    /// <summary>The millicores of each segment.</summary>
    public double[] At(DateTimeOffset at)
    {
        var (noise, expected) = (new Random(Mix((int)(at.ToUnixTimeSeconds() / 60))), Expected(at));
        return Array.ConvertAll(expected, load => load * (0.92 + (0.16 * noise.NextDouble())));
    }

    /// <summary>The same without the noise of single minutes.</summary>
    public double[] Expected(DateTimeOffset at)
    {
        var local = TimeZoneInfo.ConvertTime(at, Local);
        var (hour, isWeekend) = (local.TimeOfDay.TotalHours, local.DayOfWeek is DayOfWeek.Saturday or DayOfWeek.Sunday);
        var level = 0.95 + (0.1 * new Random(Mix(local.DayOfYear)).NextDouble());
        var wave = 1 + ((isWeekend ? 0.5 : 1.2) * Math.Pow(Math.Sin(Math.Clamp((hour - 6) / 17, 0, 1) * Math.PI), 2));
        var peak = hour is >= 20 and < 21 ? 150 : 0;
        return [.. weights.Select((weight, segment) => (26 * weight * wave * level) + (segment < Tenants ? peak : 0))];
    }

    // Neighbouring seeds of Random begin with similar numbers.
    private int Mix(int value) => (int)System.IO.Hashing.XxHash32.HashToUInt32(BitConverter.GetBytes(value), seed);
}
