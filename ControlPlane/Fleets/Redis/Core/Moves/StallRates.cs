using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>
/// What a move costs one source. After the handover Valkey deletes the job's keys in one step, and its replicas repeat that in less time.
/// Redis deletes them in the background, or in slices on its main thread while a client uses CLIENT TRACKING.
/// </summary>
internal sealed record StallRates(string Server, double ForkMs, double MsPerKey, double MsPerByte, double NodeTimeoutMs)
{
    /// <summary>Valkey 9 takes 0.8 to 1.8 µs.</summary>
    private const double UsualMsPerKey = 0.0015;

    /// <summary>Freeing the elements of collections, if lazyfree-lazy-server-del is off.</summary>
    private const double FreeMsPerByte = 3e-6;

    /// <summary>A collection of up to 64 elements is freed at once in any case. It takes at most about this many bytes.</summary>
    private const double SmallCollectionBytes = 8192, SmallFreeMsPerByte = 1e-6;

    /// <summary>Redis aims at 25 ms for each slice, and clients have waited for this long.</summary>
    private const double TrimSliceMs = 40;

    /// <summary>A fork copies the page tables of the resident memory.</summary>
    private const double ForkMsPerByte = 12e-9;

    /// <summary>The last fork may have been of a smaller process, or held up by the host, so it counts only up to this multiple.</summary>
    private const double SlowestFork = 10;

    /// <summary>Without CONFIG GET. The servers' default is 15 s, but many clusters lower it to this.</summary>
    private const double AssumedNodeTimeoutMs = 5000;

    /// <summary>A shorter deletion disappears in the noise of the probe.</summary>
    private const double LeastMeasurableMs = 50;

    /// <summary>A busy host adds this to a job of any size. Charged to the keys, it would make each job smaller than the last.</summary>
    private const double HostNoiseMs = 120;

    /// <summary>The longest single step of the deletion.</summary>
    public double MostDeleteMs { get; init; } = double.PositiveInfinity;

    /// <summary>What each byte of a small collection adds.</summary>
    public double MsPerSmallByte { get; init; }

    /// <summary>Why the source's writes are held during a job; null if they are not.</summary>
    public string? HoldCause { get; init; }

    /// <summary>Its copy time during a hold, relative to a usual server's.</summary>
    public double HoldFactor { get; init; } = 1;

    /// <param name="source">It has answered at least one poll.</param>
    public static StallRates Of(Server source, ClusterView view, ClusterRecord record) => OfSilence(source, view, record) with
    {
        HoldCause = HoldRules.WhyHeld(source),
        HoldFactor = record.HoldFactors.GetValueOrDefault(source.Id, 1),
    };

    private static StallRates OfSilence(Server source, ClusterView view, ClusterRecord record)
    {
        var (info, setup) = (source.Latest!.Info, source.Latest.Setup);
        var usualFork = ForkMsPerByte * Math.Max(0, Math.Max(info.Number("used_memory_rss"), info.UsedMemory));
        var fork = Math.Clamp(info.Number("latest_fork_usec") / 1000.0, usualFork, SlowestFork * usualFork);
        var timeout = view.Servers.Min(server => server.Latest?.Setup.NodeTimeoutMs) ?? AssumedNodeTimeoutMs;
        if (setup.Dialect != MigrationDialect.Export)
        {
            var perKey = info.Number("tracking_clients") > 0 ? UsualMsPerKey : 0;
            return new StallRates(source.Name, fork, perKey, 0, timeout) { MostDeleteMs = TrimSliceMs };
        }

        var factor = record.DeletionFactors.GetValueOrDefault(source.Id, 1);
        return new StallRates(source.Name, fork, factor * UsualMsPerKey, setup.FreesLazily ? 0 : factor * FreeMsPerByte, timeout)
        {
            MsPerSmallByte = setup.FreesLazily && info.HasCollections ? factor * SmallFreeMsPerByte : 0,
        };
    }

    /// <summary>A server's deletion time relative to the usual one, after a job. It rises quickly and falls slowly.</summary>
    public static double Learn(double factor, MoveStall expected, double measuredMs)
    {
        var ratio = Math.Clamp(expected.DeleteMs, measuredMs - HostNoiseMs, measuredMs) / expected.DeleteMs;
        var mayBeTheFork = ratio > 1 && measuredMs < 1.5 * expected.ForkMs;
        if (expected.DeleteMs < LeastMeasurableMs || ratio <= 0 || mayBeTheFork)
        {
            return factor;
        }

        return Math.Clamp(factor * Math.Pow(ratio, ratio > 1 ? 0.5 : 0.25), 0.6, MoveStall.SlowHost);
    }

    public MoveStall For(long keys, long bytes)
    {
        var deleteMs = (keys * MsPerKey) + (bytes * MsPerByte) + (Math.Min(bytes, keys * SmallCollectionBytes) * MsPerSmallByte);
        return new(Server, keys, ForkMs, Math.Min(deleteMs, MostDeleteMs), NodeTimeoutMs)
        {
            CopyMs = HoldCause is null ? null : HoldRules.CopyMs(keys, bytes, HoldFactor),
        };
    }
}
