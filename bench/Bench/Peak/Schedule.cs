namespace ShardConsole.Bench;

/// <summary>A request and its scheduled send time, in seconds from the start of the replay.</summary>
/// <param name="Late">Seconds after <paramref name="Due"/> at which the load generator took it up.</param>
internal readonly record struct Request(double Due, int Tenant, int Key, bool IsWrite, double Late = 0);

/// <summary>Generates requests as a Poisson process. Fixed seeds give every policy the same requests at the same times.</summary>
internal static class Schedule
{
    /// <summary>Small, since our nodes sync each write: with 10 %, syncs take most of a quota even in the quiet hours.</summary>
    public const double WriteShare = 0.02;

    /// <summary>The replay.</summary>
    /// <param name="capacity">Requests per second that use up a primary's quota.</param>
    public static IEnumerable<Request> Replay(PeakSeries series, double capacity, int clock)
    {
        var (random, seconds) = (new Random(1), (double)PeakSeries.StepSeconds / clock);
        return Enumerable.Range(0, series.Steps)
            .SelectMany(step => Arrivals(series.At(step), () => capacity, step * seconds, (step + 1) * seconds, random));
    }

    /// <summary>Constant load, given per primary as a ratio of <paramref name="capacity"/>.</summary>
    public static IEnumerable<Request> Steady(double[] loads, double capacity, double from, double to) =>
        Steady(loads, () => capacity, from, to);

    /// <summary>The same for a capacity that changes. It is read as each request is taken.</summary>
    public static IEnumerable<Request> Steady(double[] loads, Func<double> capacity, double from, double to, bool skew = false) =>
        Arrivals(loads, capacity, from, to, new Random(2), skew);

    private static IEnumerable<Request> Arrivals(
        double[] loads, Func<double> capacity, double from, double to, Random random, bool skew = false)
    {
        var (total, shares) = (loads.Sum(), Tenants.Shares(skew));
        double Gap() => -Math.Log(1 - random.NextDouble()) / (total * capacity());
        for (var due = from + Gap(); due < to; due += Gap())
        {
            var primary = Pick(loads, random.NextDouble() * total);
            var (tenant, isWrite) = ((primary * Tenants.PerPrimary) + Pick(shares, random.NextDouble()), random.NextDouble() < WriteShare);
            yield return new Request(due, tenant, random.Next(isWrite ? Tenants.Counters : Tenants.Values), isWrite);
        }
    }

    private static int Pick(double[] weights, double rest)
    {
        var index = 0;
        for (; index < weights.Length - 1 && rest >= weights[index]; index++)
        {
            rest -= weights[index];
        }

        return index;
    }
}
