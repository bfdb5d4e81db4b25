namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// What a request costs in relation to how many there are: a cluster that has little to do commits each write by itself, one that has much to do many at once. A power law through what
/// was measured at two rates.
/// </summary>
/// <param name="Requests">Requests a second at which a request costs <paramref name="Micros"/>, above 0.</param>
/// <param name="Micros">CPU of the leaders, microseconds, above 0.</param>
/// <param name="Exponent">All CPU grows with this power of the requests, above 0 and up to 1.</param>
internal readonly record struct DemoCost(double Requests, double Micros, double Exponent)
{
    /// <summary>Smallest exponent that is believed: below it a little more CPU would stand for any number of requests.</summary>
    private const double LeastExponent = 0.3;

    /// <summary>The law through a quiet and a busy moment.</summary>
    public static DemoCost Through((double Requests, double Micros) quiet, (double Requests, double Micros) busy)
    {
        var known = busy.Requests > quiet.Requests && quiet is { Requests: > 0, Micros: > 0 } && busy.Micros > 0;
        var exponent = known ? 1 + (Math.Log(busy.Micros / quiet.Micros) / Math.Log(busy.Requests / quiet.Requests)) : 1;
        return new DemoCost(Math.Max(1, quiet.Requests), Math.Max(1, quiet.Micros), Math.Clamp(exponent, LeastExponent, 1));
    }

    /// <summary>What each of so many requests a second costs, microseconds.</summary>
    public double EachAt(double requests) => Micros * Math.Pow(Math.Max(1, requests) / Requests, Exponent - 1);

    /// <summary>How many requests a second cost so much, mcore.</summary>
    public double RequestsFor(double millicores) => Requests * Math.Pow(millicores * 1000 / (Requests * Micros), 1 / Exponent);
}
