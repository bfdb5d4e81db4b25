namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>What disturbs the history of a recurring peak.</summary>
internal enum Irregularity
{
    None,

    /// <summary>The start varies by up to 15 minutes either way, today too.</summary>
    Jitter,

    /// <summary>The peak did not come two days ago.</summary>
    Skipped,

    /// <summary>Three hours without load across its time, yesterday.</summary>
    Outage,

    /// <summary>The same a week ago, followed by half an hour of retries at three times the peak.</summary>
    OutageWeekAgo,

    /// <summary>Yesterday was not measured.</summary>
    MissingDay,

    /// <summary>Both <see cref="Jitter"/> and <see cref="MissingDay"/>.</summary>
    JitterAndMissingDay,

    /// <summary>A release tripled the load for six hours around its time, yesterday.</summary>
    Release,

    /// <summary>All load doubled six hours ago.</summary>
    Doubled,

    /// <summary>Working days only, and today is Monday.</summary>
    Monday,

    /// <summary>The same, and the last Monday was a holiday.</summary>
    MondayAfterHoliday,

    /// <summary>Working days only, and today is Saturday. No peak is due.</summary>
    Saturday,

    /// <summary>The peak came once, yesterday. None is due.</summary>
    OneOff,

    /// <summary>A weekly peak came yesterday. None is due.</summary>
    DayAfter,

    /// <summary>All load doubled an hour ago.</summary>
    JustDoubled,

    /// <summary>All load doubled two days ago.</summary>
    DoubledDaysAgo,

    /// <summary>Three hours without load ended an hour before the peak.</summary>
    RecentOutage,

    /// <summary>Yesterday is recorded without load.</summary>
    EmptyDay,

    /// <summary>Friday and Saturday are the days off, and today is Friday. No peak is due.</summary>
    Friday,

    /// <summary>One value was a thousand times too high, ten minutes ago. No peak is due.</summary>
    WildValue,

    /// <summary>Ten hours at ten times the load ended an hour ago. No peak is due.</summary>
    LongBurst,

    /// <summary>The daily peak began three days ago.</summary>
    NewPeak,
}

/// <summary>A load with 5 % of noise and a peak of 20 minutes at five times its base, which is due in 40 minutes.</summary>
internal sealed class IrregularSeries
{
    public const int Day = 288;
    public const double Base = 100, Height = 5 * Base;

    private const int Due = 8, Width = 4, Slack = 3;

    public IrregularSeries(Irregularity kind, bool isWeekly, int days, int seed)
    {
        var random = new Random(HashSeed(kind, isWeekly, days, seed));
        var weekday = kind switch
        {
            Irregularity.Monday or Irregularity.MondayAfterHoliday => 0,
            Irregularity.Friday => 4,
            Irregularity.Saturday => 5,
            _ => seed * 2 % 7,
        };
        (Kind, IsWeekly, Days, Now) = (kind, isWeekly, days, new DateTimeOffset(2026, 3, 2 + weekday, 14, 0, 0, TimeSpan.Zero));
        var isLate = kind is Irregularity.Jitter or Irregularity.JitterAndMissingDay;
        int[] starts = [.. Enumerable.Range(0, days + 1).Select(_ => Due + (isLate ? random.Next(-Slack, Slack + 1) : 0))];
        History = [.. Enumerable.Range(-days * Day, days * Day).Select(t => (float)(LoadAt(t, starts) * Noise(random)))];
        Ahead = [.. Enumerable.Range(0, Day / 2).Select(t => LoadAt(t, starts))];
        Peak = HasPeak(0) ? starts[0]..(starts[0] + Width) : null;
        Level = kind is Irregularity.Doubled or Irregularity.JustDoubled or Irregularity.DoubledDaysAgo ? 2 : 1;
    }

