using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Load.Clients;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Records each server's client figures. Unlike the load, they have no gap during a move. One caller at a time.</summary>
internal sealed class ClientPoller(ClientHistory history, Prober prober)
{
    /// <summary>Polls are much more frequent during moves, and a shorter interval would be mostly noise.</summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(0.9);

    private Dictionary<string, NodeSnapshot> last = [];

    public void Record(ClusterView view)
    {
        // A silent server keeps its last poll, so that its next sample covers the silence.
        var next = last.IntersectBy(view.Servers.Select(server => server.Id), poll => poll.Key).ToDictionary();
        foreach (var server in view.Servers.Where(server => server.Now is not null))
        {
            var (before, now) = (last.GetValueOrDefault(server.Id), server.Now!);
            next[server.Id] = now.At - before?.At < Shortest ? before! : now;
            if (now.At - before?.At >= Shortest && ClientCounters.Between(before!, now) is { } sample)
            {
                var trip = prober.Since(server.Id, sample.From);
                var longest = new[] { trip?.MaxMs, prober.SilenceMs(server.Id, sample.From) }.Max();
                var figures = sample.Figures with { RoundTripMs = trip?.MeanMs, MaxRoundTripMs = longest };
                history.Add(server.NodeId, sample with { Figures = figures });
            }
        }

        last = next;
    }
}
