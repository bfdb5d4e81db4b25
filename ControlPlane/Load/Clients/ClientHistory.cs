using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Clients.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.Clients;

/// <summary>About an hour of each server's client figures, in memory and in real time. Safe for concurrent use.</summary>
internal sealed class ClientHistory
{
    private const int MostSamples = 720;

    private static readonly TimeSpan Kept = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, Queue<ClientSample>> samples = [];
    private readonly ProbeLog probes = new();
    private DateTimeOffset sweptAt;

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<ClientSample> Of(NodeId node)
    {
        lock (gate)
        {
            return samples.GetValueOrDefault(node)?.ToArray() ?? [];
        }
    }

    /// <inheritdoc cref="ProbeLog.Waits"/>
    public ILookup<NodeId, ProbeWait> Waits()
    {
        lock (gate)
        {
            return probes.Waits();
        }
    }

    public void AddProbe(AnsweredProbe probe)
    {
        lock (gate)
        {
            probes.Add(probe);
        }
    }

    public void Add(NodeId node, ClientSample sample)
    {
        lock (gate)
        {
            var own = samples.GetValueOrDefault(node) ?? (samples[node] = []);
            _ = own.Count == MostSamples && own.TryDequeue(out _);
            own.Enqueue(sample);
            if (sample.Evidence?.ReportedWait is { } wait)
            {
                probes.AddReported(node, wait);
            }

            if (sample.To - sweptAt > Kept)
            {
                sweptAt = sample.To;
                samples.Where(other => sample.To - other.Value.Last().To > Kept).ToList().ForEach(gone => samples.Remove(gone.Key));
            }
        }
    }
}
