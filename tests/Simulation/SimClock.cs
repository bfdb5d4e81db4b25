using ShardConsole.NodeAgent.Coordination.Clocks;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation;

/// <summary>Drives one process's <see cref="ClockCore"/> over the simulated network, as a node's clock driver does.</summary>
internal sealed class SimClock(World world, SimNode node)
{
    private const int TickMs = 50;

    private readonly ClockCore core = new(new NodeId(node.Id));
    private long ceilingMs = long.MaxValue;

    public ClockStatus Status => core.Status;

    /// <summary>Cluster time, Unix milliseconds.</summary>
    public long NowMs => Status == ClockStatus.Unknown || IsPlanted(Planted.StampBySystemClock) ? node.UnixMs : ClusterMicros / 1000;

    public long CeilingMs => IsPlanted(Planted.ShardTimeStaysAhead) ? long.MaxValue : ceilingMs;

    private long Micros => node.Clock * 1000;

    private long ClusterMicros => Micros + core.OffsetMicros;

    public void Step()
    {
        if (world.Now % TickMs != 0)
        {
            return;
        }

        if (core.MaybePoll(Micros) is { } request)
        {
            foreach (var peer in world.Nodes.Where(n => n != node))
            {
                world.Carry(node.Id, peer.Id, to => to.Time!.Respond(node.Id, request));
            }
        }

        var members = world.Nodes.Select(n => new NodeId(n.Id)).ToHashSet();
        core.Update(Micros, node.UnixMs * 1000, members, node.Shards.Any(s => s.Core?.Role == RaftRole.Leader));
        ceilingMs = core.CeilingMs(Micros);
    }

    private void Respond(ulong to, ClockMessage request)
    {
        var response = request with { WallMicros = node.UnixMs * 1000, ClusterMicros = Status == ClockStatus.Verified ? ClusterMicros : 0 };
        world.Carry(node.Id, to, peer => peer.Time!.Receive(node.Id, response));
    }

    private void Receive(ulong from, ClockMessage response) => core.OnResponse(new NodeId(from), response, Micros);

    private bool IsPlanted(Planted bug) => world.Options.Planted.HasFlag(bug);
}
