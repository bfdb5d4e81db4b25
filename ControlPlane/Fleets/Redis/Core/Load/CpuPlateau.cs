using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Finds the CPU use at which a server is throttled. No server reports its quota. Not safe for concurrent use.</summary>
internal sealed class CpuPlateau
{
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(24);

    /// <summary>The share of probes that have to wait, beyond those that the server's own work explains.</summary>
    private const double LeastSlow = 0.25;

    /// <summary>The two halves of the window may differ by this factor.</summary>
    private const double Flat = 1.15;

    /// <summary>No quota is set lower. A slow server that uses less has another problem.</summary>
    private const double LeastMillicores = 20;

    private readonly List<(DateTimeOffset At, double CpuSeconds, double BusySeconds)> polls = [];

    /// <param name="isContinuous">The interval before this poll was measured, and no fork shared the server's quota in it.</param>
    public void Add(NodeSnapshot poll, bool isContinuous)
    {
        polls.RemoveRange(0, isContinuous ? Math.Max(0, polls.FindLastIndex(old => poll.At - old.At >= Window)) : polls.Count);
        polls.Add((poll.At, poll.Info.CpuSeconds ?? 0, poll.Info.BusySeconds));
    }

    /// <summary>Null unless the server answers slowly at a constant CPU use.</summary>
    /// <param name="slowShare">Of the probes in the <see cref="Window"/>.</param>
    public int? Millicores(double? slowShare)
    {
        if (polls is not [var first, _, .., var last] || last.At - first.At < Window)
        {
            return null;
        }

        var (middle, seconds) = (polls[polls.Count / 2], (last.At - first.At).TotalSeconds);
        var early = (middle.CpuSeconds - first.CpuSeconds) / (middle.At - first.At).TotalSeconds;
        var late = (last.CpuSeconds - middle.CpuSeconds) / (last.At - middle.At).TotalSeconds;
        var (cores, busy) = (Math.Max(early, late), (last.BusySeconds - first.BusySeconds) / seconds);

        // Slow commands make a probe wait as often as the server runs. Elapsed time beyond its CPU time shows that it was held.
        var explained = Math.Clamp((2 * cores) - busy, 0, cores);
        if (!(slowShare - explained >= LeastSlow) || cores > Flat * Math.Min(early, late) || 1000 * cores < LeastMillicores)
        {
            return null;
        }

        // On a busy machine a server misses some of its quota, so its best stretch comes closest.
        var stretches = from start in polls
                        from end in polls.Where(poll => poll.At - start.At >= Window / 3).Take(1)
                        select (end.CpuSeconds - start.CpuSeconds) / (end.At - start.At).TotalSeconds;
        return (int)Math.Round(1000 * stretches.Max());
    }
}
