using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.ControlPlane.Fleets.Agents.Core;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Health;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

/// <summary>Three of our nodes, which report every second.</summary>
internal sealed class RecordedNodes(ClientHistory clients) : IRecordedCluster
{
    private readonly FleetState serving = HealthWorld.Serving();
    private readonly NodeMeter[] meters = [new(1, 10), new(1, 10), new(1, 10)];
    private readonly Dictionary<string, long>[] errors = [[], [], []];
    private readonly Dictionary<NodeId, Heard> heard = [];
    private readonly Dictionary<NodeId, long> misses = [];
    private long sequence = 100;

    public FleetState Poll(Readings first, DateTimeOffset now)
    {
        var leader = first.Node.HasMetaLeader ? serving.Nodes[2].Id : default;
        for (var second = IRecordedCluster.PollSeconds; second > 0; second--)
        {
            sequence++;
            foreach (var (index, node) in serving.Nodes.Index().Skip(first.Down))
            {
                var report = ReportOf(node, index == 0 ? first : Readings.Calm, errors[index], now.AddSeconds(-second));
                if (meters[index].Add(report, () => []) is { } sample)
                {
                    clients.Add(node.Id, sample);
                }

                heard[node.Id] = new Heard(now, "1", report.Status, []) { Reading = meters[index].Reading };
            }
        }

        var members = serving.Nodes.Select(node => node.Member with { Capacity = new(1000, 1L << 33, 0, Readings.MaxNetwork) });
        var cluster = new ClusterState("c-1", serving.Map, 1, [.. members], MigrationLimits.Default, false, "", leader)
        {
            MetaReplicas = [.. serving.MetaReplicas],
        };
        var check = new CheckReport(5, 1000, 2000, "schedule", first.Node.Check, "", [], [], 32, 40, 50, 60, 1, 1, []);
        var integrity = new Dictionary<NodeId, NodeIntegrity>
        {
            [serving.Nodes[0].Id] = new([new(new ShardId(1), true, "", 0, check, [.. first.Node.Orphans])], [], 1, 0, 0, 0),
        };
        return FleetSnapshot.Build(cluster, heard, [], now, TimeSpan.FromSeconds(5), integrity: integrity);
    }

    private LoadReport ReportOf(FleetNode node, Readings read, Dictionary<string, long> sent, DateTimeOffset at)
    {
        if (read.Error is { } code)
        {
            sent[code] = sent.GetValueOrDefault(code) + 100;
        }

        var extra = misses[node.Id] = misses.GetValueOrDefault(node.Id) + read.Misses - 10;
        var (hits, missed) = ((90 * sequence) - extra, (10 * sequence) + extra);
        var scriptMicros = sequence % IRecordedCluster.PollSeconds == 0 ? 1000L * read.Node.ScriptMs : 0;
        SlowWork[] slow = scriptMicros > 0 ? [new("eval", null, null, 1, scriptMicros, scriptMicros)] : [];
        var resident = 200_000_000 + read.Memory + read.Buffers;
        var status = new NodeStatus(1, 1, new(read.Millicores, resident, 0, read.Network), read.Connections, default, false, [], [])
        {
            Replicas = [.. node.Replicas],
            Account = new(
                new Dictionary<string, long> { ["keys"] = (long)(1000 * read.KeylessMillicores) }, slow,
                new(read.Memory, Readings.MaxMemory, read.Policy, resident, 1L << 33, read.Memory, 0, read.Buffers, 0, 0),
                new(read.Keys, Math.Min(read.Keys, 1000), extra, read.Flushes),
                new(100 * sequence, 900 * sequence, hits, missed, sent.ToDictionary(), 0, Readings.MaxClients, false)),
        };
        var load = Reports.Load(0, reads: 100, cpuMicros: (long)(1000 * (read.Millicores - read.KeylessMillicores)));
        return new LoadReport("c-1", node.Id, 1, sequence, at.ToUnixTimeMilliseconds(), 1000, [load], [], read.Node.Status(status));
    }
}
