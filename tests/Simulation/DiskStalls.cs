using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Simulation;

/// <summary>Lets one disk at a time hang or crawl, runs each node's <see cref="DiskWatch"/>, and checks that leadership leaves.</summary>
internal sealed class DiskStalls(World world)
{
    // Simulated timeouts are about a fifth of the real ones.
    private const int TickMs = 10;
    private const int RealTickMs = 50;
    private const int StallMs = 2000;
    private readonly Dictionary<SimNode, DiskWatch> watches = [];
    private readonly Dictionary<SimNode, long> lastWrites = [];
    private long nextStall = 500;

    public void Step()
    {
        if (world.Now % TickMs == 0)
        {
            world.Nodes.ForEach(Watch);
        }

        if (world.Now >= nextStall && world.Now + StallMs < world.Options.DisturbedMs)
        {
            var node = world.Nodes.MaxBy(n => Led(n).Count())!;
            node.Disk.Fail(world.Random.Next(2) == 0 ? DiskFault.Hung : DiskFault.Crawling, world.Now + StallMs);
            world.After(StallMs - 1, () => Check(node));
            nextStall = world.Now + (3 * StallMs);
        }
    }

    private static IEnumerable<SimReplica> Replicas(SimNode node) => node.Shards.Prepend<SimReplica>(node.Meta);

    private static IEnumerable<SimReplica> Led(SimNode node) => Replicas(node).Where(r => r.Core?.Role == RaftRole.Leader);

    private static void Check(SimNode node)
    {
        if (Led(node).Any())
        {
            throw new SimulationFailedException(
                Invariant.CoreCheck, $"Node {node.Id} still leads after its disk stalled for {StallMs} ms.");
        }
    }

    private void Watch(SimNode node)
    {
        var watch = watches[node] = watches.GetValueOrDefault(node) ?? new DiskWatch(RealTickMs);
        var oldest = Replicas(node).Select(r => (long)r.WriteNumber).Where(number => number != 0).DefaultIfEmpty().Min();
        lastWrites[node] = Math.Max(lastWrites.GetValueOrDefault(node), oldest);
        watch.Tick(new DiskWrite(lastWrites[node], oldest != 0, 0));
        if (watch.State >= DiskState.Stalled)
        {
            foreach (var replica in Led(node))
            {
                Succession.Begin(replica.Core!, node.Clock, id => watches.Any(w => w.Key.Id == id && w.Value.State == DiskState.Healthy));
            }
        }
    }
}
