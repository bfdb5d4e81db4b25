namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>The CPU use at which a server was throttled. It is remembered, since a server that was relieved shows no sign of it.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Stated">The capacity that was stated or assumed then.</param>
internal sealed record CpuCeiling(int Millicores, int Stated, string RunId, DateTimeOffset At)
{
    /// <summary>A ceiling above this share of the stated capacity only confirms it: a busy machine can withhold the rest.</summary>
    private const double Confirms = 0.65;

    /// <summary>A server that uses this multiple of its ceiling has none.</summary>
    private const double Refutes = 1.25;

    private const double Raises = 1.05;

    private static readonly TimeSpan Kept = TimeSpan.FromDays(1), Renewed = TimeSpan.FromHours(1);

    /// <summary>The same instance while nothing has changed; null if the server has no ceiling.</summary>
    /// <param name="plateau">The use at which it is throttled now.</param>
    /// <param name="used">A moving mean.</param>
    public static CpuCeiling? Next(CpuCeiling? known, int? plateau, double used, int stated, string runId, DateTimeOffset now)
    {
        known = known is not null && (known.Stated, known.RunId) == (stated, runId) && now - known.At < Kept
            && used < Refutes * known.Millicores ? known : null;
        if (plateau is not { } found)
        {
            return known;
        }

        if (found > Confirms * stated)
        {
            return null;
        }

        // A plateau is a lower bound of the quota, so a somewhat lower one is no news.
        var isConfirmed = known is not null && now - known.At < Renewed
            && found > Confirms * known.Millicores && found <= Raises * known.Millicores;
        return isConfirmed ? known : new CpuCeiling(found, stated, runId, now);
    }
}