    public static IEnumerable<(Irregularity Kind, bool IsWeekly)> Cases =>
    [
        .. Enum.GetValues<Irregularity>().Where(kind => kind != Irregularity.DayAfter).Select(kind => (kind, false)),
        .. new[]
        {
            Irregularity.None, Irregularity.Jitter, Irregularity.Outage, Irregularity.MissingDay, Irregularity.Release,
            Irregularity.Doubled, Irregularity.DayAfter,
        }.Select(kind => (kind, true)),
    ];

    public Irregularity Kind { get; }

    public bool IsWeekly { get; }

    public int Days { get; }

    public DateTimeOffset Now { get; }

    /// <summary>Five-minute values up to <see cref="Now"/>; NaN is a gap.</summary>
    public float[] History { get; }

    /// <summary>The next twelve hours, without noise.</summary>
    public double[] Ahead { get; }

    /// <summary>The five-minute steps from now in which the peak comes; null if none is due.</summary>
    public Range? Peak { get; }

    /// <summary>The factor on <see cref="Base"/> and <see cref="Height"/> now.</summary>
    public double Level { get; }

    private static int HashSeed(Irregularity kind, bool isWeekly, int days, int seed) =>
        (((((seed * 31) + days) * 31) + (int)kind) * 2) + (isWeekly ? 1 : 0);

    private static double Noise(Random random) => MathNet.Numerics.Distributions.Normal.Sample(random, 1, 0.05);

    private bool HasPeak(int daysAgo) => Kind switch
    {
        Irregularity.Skipped => daysAgo != 2,
        Irregularity.WildValue or Irregularity.LongBurst => false,
        Irregularity.Friday => Now.AddDays(-daysAgo).DayOfWeek is not (DayOfWeek.Friday or DayOfWeek.Saturday),
        Irregularity.NewPeak => daysAgo <= 3,
        Irregularity.OneOff => daysAgo == 1,
        Irregularity.DayAfter => daysAgo % 7 == 1,
        Irregularity.MondayAfterHoliday when daysAgo == 7 => false,
        Irregularity.Monday or Irregularity.MondayAfterHoliday or Irregularity.Saturday =>
            Now.AddDays(-daysAgo).DayOfWeek is not (DayOfWeek.Saturday or DayOfWeek.Sunday),
        _ => !IsWeekly || daysAgo % 7 == 0,
    };

    /// <param name="t">The step, counted from now.</param>
    private double LoadAt(int t, int[] starts)
    {
        var daysAgo = (int)Math.Round(-t / (double)Day);
        var since = t + (daysAgo * Day) - starts[daysAgo];
        var load = HasPeak(daysAgo) && since is >= 0 and < Width ? Height : Base;
        return (Kind, daysAgo, since) switch
        {
            (Irregularity.Outage, 1, >= -16 and < 20) or (Irregularity.OutageWeekAgo, 7, >= -16 and < 20) => 0,
            (Irregularity.OutageWeekAgo, 7, >= 20 and < 26) => 3 * Height,
            (Irregularity.Release, 1, >= -36 and < 36) => 3 * load,
            (Irregularity.Doubled, _, _) when t >= -Day / 4 => 2 * load,
            (Irregularity.JustDoubled, _, _) when t >= -Day / 24 => 2 * load,
            (Irregularity.DoubledDaysAgo, _, _) when t >= -2 * Day => 2 * load,
            (Irregularity.RecentOutage, 0, >= -48 and < -12) => 0,
            (Irregularity.EmptyDay, _, _) when Now.AddMinutes(5 * t).Date == Now.Date.AddDays(-1) => 0,
            (Irregularity.WildValue, _, _) when t == -2 => 1000 * load,
            (Irregularity.LongBurst, _, _) when t is >= -132 and < -12 => 10 * load,
            (Irregularity.MissingDay or Irregularity.JitterAndMissingDay, _, _) when Now.AddMinutes(5 * t).Date == Now.Date.AddDays(-1) =>
                double.NaN,
            _ => load,
        };
    }
}
