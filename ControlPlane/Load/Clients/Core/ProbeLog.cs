using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.Clients.Core;

/// <summary>Picks the probes that waited far longer than their server usually takes. Not safe for concurrent use.</summary>
internal sealed class ProbeLog
{
    public static readonly TimeSpan WaitsKept = TimeSpan.FromSeconds(150);

    /// <summary>The probes of one round are sent within this time.</summary>
    private const double RoundMs = 50;

    private static readonly TimeSpan ProbesKept = TimeSpan.FromMinutes(1);

    private readonly Queue<(NodeId Node, DateTimeOffset To, double Ms)> probes = [];
    private readonly Queue<(NodeId Node, ProbeWait Wait)> waits = [];

    /// <param name="at">When it was answered.</param>
    public void Add(NodeId node, DateTimeOffset at, double ms)
    {
        if (ms >= ProbeWait.LeastMs && WaitOf(node, at, ms) is { } wait)
        {
            waits.Enqueue((node, wait));
        }

        probes.Enqueue((node, at, ms));
        while ((at - probes.Peek().To).Duration() > ProbesKept)
        {
            probes.Dequeue();
        }

        while (waits.TryPeek(out var oldest) && (at - oldest.Wait.To).Duration() > WaitsKept)
        {
            waits.Dequeue();
        }
    }

    /// <summary>The oldest first.</summary>
    public ILookup<NodeId, ProbeWait> Waits() => waits.ToLookup(entry => entry.Node, entry => entry.Wait);

    private ProbeWait? WaitOf(NodeId node, DateTimeOffset at, double ms)
    {
        // A server's fastest answer is its distance, and a long link jitters by as much.
        var distance = probes.Where(probe => probe.Node == node).Min(probe => (double?)probe.Ms) ?? 0;
        if (ms < ProbeWait.LeastMs + (2 * distance))
        {
            return null;
        }

        var others = probes.Where(probe => probe.Node != node).Select(probe => (Ago: (at - probe.To).TotalMilliseconds, probe.Ms)).ToList();
        var hasWitness = others.Exists(other => other.Ago + other.Ms <= ms + RoundMs && other.Ago > (2 * other.Ms) + RoundMs);
        return new ProbeWait(at, ms - distance, hasWitness || others.Count == 0);
    }
}
