using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Unit.ControlPlane.WholeLoop;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Bench;

/// <summary>A real series as the load of a cluster. Its last days are replayed, and up to two weeks before them are the history.</summary>
internal sealed class ScaleSeries
{
    /// <summary>The size that holds the highest replayed load at <see cref="Comfort"/>.</summary>
    public const int FixedPrimaries = 12;

    /// <summary>A series has seasons when it correlates at least this well with itself a day earlier.</summary>
    private const double SeasonalFrom = 0.7;

    private const double Comfort = 0.7;
    private const int Segments = 128;
    private const int StepsPerDay = 288;
    private const int MaxHistoryDays = 14;
    private const int WeakerSeries = 6;

    /// <summary>The standard deviation of the logarithm of the segments' weights.</summary>
    private const double Skew = 0.5;

    private readonly double[] totals;
    private readonly DateTimeOffset first;
    private readonly SeededNoise noise;

    private ScaleSeries(string name, DateTimeOffset begin, double[] values, int days)
    {
        var known = Math.Min(values.Length - (days * StepsPerDay), MaxHistoryDays * StepsPerDay);
        var skipped = values.Length - known - (days * StepsPerDay);
        var room = FixedPrimaries * ((Comfort * ScalingSetup.Millicores) - SimulatedLoad.BaseMillicores);
        var peak = values[(skipped + known)..].Max();
        totals = Array.ConvertAll(values[skipped..], value => Math.Max(0, value) * room / peak);

        // Forecasts are made on the quarter hour, so the series starts on one.
        first = begin.AddMinutes(5 * skipped);
        first = first.AddTicks(-(first.AddMinutes(5 * known).UtcTicks % TimeSpan.FromMinutes(15).Ticks));
        noise = new SeededNoise(seed: 1);

        var random = new Random(1);
        double[] weights = [.. Enumerable.Range(0, Segments).Select(_ => MathNet.Numerics.Distributions.LogNormal.Sample(random, 0, Skew))];
        (Name, Days, Shares) = (name, days, Array.ConvertAll(weights, weight => weight / weights.Sum()));
        var size = (int)Math.Max(3, Math.Ceiling(totals[known] / room * FixedPrimaries));
        Setup = new ScalingSetup(first.AddMinutes(5 * known), (double)known / StepsPerDay, size, LoadAt);
    }

    public string Name { get; }

    public int Days { get; }

    /// <summary>Each segment's share of the load.</summary>
    public double[] Shares { get; }

    public ScalingSetup Setup { get; }

    /// <summary>Every five-minute series of the manifest that has a daily pattern, and a day more than is replayed.</summary>
    public static List<ScaleSeries> Daily(string folder, int days) =>
        Read(folder, days, entry => entry.Daily >= SeasonalFrom && entry.Length >= (days + 1) * StepsPerDay);

    /// <summary>Of the others that have a week more than is replayed, those with the strongest daily or weekly pattern.</summary>
    public static List<ScaleSeries> Weaker(string folder, int days) => Read(folder, days, PublicSeries.Manifest(folder)
        .Where(entry => entry.Daily < SeasonalFrom && entry.Length >= (days + 7) * StepsPerDay)
        .OrderByDescending(entry => entry.Pattern).Take(WeakerSeries).ToHashSet().Contains);

    /// <summary>The total load of a five-minute step, counted from the start of the replay; 0 before the history.</summary>
    public double TotalAt(int step) => totals.Length - (Days * StepsPerDay) + step is >= 0 and var index ? totals[index] : 0;

    private static List<ScaleSeries> Read(string folder, int days, Func<SeriesEntry, bool> isWanted) =>
        PublicSeries.Read(folder, isWanted).ConvertAll(series => new ScaleSeries(series.Entry.Id, series.Begin, series.Values, days));

    // Each segment's five-minute mean also varies by 4 %, independently of the others.
    private double[] LoadAt(DateTimeOffset at)
    {
        var step = (int)((at - first).TotalSeconds / SimulatedHistory.FrameSeconds);
        return [.. Shares.Select((share, segment) => totals[step] * share * noise.NoiseOf(segment, (step * Segments) + segment))];
    }
}
