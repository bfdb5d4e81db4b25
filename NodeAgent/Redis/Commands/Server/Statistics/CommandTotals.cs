using ShardConsole.NodeAgent.Load;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>The statistics of one command, summed over all threads.</summary>
internal sealed class CommandTotals
{
    /// <summary>Executed calls by duration, in the bins of <see cref="LatencyHistogram"/>.</summary>
    public long[] Bins { get; } = new long[LatencyHistogram.Bins];

    /// <summary>Executed calls, including those that failed.</summary>
    public long Calls => Bins.Sum();

    public double Micros { get; set; }

    /// <summary>Calls that were refused before they were executed.</summary>
    public long Rejected { get; set; }

    /// <summary>Executed calls whose reply was an error.</summary>
    public long Failed { get; set; }

    /// <summary>An upper bound, at most 25 % or 1 µs too high, on the duration of this share (0..1) of the calls.</summary>
    public long PercentileMicros(double share)
    {
        var (bin, left) = (0, (long)Math.Ceiling(Calls * share));
        while (bin < Bins.Length - 1 && (left -= Bins[bin]) > 0)
        {
            bin++;
        }

        return LatencyHistogram.LowerMicros(bin + 1);
    }

    /// <summary>The number of calls that took less than each power of two, for the powers at which that number rises.</summary>
    public List<(long Micros, long Calls)> Cumulative()
    {
        var (steps, calls) = (new List<(long Micros, long Calls)>(), 0L);
        for (var bin = 0; bin < Bins.Length; bin++)
        {
            calls += Bins[bin];
            var bound = LatencyHistogram.LowerMicros(bin + 1);
            if (long.IsPow2(bound) && calls > (steps.Count == 0 ? 0 : steps[^1].Calls))
            {
                steps.Add((bound, calls));
            }
        }

        return steps;
    }
}
