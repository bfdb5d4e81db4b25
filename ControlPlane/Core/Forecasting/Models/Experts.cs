using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Models;

/// <summary>The experts whose forecasts are combined, by their numbers. A saved state depends on their order.</summary>
internal static class Experts
{
    /// <summary>The same slot yesterday: the yardstick.</summary>
    public const int Yesterday = 2;

    /// <summary>The last value.</summary>
    public const int Last = 4;

    /// <summary>Daily profile with a decaying level.</summary>
    public const int Profile = 5;

    /// <summary>The series' own cycles at the level of the last period.</summary>
    public const int Cycle = 16;

    private const int Regression = 0, LastWeek = 3, Median = 8, Smoothing = 9, Harmonic = 11, Autoregression = 13;

    /// <summary>The numbers of all models. The other numbers are <see cref="VacantSlot"/>s.</summary>
    public static readonly int[] Ensemble =
        [Regression, Yesterday, LastWeek, Last, Profile, Median, Smoothing, Harmonic, Autoregression, Cycle];

    /// <summary>The patterns that names and sizes are taken from; they learn nothing.</summary>
    private static readonly IExpert[] Patterns = Create(new StreamOptions());

    /// <summary>Number of experts.</summary>
    public static int Count => Patterns.Length;

    /// <summary>Where the combination's own error stands, behind those of the experts.</summary>
    public static int Combined => Patterns.Length;

    /// <summary>Forecasts that are judged: the experts and their combination.</summary>
    public static int Judged => Patterns.Length + 1;

    /// <summary>Per expert: its place among the forecasts that are remembered until they can be judged; -1: it is asked again instead.</summary>
    public static int[] IssuedAt { get; } = [.. Patterns.Select((e, i) => e.Recallable ? -1 : Patterns.Take(i).Count(p => !p.Recallable))];

    /// <summary>Forecasts that are remembered: those of experts that cannot be asked again, then the combination.</summary>
    public static int Issued { get; } = Patterns.Count(p => !p.Recallable) + 1;

    /// <summary>Shown to people, by number.</summary>
    public static string[] Names { get; } = [.. Patterns.Select(e => e.Name)];

    /// <summary>The word for all of them combined, beside <see cref="Switches"/>.</summary>
    public const string Auto = "auto";

    /// <summary>What the command line and the settings call them, by number.</summary>
    public static string[] Switches { get; } = [.. Patterns.Select(e => e.Switch)];

    /// <summary>The switches of all models.</summary>
    public static string[] Choices { get; } = Array.ConvertAll(Ensemble, model => Switches[model]);

    /// <summary>The number of a switch; null for <see cref="Auto"/> and for what is no switch.</summary>
    public static int? NumberOf(string word) => Array.IndexOf(Choices, word) is >= 0 and var place ? Ensemble[place] : null;

    /// <summary>The models that are trained and scored. Skill needs the previous day, and the last value is the fallback.</summary>
    public static int[] Running(StreamOptions options) => [.. options.Ensemble.Union([Yesterday, Last, options.Forced ?? Last]).Order()];

    /// <summary>The experts of one thread.</summary>
    public static IExpert[] Create(StreamOptions options) =>
    [
        new ProfileRegression(options), new VacantSlot(0), new Repetition(1, "seasonal naive (day)", "snaive-day"),
        new Repetition(7, "seasonal naive (week)", "snaive-week"), new LastValue(), new ProfileLevel(),
        new VacantSlot(0, isRecallable: true), new VacantSlot(0, isRecallable: true), new DayMedian(), new HoltWinters(),
        new VacantSlot(17), new HarmonicRegression(), new VacantSlot(HarmonicRegression.Memory), new Arima(), new VacantSlot(741),
        new VacantSlot(Arima.Memory), new CycleLevel(),
    ];

    /// <summary>Where each expert's numbers begin in a series' memory; the last element is its length.</summary>
    public static int[] MemoryAt(Cadence cadence)
    {
        var at = new int[Patterns.Length + 1];
        for (var e = 0; e < Patterns.Length; e++)
        {
            at[e + 1] = at[e] + Patterns[e].MemorySize(cadence);
        }

        return at;
    }
}
