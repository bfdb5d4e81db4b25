using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>The last minute of the probe's round trips, by server id. Not safe for concurrent use.</summary>
internal sealed class RoundTrips
{
    /// <summary>A CPU quota holds a process for tens of milliseconds.</summary>
    private const double SlowMs = 10;

    private const int LeastProbes = 20;

    /// <summary>Rayleigh's test: times without a rhythm exceed this once in about 8,000 windows.</summary>
    private const double Significant = 9;

    /// <summary>A quota's period is 100 ms, unless it was tuned.</summary>
    private static readonly int[] PeriodsMs = [100, 50];

    public static readonly TimeSpan Kept = TimeSpan.FromMinutes(1);

    private Dictionary<string, Queue<Probe>> probes = [];

    /// <summary>Takes the milliseconds of probes that were sent to all servers at once.</summary>
    /// <param name="at">When the last of them was answered.</param>
    public void Add(DateTimeOffset at, IReadOnlyDictionary<string, double> round)
    {
        probes = round.Keys.ToDictionary(id => id, id => probes.GetValueOrDefault(id) ?? []);

        // A server's fastest answer is its distance. What delays all servers alike is the network or this process.
        var waits = round.ToDictionary(r => r.Key, r => r.Value - probes[r.Key].Select(p => p.Ms).Append(r.Value).Min());
        var common = waits.Count > 1 ? waits.Values.Min() : 0;
        var sent = at.AddMilliseconds(-round.Values.DefaultIfEmpty().Max());
        foreach (var (id, own) in probes)
        {
            own.Enqueue(new Probe(at, round[id] - common, waits[id] - common > SlowMs, sent, sent.AddMilliseconds(round[id])));
            while (at - own.Peek().At > Kept)
            {
                own.Dequeue();
            }
        }
    }

    /// <summary>Null without a probe since then.</summary>
    public RoundTrip? Since(string id, DateTimeOffset from) =>
        Of(id, from) is [_, ..] found ? new RoundTrip(found.Average(p => p.Ms), found.Max(p => p.Ms)) : null;

    /// <summary>
    /// The share of a server's probes that a CPU quota has held; null if there are too few, or if no other server is much quicker.
    /// </summary>
    public double? SlowShare(string id, DateTimeOffset from)
    {
        double? ShareOf(string server) =>
            Of(server, from) is { Count: >= LeastProbes } found ? found.Count(p => p.IsSlow) / (double)found.Count : null;

        if (ShareOf(id) is not { } share || (share > 0 && !probes.Keys.Any(other => ShareOf(other) < share / 3)))
        {
            return null;
        }

        // Probes are sent at random times, unless this process is throttled itself.
        var own = Of(id, from);
        if (Rhythm(own.ConvertAll(probe => probe.Sent)) > 0)
        {
            return null;
        }

        // A quota releases a process when its next period begins. A wait for a busy core can end at any time.
        return share * Rhythm([.. own.Where(probe => probe.IsSlow).Select(probe => probe.Answered)]);
    }

    /// <summary>1 if all times have the same phase of a quota's period; 0 if they agree no more than by chance.</summary>
    private static double Rhythm(List<DateTimeOffset> times)
    {
        var power = PeriodsMs.Max(period =>
        {
            var angles = times.ConvertAll(time => Math.Tau * (time.ToUnixTimeMilliseconds() % period) / period);
            return Math.Pow(angles.Sum(Math.Cos), 2) + Math.Pow(angles.Sum(Math.Sin), 2);
        });
        return power > Significant * times.Count ? power / times.Count / times.Count : 0;
    }

    private List<Probe> Of(string id, DateTimeOffset from) => [.. probes.GetValueOrDefault(id)?.Where(p => p.At > from) ?? []];

    private readonly record struct Probe(DateTimeOffset At, double Ms, bool IsSlow, DateTimeOffset Sent, DateTimeOffset Answered);
}
