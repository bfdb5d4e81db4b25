using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Agents.Core;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Load.Clients.Core;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Load.KeyGroups;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>Keeps a <see cref="NodeMeter"/> for each member's current run. Safe for concurrent use.</summary>
internal sealed class AgentMeters(IFleet fleet, KeyGroupCache groups, ClientHistory clients, IntakeOptions options)
{
    private readonly Lock gate = new();
    private Dictionary<NodeId, NodeMeter> meters = [];

    public NodeReading Take(LoadReport report)
    {
        lock (gate)
        {
            if (meters.GetValueOrDefault(report.Node) is not { } meter || meter.Reading.Boot != report.Boot)
            {
                meters = meters.Where(known => fleet.State.Find(known.Key) is not null).ToDictionary();
                meter = meters[report.Node] = new NodeMeter(report.Boot, options.LiveSeconds);
            }

            var counted = options.CountsRequestsOnly ? LoadIntake.WithoutOverhead(report) : report;
            if (meter.Add(counted, () => groups.StoredOn(report.Node)) is { } sample)
            {
                clients.Add(report.Node, sample);
            }

            return meter.Reading;
        }
    }

    /// <summary>Null if the node has not reported an account.</summary>
    public NodeClients? ClientsOf(NodeId node)
    {
        lock (gate)
        {
            return meters.GetValueOrDefault(node)?.Reading.Latest?.Clients;
        }
    }

    public void AddProbe(AnsweredProbe probe)
    {
        clients.AddProbe(probe);
        if (probe.IsDoubtful)
        {
            return;
        }

        lock (gate)
        {
            meters.GetValueOrDefault(probe.Node)?.AddProbe(probe.Ms);
        }
    }
}
