using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>
/// Runs a <see cref="ControlWorld"/> on the product's simulated nodes. They decide on the map, and on the phases, limits and rollback
/// windows of moves. The world supplies the load.
/// </summary>
internal sealed class WorldNodes : IWorldEngine
{
    private readonly ControlWorld world;
    private readonly SimulatedFleet fleet;
    private readonly WorldReports reports;
    private readonly List<(SegmentId Segment, ShardId To)> queued = [];
    private int requests;

    public WorldNodes(ControlWorld world, SimulatedOptions options)
    {
        (this.world, reports) = (world, new(world, options.ClusterId));
        fleet = new(options, MigrationLimits.Default, new WorldTime(world));
        fleet.Begin(null);
    }

    public IFleet Fleet => fleet;

    public bool IsMoving => queued.Count > 0 || fleet.State.Migrations.Any(move => move.Phase.TakesPlace());

    /// <summary>The cluster that these options bootstrap.</summary>
    public static WorldCluster LayoutOf(SimulatedOptions options)
    {
        var fleet = new SimulatedFleet(options, MigrationLimits.Default, TimeProvider.System);
        var map = fleet.Genesis.Map;
        int[] capacities = [.. fleet.Members.Select(member => member.Capacity.CpuMillicores)];
        return new(capacities, [.. map.Owners.Select(shard => shard.Value - 1)], [.. fleet.SegmentBytes], 1e9 * options.NodeGigabytes)
        {
            Nodes = options,
            Holders = [.. map.Shards.Select(shard => shard.Replicas.OrderBy(n => n != shard.PreferredLeader).Select(ServerOf).ToArray())],
            FollowerShare = (SimulatedLoad.MicrosPerRequest(2) / SimulatedLoad.MicrosPerRequest(1)) - 1,
        };
    }

    public void Move(int segment, int toShard) => queued.Add((new((ushort)segment), new((ushort)(toShard + 1))));

    public IEnumerable<int> StartCopies()
    {
        queued.RemoveAll(move => TryStart(move.Segment, move.To));
        FollowMap();
        return fleet.State.Migrations.Where(move => move.Phase == MigrationPhase.Shadowing)
            .Select(move => (move.From, move.To)).Distinct()
            .SelectMany(pair => new[] { world.Leaders[pair.From.Value - 1], world.Leaders[pair.To.Value - 1] });
    }

    public void Advance(int seconds, double[] utilisation)
    {
        fleet.Advance(seconds);
        FollowMap();
    }

    public List<LoadReport> Poll()
    {
        var polled = new List<LoadReport>();
        foreach (var (server, node) in fleet.State.Nodes.Index().Where(node => world.Answers[node.Index]))
        {
            var hosting = node with { Replicas = [.. WorldReports.ReplicasOf(node.Id, fleet.State.Map)] };
            polled.Add(reports.Of(reports.Measure(hosting, server, world.Now), server, world.Now));
        }

        // The state shows a report only after the next step.
        polled.ForEach(fleet.Reported);
        fleet.Advance(0);
        return polled;
    }

    private static int ServerOf(NodeId node) => (int)node.Value - 1;

    // The simulated nodes answer synchronously.
    private static T ResultOf<T>(Task<T> answer) => answer.GetAwaiter().GetResult();

    // A peer may end a rollback window, as the product's urgent plans do.
    private bool TryStart(SegmentId segment, ShardId to)
    {
        if (fleet.State.Migrations.FirstOrDefault(move => move.Segment == segment && !move.Phase.IsEnded()) is { } earlier)
        {
            _ = ResultOf(fleet.ChangeMoveAsync(earlier.Id, MoveChange.Finish, "peer", "", default));
            return false;
        }

        var request = new StartMigration("peer", ++requests, segment, fleet.State.Map.OwnerOf(segment), to, "peer", "");
        var answer = ResultOf(fleet.StartMovesAsync([request], default))[0];
        return answer.Accepted ? true : throw new InvalidOperationException($"The nodes refused {request}: {answer}");
    }

    private void FollowMap()
    {
        var map = fleet.State.Map;
        foreach (var (segment, shard) in map.Owners.Index().Where(owner => world.Owners[owner.Index] != owner.Item.Value - 1))
        {
            world.Commit(segment, shard.Value - 1);
        }

        foreach (var (shard, info) in map.Shards.Index().Where(shard => world.Leaders[shard.Index] != ServerOf(shard.Item.PreferredLeader)))
        {
            world.Transfer(shard, ServerOf(info.PreferredLeader));
        }
    }

    private sealed class WorldTime(ControlWorld world) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => world.Now;
    }
}
