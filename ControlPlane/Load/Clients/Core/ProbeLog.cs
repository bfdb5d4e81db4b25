using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.Clients.Core;

/// <param name="Ms">Its round trip, without the control plane's own pauses.</param>
/// <param name="IsDoubtful">The control plane was running late, and its short delays are not taken out.</param>
internal readonly record struct AnsweredProbe(NodeId Node, DateTimeOffset From, DateTimeOffset To, double Ms, bool IsDoubtful = false);

/// <summary>Picks the probes that waited far longer than their server usually takes. Not safe for concurrent use.</summary>
internal sealed class ProbeLog
{
    public static readonly TimeSpan WaitsKept = TimeSpan.FromSeconds(150);

    /// <summary>The probes of one round are sent within this time.</summary>
    private const double RoundMs = 200;

    private static readonly TimeSpan ProbesKept = TimeSpan.FromMinutes(1);

    private readonly Queue<AnsweredProbe> probes = [];
    private readonly Queue<(NodeId Node, ProbeWait Wait)> waits = [];

    public void Add(AnsweredProbe probe)
    {
        var at = probe.To;
        if (probe.Ms >= ProbeWait.LeastMs && WaitOf(probe) is { } wait)
        {
            waits.Enqueue((probe.Node, wait));
        }

        probes.Enqueue(probe);
        while ((at - probes.Peek().To).Duration() > ProbesKept)
        {
            probes.Dequeue();
        }

        ForgetWaits(at);
    }

    /// <summary>Adds a wait that a server reported up to a second after its end, unless a probe has met it.</summary>
    public void AddReported(NodeId node, ProbeWait wait)
    {
        ForgetWaits(wait.To);
        if (!waits.Any(known => known.Node == node && known.Wait.To > wait.From.AddSeconds(-1) && known.Wait.From < wait.To))
        {
            waits.Enqueue((node, wait));
        }
    }

    /// <summary>The oldest first.</summary>
    public ILookup<NodeId, ProbeWait> Waits() => waits.OrderBy(entry => entry.Wait.To).ToLookup(entry => entry.Node, entry => entry.Wait);

    private void ForgetWaits(DateTimeOffset now)
    {
        while (waits.TryPeek(out var oldest) && (now - oldest.Wait.To).Duration() > WaitsKept)
        {
            waits.Dequeue();
        }
    }

    private ProbeWait? WaitOf(AnsweredProbe probe)
    {
        // A server's fastest answer is its distance, and a long link jitters by as much.
        var distance = probes.Where(own => own.Node == probe.Node).Min(own => (double?)own.Ms) ?? 0;
        if (probe.Ms < ((probe.IsDoubtful ? 2 : 1) * ProbeWait.LeastMs) + (2 * distance))
        {
            return null;
        }

        bool IsWitness(AnsweredProbe other) =>
            (probe.From - other.From).TotalMilliseconds <= RoundMs && (probe.To - other.To).TotalMilliseconds > other.Ms + RoundMs;
        var others = probes.Where(other => other.Node != probe.Node).ToList();
        return new ProbeWait(probe.To, probe.Ms - distance, others.Count > 0 ? others.Exists(IsWitness) : !probe.IsDoubtful);
    }
}
