namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The usual level of a load, in millicores, and since when the load has been clearly above it.</summary>
/// <param name="Since">Real time; null while the load is as usual.</param>
internal readonly record struct Baseline(double Usual, DateTimeOffset? Since = null)
{
    /// <summary>A load has risen at this multiple of its usual level. Twice the requests can take only a third more CPU.</summary>
    public const double Rise = 1.25;

    /// <summary>A smaller rise, as a share of the server's CPU, is noise.</summary>
    private const double LeastShare = 0.01;

    /// <summary>Time constants. A rise becomes usual more slowly, so that it is still reported minutes later.</summary>
    private const double UsualSeconds = 600, RisenSeconds = 3600;

    /// <param name="whole">The server's load.</param>
    /// <param name="seconds">Since the previous reading.</param>
    public Baseline After(double load, double whole, double seconds, DateTimeOffset now) =>
        load > (Rise * Usual) + (LeastShare * whole)
            ? new Baseline(double.Lerp(Usual, load, Math.Min(1, seconds / RisenSeconds)), Since ?? now)
            : new Baseline(double.Lerp(Usual, load, Math.Min(1, seconds / UsualSeconds)));
}
