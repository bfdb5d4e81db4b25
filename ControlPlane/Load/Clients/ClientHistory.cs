using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Clients;

/// <summary>About an hour of each server's client figures, in memory and in real time. Safe for concurrent use.</summary>
internal sealed class ClientHistory
{
    private const int MostSamples = 720;

    /// <summary>Our nodes report every second. That many are merged into one sample.</summary>
    private const int ReportsPerSample = 5;

    private static readonly TimeSpan Kept = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, Queue<ClientSample>> samples = [];
    private readonly Dictionary<NodeId, List<ClientSample>> reported = [];
    private DateTimeOffset sweptAt;

    public ClientHistory(ILoadSink sink, IFleet fleet) => sink.Taken += report =>
    {
        if (fleet.Capabilities is { ServesClients: true, CountsCommands: true })
        {
            Take(report);
        }
    };

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<ClientSample> Of(NodeId node)
    {
        lock (gate)
        {
            return samples.GetValueOrDefault(node)?.ToArray() ?? [];
        }
    }

    public void Add(NodeId node, ClientSample sample)
    {
        lock (gate)
        {
            var own = samples.GetValueOrDefault(node) ?? (samples[node] = []);
            _ = own.Count == MostSamples && own.TryDequeue(out _);
            own.Enqueue(sample);
            if (sample.To - sweptAt > Kept)
            {
                sweptAt = sample.To;
                samples.Where(other => sample.To - other.Value.Last().To > Kept).ToList().ForEach(gone => samples.Remove(gone.Key));
            }
        }
    }

    private void Take(LoadReport report)
    {
        var (from, commands) = (DateTimeOffset.FromUnixTimeMilliseconds(report.BucketUnixMs), report.Segments.Sum(s => s.Reads + s.Writes));
        double? Milliseconds(Func<SegmentLoad, int> micros) =>
            commands > 0 ? report.Segments.Sum(s => (s.Reads + s.Writes) * (double)micros(s)) / commands / 1000 : null;

        var figures = new ClientFigures(
            1000.0 * commands / report.BucketMs, null, Milliseconds(s => s.LatencyP50Micros), Milliseconds(s => s.LatencyP99Micros));
        lock (gate)
        {
            var recent = reported.GetValueOrDefault(report.Node) ?? (reported[report.Node] = []);
            recent.Add(new ClientSample(from, from.AddMilliseconds(report.BucketMs), figures));
            if (recent.Count == ReportsPerSample && reported.Remove(report.Node))
            {
                Add(report.Node, new ClientSample(recent.Min(s => s.From), recent.Max(s => s.To), ClientFigures.Of(recent)!));
            }
        }
    }
}
