using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

public sealed class WorldNodesTests
{
    private const int Hot = 5;

    private readonly ControlWorld world = new(new OneHotSegment());

    private IFleet Fleet => world.Engine.Fleet;

    [Fact]
    public async Task A_leader_transfer_moves_the_load_that_the_nodes_report()
    {
        var shard = Fleet.State.Map.Shards[world.Owners[Hot]];
        var follower = shard.Replicas.First(node => node != shard.PreferredLeader);
        Assert.Equal(shard.PreferredLeader, BusiestAtNextPoll());

        await ((IReplicaControl)Fleet).TransferLeaderAsync(shard.Id, new(shard.PreferredLeader, follower, "ann", ""), default);

        Assert.Equal(follower, BusiestAtNextPoll());
        Assert.Equal((1, 0), (world.Transfers, world.Score.Moves));
    }

    [Fact]
    public void A_move_counts_at_its_commit_and_a_peer_can_end_its_rollback_window()
    {
        var (source, target) = (world.Owners[Hot], (world.Owners[Hot] + 1) % world.Leaders.Length);

        MoveTo(target);

        Assert.Equal((target, 1, world.Cluster.Bytes[Hot]), (world.Owners[Hot], world.Score.Moves, world.Score.Bytes));
        Assert.Equal([MigrationPhase.Retaining], Fleet.State.Migrations.Select(move => move.Phase));

        MoveTo(source);

        Assert.Equal((source, 2), (world.Owners[Hot], world.Score.Moves));
        Assert.Equal([MigrationPhase.Done, MigrationPhase.Retaining], Fleet.State.Migrations.Select(move => move.Phase));
    }

    private void MoveTo(int shard)
    {
        world.Move(Hot, shard);
        while (world.IsMoving)
        {
            Assert.True(world.TryStep());
        }
    }

    private NodeId BusiestAtNextPoll()
    {
        Assert.True(world.TryStep());
        world.Engine.Poll();
        return Fleet.State.Nodes.MaxBy(node => node.Use.CpuMillicores)!.Id;
    }

    /// <summary>It ends before a rollback window would.</summary>
    private sealed class OneHotSegment : IWorldCase
    {
        public int Seed => 1;

        public DateTimeOffset Origin => ControlCase.Zero;

        public int Start => 0;

        public int End => 300;

        public int PollSeconds => 15;

        public int StepSeconds => PollSeconds;

        public double Noise => 0;

        public double MissedPolls => 0;

        public WorldCluster Layout { get; } = WorldNodes.LayoutOf(new() { Nodes = 4, Segments = 64, NodeGigabytes = 3 });

        public (double[] Segments, double[] Servers) DemandAt(double second, int[] owners) =>
            ([.. owners.Select((_, segment) => segment == Hot ? 2000.0 : 1)], new double[Layout.Servers]);
    }
}
