using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>
/// The recent CPU cost of one request on each node. It depends on the machine and falls as requests are batched, so the demo divides
/// its target load by it. Safe for concurrent use.
/// </summary>
internal sealed class RequestCosts
{
    private const double AssumedMicros = 100;
    private const double MaxMicros = 2000;
    private const double Decay = 0.6;

    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, (double Requests, double Micros)> sums = [];

    /// <summary>The cost over all nodes, in microseconds.</summary>
    public double Mean
    {
        get
        {
            lock (gate)
            {
                return Each((sums.Values.Sum(s => s.Requests), sums.Values.Sum(s => s.Micros)));
            }
        }
    }

    public void Add(LoadReport report) => Add(
        report.Node, report.Polled?.Commands ?? report.Segments.Sum(s => s.Reads + s.Writes), report.Segments.Sum(s => s.CpuMicros));

    public void Add(NodeId node, double requests, double micros)
    {
        if (requests <= 0 || micros <= 0)
        {
            return;
        }

        lock (gate)
        {
            var old = sums.GetValueOrDefault(node);
            sums[node] = ((Decay * old.Requests) + requests, (Decay * old.Micros) + micros);
        }
    }

    /// <summary>The cost on a node, in microseconds.</summary>
    public double Of(NodeId node)
    {
        lock (gate)
        {
            return Each(sums.GetValueOrDefault(node));
        }
    }

    private static double Each((double Requests, double Micros) sum) =>
        sum.Requests > 0 ? Math.Clamp(sum.Micros / sum.Requests, 1, MaxMicros) : AssumedMicros;
}
