namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>What a round trip would cost if all CPU outside commands were spent on round trips.</summary>
/// <param name="Kernel">The same for the time in the kernel.</param>
/// <param name="Rate">Round trips a second.</param>
/// <param name="Drift">The price as a multiple of the server's usual one; 1 without a past.</param>
internal sealed record PriceQuote(double Micros, double Kernel, double Rate, double Drift)
{
    /// <summary>At a lower rate, more requests have to wake the server and find its caches cold.</summary>
    public double MicrosAt(double rate) => Micros * Math.Pow(Math.Max(1, Rate / Math.Max(1, rate)), 0.35);
}

/// <summary>
/// The one estimate of what a request costs a Valkey or Redis server beyond its command. It is the measured price while the server's
/// past and its peers make that plausible, and otherwise the usual one. Not safe for concurrent use.
/// </summary>
internal sealed class RequestPrice
{
    /// <summary>No round trip costs more.</summary>
    private const double MostMicros = 200;

    /// <summary>The price may exceed the usual one by the first factor for no reason, and by up to the second with one.</summary>
    private const double Tolerance = 1.5, WideTolerance = 3;

    /// <summary>Freeing a large reply, and the caches that a slow command has emptied, add this share of its time outside it.</summary>
    private const double Aftermath = 0.15;

    /// <summary>With fewer commands a second, or more of the CPU inside them, the remainder is mostly noise.</summary>
    private const double LeastRate = 50, MostInside = 0.7;

    private const int Polls = 60, LeastPolls = 3;

    /// <summary>A price that stays implausible for this long is judged by the peers alone.</summary>
    private static readonly TimeSpan Kept = TimeSpan.FromHours(1);

    private readonly List<(DateTimeOffset At, PriceQuote Quote)> past = [];

    private PriceQuote? Usual => past.Count < LeastPolls ? null : past.OrderBy(p => p.Quote.Micros).ElementAt(past.Count / 2).Quote;

    /// <summary>Null if the interval says nothing about the price.</summary>
    public PriceQuote? Quote(CpuWork work) =>
        work.Calls >= LeastRate * work.Seconds && work.Inside < MostInside * work.Total && !work.Own.Any(own => own.IsPassing)
            ? Measure(work) : null;

    /// <summary>Takes an interval, and returns the microseconds of one of its round trips.</summary>
    /// <param name="peers">The latest quotes of the other servers in the same role.</param>
    public double Settle(CpuWork work, IReadOnlyList<PriceQuote> peers, DateTimeOffset now)
    {
        past.RemoveAll(old => now - old.At > Kept);
        var measured = Measure(work);
        var (expected, tolerance) = Expect(measured, peers);
        if (work.Own.Any(own => own.IsPassing))
        {
            tolerance = 1;
        }

        var aftermath = Aftermath * work.Keyed.Sum(command => command.Micros) / Math.Max(1, work.AllTrips);
        if (expected is { } usual && measured.Micros > (tolerance * usual) + aftermath)
        {
            return Math.Min(usual, MostMicros);
        }

        // The time inside commands swells while the process is held, and would leave nothing for the round trips.
        var unswollen = work.Inside * Math.Min(1, work.Total / Math.Max(1, work.Busy));
        var price = Math.Max(measured.Micros, Math.Min(expected ?? 0, (work.Total - unswollen) / Math.Max(1, work.AllTrips)));
        if (Quote(work) is not null)
        {
            past.Add((now, measured with { Micros = price }));
            past.RemoveRange(0, Math.Max(0, past.Count - Polls));
        }

        return Math.Min(price, MostMicros);
    }

    private static double? Median(IEnumerable<double> values) =>
        values.Order().ToList() is [_, ..] sorted ? sorted[sorted.Count / 2] : null;

    private PriceQuote Measure(CpuWork work)
    {
        var trips = Math.Max(1, work.AllTrips);
        var (micros, rate) = (Math.Max(0, work.Total - work.Inside) / trips, trips / work.Seconds);
        return new PriceQuote(micros, work.Kernel / trips, rate, micros / Usual?.MicrosAt(rate) ?? 1);
    }

    private (double? Micros, double Tolerance) Expect(PriceQuote measured, IReadOnlyList<PriceQuote> peers)
    {
        if (Usual is not { } usual)
        {
            return (Median(peers.Select(peer => peer.MicrosAt(measured.Rate))), WideTolerance);
        }

        // New traffic may be of a dearer kind.
        if (measured.Rate > Tolerance * usual.Rate)
        {
            return (usual.Micros, WideTolerance);
        }

        // A slower machine shows on the peers or in the kernel, where most of a round trip is spent. Hidden work rarely does.
        var kernel = Median(past.Select(old => old.Quote.Kernel)) is > 0 and var known ? measured.Kernel / known : 1;
        var drift = Math.Max(kernel, Median(peers.Select(peer => peer.Drift)) ?? 1);
        return (usual.MicrosAt(measured.Rate), Math.Clamp(Tolerance * drift, Tolerance, WideTolerance));
    }
}
