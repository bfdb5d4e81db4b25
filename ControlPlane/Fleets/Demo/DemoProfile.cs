namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// The load of a simulated cluster as a function of segment and model time: a day and a week of seasons over all segments, and a hot band that
/// wanders through the keyspace every day and grows from day to day, so that today it is the first time too much for some shards. Each day
/// it first peaks five hours after the time of day at which the demonstration began. Deterministic.
/// </summary>
/// <param name="segments">Segments of the cluster.</param>
/// <param name="origin">When the demonstration began, model time.</param>
/// <param name="baseOps">Requests a second over all segments, on average.</param>
/// <param name="bandOps">Requests a second of the band at its highest today.</param>
/// <param name="seed">Of popularity and noise.</param>
/// <param name="heat">How much of the band each segment draws, by part of the day: [0] before noon, [1] after it; null: all the same.</param>
internal sealed class DemoProfile(int segments, DateTimeOffset origin, double baseOps, double bandOps, int seed, double[][]? heat = null)
{
    /// <summary>First peak, as a part of the day.</summary>
    private const double MorningPeak = 5.0 / 24;
    private const double MorningWidth = 0.06;
    private const double EveningPeak = 0.7;
    private const double EveningWidth = 0.08;
    private const double EveningHeight = 0.7;

    /// <summary>By how much the band grows a day.</summary>
    private const double DailyGrowth = 0.04;
    private const double WeekendFactor = 0.8;


    /// <summary>Half-width of the band, as a part of the keyspace.</summary>
    private const double BandWidth = 0.05;

    private readonly double[] popularity = Popularity(segments, new SeededNoise(seed));

    public SeededNoise Noise { get; } = new(seed);

    /// <summary>Requests a second of each segment at a moment.</summary>
    public double[] Rates(DateTimeOffset at)
    {
        var days = (at - origin).TotalDays;
        var phase = days - Math.Floor(days);
        var weekend = at.DayOfWeek is DayOfWeek.Saturday or DayOfWeek.Sunday;
        var season = (weekend ? WeekendFactor : 1) * (1 + (0.35 * Math.Sin(2 * Math.PI * (phase + 0.05))));
        var band = bandOps * (weekend ? WeekendFactor : 1) * Envelope(phase) * Math.Pow(1 + DailyGrowth, Math.Floor(days));
        var centre = segments * (0.15 + (0.7 * phase));
        var rates = new double[segments];
        var drawn = heat?[phase < 0.5 ? 0 : 1];
        double bandWeight = 0;
        for (var i = 0; i < segments; i++)
        {
            bandWeight += InBand(i, centre) * (drawn?[i] ?? 1);
        }

        for (var i = 0; i < segments; i++)
        {
            rates[i] = (baseOps * season * popularity[i]) + (bandWeight > 0 ? band * InBand(i, centre) * (drawn?[i] ?? 1) / bandWeight : 0);
        }

        return rates;
    }

    private static double Envelope(double phase) =>
        Math.Exp(-Square((phase - MorningPeak) / MorningWidth)) + (EveningHeight * Math.Exp(-Square((phase - EveningPeak) / EveningWidth)));

    private double InBand(int segment, double centre) =>
        Math.Exp(-Square((segment - centre) / (segments * BandWidth))) * (0.4 + (1.2 * Noise.Unit(segment, -1)));

    private static double Square(double x) => x * x;

    private static double[] Popularity(int segments, SeededNoise noise)
    {
        var weights = new double[segments];
        for (var i = 0; i < segments; i++)
        {
            weights[i] = Math.Exp(1.2 * (noise.Unit(i, -2) - 0.5));
        }

        var sum = weights.Sum();
        return Array.ConvertAll(weights, w => w / sum);
    }
}
