namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The usual level of a load, in millicores, and since when the load has been clearly above it.</summary>
/// <param name="Since">Real time; null while the load is as usual.</param>
internal readonly record struct Baseline(double Usual, DateTimeOffset? Since = null)
{
    /// <summary>A load has risen at this multiple of its usual level. Twice the requests can take only a third more CPU.</summary>
    public const double Rise = 1.25;

    /// <summary>The least weight of a reading that <see cref="HasJumped"/>.</summary>
    public const double JumpWeight = 0.6;

    /// <summary>A smaller rise, as a share of the server's CPU, is noise.</summary>
    public const double LeastShare = 0.01;

    /// <summary>The time constant. A younger baseline is mostly its first reading.</summary>
    public const double UsualSeconds = 600;

    /// <summary>A rise becomes usual more slowly, so that it is still reported minutes later.</summary>
    private const double RisenSeconds = 3600;

    /// <summary>Whether the seasonal baseline has risen too, about as far as the load. It is NaN if it is unknown.</summary>
    public bool IsRiseTo(double seasonal, double load) => seasonal > Rise * Usual && load < Rise * seasonal;

    /// <summary>Whether moving means are so far behind that they would go on showing the previous cause.</summary>
    /// <param name="whole">The server's load.</param>
    public static bool HasJumped(IEnumerable<(double Mean, double Load)> parts, double whole)
    {
        double net = 0, shifted = 0;
        foreach (var (mean, load) in parts)
        {
            // Hot keys can replace each other while the total stays.
            var change = Math.Abs(load - mean);
            shifted += change > (LeastShare * whole) + Math.Min(mean, load) ? change : 0;
            net += load - mean;
        }

        return Math.Max(Math.Abs(net), shifted) > (Rise - 1) * whole;
    }

    /// <param name="whole">The server's load.</param>
    /// <param name="seconds">Since the previous reading.</param>
    /// <param name="isPartOfRise">The sum that it belongs to has risen.</param>
    public Baseline After(double load, double whole, double seconds, DateTimeOffset now, bool isPartOfRise = false) =>
        load > (Rise * Usual) + (LeastShare * whole)
            ? new Baseline(double.Lerp(Usual, load, Math.Min(1, seconds / RisenSeconds)), Since ?? now)
            : new Baseline(double.Lerp(Usual, load, Math.Min(1, seconds / (isPartOfRise ? RisenSeconds : UsualSeconds))));
}
