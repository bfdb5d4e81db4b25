namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

internal enum RiseOn
{
    Key,
    Tenants,

    /// <summary>All keys that one server had at first, wherever they move.</summary>
    ServerKeys,
    Cluster,

    /// <summary>Whichever keys one server has, as in an export.</summary>
    Server,
    NoKey,
}

/// <summary>Extra load in one place for one time. Times are seconds, and loads are millicores.</summary>
/// <param name="Segments">Empty if the load stays on its server.</param>
internal sealed record Pulse(double From, double To, RiseOn On, int Server, int[] Segments, double Load);

/// <param name="Height">As a multiple of the usual load of its server, or of the cluster.</param>
/// <param name="Place">Seeds the choice of servers and keys.</param>
internal sealed record Rise(RiseOn On, double Height, double Seconds, int Place)
{
    public const double LongestSeconds = 7200;

    public double Start { get; init; }

    public int Times { get; init; } = 1;

    public double PeriodSeconds { get; init; }

    /// <summary>After this time it takes another place.</summary>
    public double StaySeconds { get; init; } = double.PositiveInfinity;

    public double End => Start + ((Times - 1) * PeriodSeconds) + Seconds;

    /// <param name="isForeseeable">It comes once and stays on its keys, as a calendar event says.</param>
    public static Rise Draw(Random random, bool isForeseeable)
    {
        RiseOn[] kinds = [RiseOn.Key, RiseOn.Tenants, RiseOn.Tenants, RiseOn.ServerKeys, RiseOn.Cluster, RiseOn.Server, RiseOn.NoKey];
        var height = Math.Pow(random.Between(Math.Sqrt(0.1), Math.Sqrt(3)), 2);
        var rise = new Rise(kinds[random.Next(isForeseeable ? 5 : 7)], height, random.LogBetween(5, LongestSeconds), random.Next());
        if (!isForeseeable && random.Next(3) == 0)
        {
            var period = rise.Seconds * random.Between(1.5, 6);
            rise = rise with { PeriodSeconds = period, Times = Math.Min(random.Next(2, 9), 1 + (int)(LongestSeconds / 2 / period)) };
        }

        return !isForeseeable && random.Next(3) == 0 ? rise with { StaySeconds = random.LogBetween(20, 600) } : rise;
    }

    public IEnumerable<Pulse> Pulses(DrawnCluster cluster)
    {
        var visit = 0;
        foreach (var start in Enumerable.Range(0, Times).Select(time => Start + (time * PeriodSeconds)))
        {
            for (var from = start; from < start + Seconds; from += StaySeconds)
            {
                var random = Draws.From(Place, double.IsFinite(StaySeconds) ? visit++ : 0);
                var server = On == RiseOn.Server ? (Place + visit) % cluster.Servers : random.Next(cluster.Servers);
                int[] own = On == RiseOn.Cluster ? [.. Enumerable.Range(0, cluster.Owners.Length)] : cluster.SegmentsOf(server);
                random.Shuffle(own);
                int[] segments = On switch
                {
                    RiseOn.Key => [own.First(DrawnCluster.IsSlot)],
                    RiseOn.Tenants => [.. own.Take(random.Next(3, 9))],
                    RiseOn.ServerKeys or RiseOn.Cluster => own,
                    _ => [],
                };
                yield return new(from, Math.Min(from + StaySeconds, start + Seconds), On, server, segments, Height * own.Sum(Usual));
            }
        }

        double Usual(int segment) => cluster.Usual[segment];
    }

    public override string ToString() => $"+{100 * Height:0} % on {On} for {Seconds:0} s"
        + (Times > 1 ? $", {Times} times" : "") + (double.IsFinite(StaySeconds) ? $", elsewhere after {StaySeconds:0} s" : "");
}
