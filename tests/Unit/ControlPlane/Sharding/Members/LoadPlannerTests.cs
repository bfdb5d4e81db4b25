using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Sharding.Members;

public sealed class LoadPlannerTests
{
    private static readonly ShardId Third = ClusterCase.Shard(3);

    [Fact]
    public void A_new_primary_is_filled_by_load_not_by_slot_count()
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 30, 30, 30, 30).With(2, 15, 15, 15, 15);

        var moves = Planner(cluster, StateOf(cluster)).Fill(ClusterCase.Node(3));

        Assert.Equal([(ClusterCase.Shard(1), Third), (ClusterCase.Shard(1), Third)], moves.Select(m => (m.From, m.To)));
    }

    [Fact]
    public void An_emptied_primarys_load_goes_to_the_idle_one_as_far_as_its_memory_reaches()
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 40, 40).With(2, 1, 1).With(3, 20, 20, 15, 10);
        var state = StateOf(cluster) with { Retiring = [Third] };
        var left = new MemoryLeft(new Dictionary<NodeId, double> { [ClusterCase.Node(2)] = 2500 }, _ => 1000);

        Assert.Equal([2, 2, 2, 2], Planner(cluster, state).Empty(ClusterCase.Node(3)).Select(m => (int)m.To.Value));
        Assert.Equal([1, 1, 2, 2], Planner(cluster, state, left).Empty(ClusterCase.Node(3)).Select(m => (int)m.To.Value));
    }

    [Fact]
    public void A_plan_for_a_primarys_last_slots_is_refused_unless_it_is_being_emptied()
    {
        var state = StateOf(new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 1, 1).With(2, 1).With(3, 1));
        var plan = new Plan(
            "load", ClusterCase.Now, 1, "", [new Move(1, new SegmentId(3), Third, ClusterCase.Shard(1), 0, 0, "")], new([], [], 0, []));

        Assert.Contains("last slots of n3", Assert.Single(PlanSlots.LastSlots(plan, state)), StringComparison.Ordinal);
        Assert.Empty(PlanSlots.LastSlots(plan, state with { Retiring = [Third] }));
        Assert.Null(PlanSlots.WhyChanged(plan, PlanSlots.Of(plan, state), 1, state));
        Assert.Contains("another tool moved slots", PlanSlots.WhyChanged(plan, [SlotSet.Parse("5")], 1, state), StringComparison.Ordinal);
    }

    private static LoadPlanner Planner(ClusterCase cluster, FleetState state, MemoryLeft? left = null) =>
        new(state, cluster.Board(), _ => 1000, left);

    private static FleetState StateOf(ClusterCase cluster) => FleetState.Unknown with
    {
        Map = cluster.Map(),
        OwnLayout = SlotLayout.Even(cluster.SegmentCount),
        Nodes =
        [
            .. cluster.Input().Members.Select(m =>
                new FleetNode(m.Member, NodeHealth.Alive, new NodeUse(0, 0, 0, 0), 0, "", [], new Dictionary<NodeId, int>(), null)),
        ],
    };
}
