using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>The last minute of the probe's round trips, by server id. Not safe for concurrent use.</summary>
internal sealed class RoundTrips
{
    /// <summary>A CPU quota holds a process for tens of milliseconds. A busy scheduler rarely does.</summary>
    private const double SlowMs = 10;

    private const int LeastProbes = 20;

    public static readonly TimeSpan Kept = TimeSpan.FromMinutes(1);

    private Dictionary<string, Queue<Probe>> probes = [];

    /// <summary>Takes the milliseconds of probes that were sent to all servers at once.</summary>
    public void Add(DateTimeOffset at, IReadOnlyDictionary<string, double> round)
    {
        probes = round.Keys.ToDictionary(id => id, id => probes.GetValueOrDefault(id) ?? []);

        // A server's fastest answer is its distance. What delays all servers alike is the network or this process.
        var waits = round.ToDictionary(r => r.Key, r => r.Value - probes[r.Key].Select(p => p.Ms).Append(r.Value).Min());
        var common = waits.Count > 1 ? waits.Values.Min() : 0;
        foreach (var (id, own) in probes)
        {
            own.Enqueue(new Probe(at, round[id] - common, waits[id] - common > SlowMs));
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
    /// The share of a server's probes that had to wait; null if there are too few, or if no other server is much quicker.
    /// </summary>
    public double? SlowShare(string id, DateTimeOffset from)
    {
        double? ShareOf(string server) =>
            Of(server, from) is { Count: >= LeastProbes } found ? found.Count(p => p.IsSlow) / (double)found.Count : null;

        return ShareOf(id) is { } share && (share == 0 || probes.Keys.Any(other => ShareOf(other) < share / 3)) ? share : null;
    }

    private List<Probe> Of(string id, DateTimeOffset from) => [.. probes.GetValueOrDefault(id)?.Where(p => p.At > from) ?? []];

    private readonly record struct Probe(DateTimeOffset At, double Ms, bool IsSlow);
}
