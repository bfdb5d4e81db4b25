using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Transfers of leadership: where a node is over its comfort zone although its shards are not.</summary>
public sealed class TransferTests
{
    private static readonly PlanningOptions Options = new();

    // n1 leads s-01 and s-03, together 86 % of its 200 mcore; n2 follows both and is nearly idle. No shard is near the threshold of 150.
    private static ClusterCase Busy(double measured = 1, bool hasForecast = true) =>
        new ClusterCase { Nodes = 2, Shards = 4, Replication = 2, FollowerRatio = 0.1, CpuMillicores = 200, Threshold = 150, MeasuredRatio = measured, HasForecast = hasForecast }
            .With(1, 60, 30).With(3, 82).With(2, 5).With(4, 5);

    [Fact]
    public void A_node_over_its_comfort_zone_hands_leadership_over_and_nothing_is_copied()
    {
        var result = Run(Busy().Plan());

        Assert.Empty(result.Plan!.Moves);
        var transfer = Assert.Single(result.Plan.Transfers);
        Assert.Equal((1, ClusterCase.Node(1), ClusterCase.Node(2)), (transfer.Number, transfer.From, transfer.To));
        Assert.Equal((0L, 0.0), (result.Figures.Bytes, result.Figures.MinutesOverAfter));
        Assert.True(result.Figures.MinutesOverBefore > 0);
        Assert.Matches("n1.* 87 %.* 03:00.* 70 %", result.Reason);
        Assert.Equal("47 % of n1's peak load; n2 then peaks at 51 %.", transfer.Reason);
        Assert.Contains("1 leader transfer", result.Plan.Reason, StringComparison.Ordinal);
        Assert.Equal([transfer.Shard], result.Plan.Preconditions.ShardsUsed);
    }

    [Fact]
    public void Where_nobody_has_room_a_follower_hands_over_one_of_its_own_first()
    {
        // n1 leads 90 + 60 of 200 mcore. n2 follows both and leads 60 + 70, so it has no room for either; n3 follows what n2 leads and is idle.
        var result = Run(new ClusterCase { Nodes = 3, Shards = 6, Replication = 2, FollowerRatio = 0.01, CpuMillicores = 200, Threshold = 150 }
            .With(1, 90).With(4, 60).With(2, 60).With(5, 70).With(3, 1).With(6, 1).Plan());

        Assert.Empty(result.Plan!.Moves);
        Assert.Equal([(ClusterCase.Node(2), ClusterCase.Node(3)), (ClusterCase.Node(1), ClusterCase.Node(2))], result.Plan.Transfers.Select(t => (t.From, t.To)));
        Assert.Contains("room for action 2", result.Plan.Transfers[0].Reason, StringComparison.Ordinal);
        Assert.Contains("of n1's peak load", result.Plan.Transfers[1].Reason, StringComparison.Ordinal);
        Assert.Equal(0, result.Figures.MinutesOverAfter);
    }

    [Fact]
    public void Room_may_be_two_nodes_further()
    {
        // As above, but n3 is as full as n2, and n4 is idle.
        var result = Run(new ClusterCase { Nodes = 4, Shards = 8, Replication = 2, FollowerRatio = 0.01, CpuMillicores = 200, Threshold = 150 }
            .With(1, 90).With(5, 60).With(2, 60).With(6, 70).With(3, 60).With(7, 70).With(4, 1).With(8, 1).Plan());

        Assert.Empty(result.Plan!.Moves);
        Assert.Equal([3, 2, 1], result.Plan.Transfers.Select(t => (int)t.From.Value));
        Assert.Equal([4, 3, 2], result.Plan.Transfers.Select(t => (int)t.To.Value));
        Assert.Equal(0, result.Figures.MinutesOverAfter);
    }

    [Fact]
    public void A_shard_over_its_threshold_is_not_helped_by_another_leader()
    {
        var result = Run(new ClusterCase { Nodes = 2, Shards = 2, Replication = 2, FollowerRatio = 0.1, CpuMillicores = 2000 }.With(1, 60, 60).With(2, 10).Plan());

        Assert.Empty(result.Plan!.Transfers);
        Assert.NotEmpty(result.Plan.Moves);
    }

    [Fact]
    public void What_transfers_leave_over_the_limit_is_moved()
    {
        // n1 leads a shard over its threshold and another that is nearly there: moving a segment of the first is not enough for the node.
        var result = Run(new ClusterCase { Nodes = 3, Shards = 6, Replication = 2, FollowerRatio = 0.1, CpuMillicores = 200, Threshold = 100 }
            .With(1, 60, 50).With(4, 95).With(2, 10).With(3, 10).With(5, 5).With(6, 5).Plan());

        Assert.NotEmpty(result.Plan!.Moves);
        Assert.NotEmpty(result.Plan.Transfers);
        Assert.All(result.Plan.Transfers, t => Assert.True(t.Number > result.Plan.Moves.Length));
        Assert.Equal(0, result.Figures.MinutesOverAfter);
    }

    [Fact]
    public void Leadership_rests_after_a_transfer_and_does_not_go_straight_back()
    {
        PastTransfer Before(int shard, int minutes) => new(ClusterCase.Shard(shard), ClusterCase.Node(2), ClusterCase.Node(1), ClusterCase.Now.AddMinutes(-minutes));
        var chosen = Run(Busy().Plan()).Plan!.Transfers[0].Shard.Value;

        Assert.DoesNotContain(Run(Busy().Plan() with { PastTransfers = [Before(chosen, 10)] }).Plan?.Transfers ?? [], t => t.Shard.Value == chosen);
        Assert.DoesNotContain(Run(Busy().Plan() with { PastTransfers = [Before(chosen, 100)] }).Plan?.Transfers ?? [], t => t.Shard.Value == chosen);
        Assert.Equal(chosen, Run(Busy().Plan() with { PastTransfers = [Before(chosen, 1500)] }).Plan!.Transfers[0].Shard.Value);
        var refused = Run(Busy().Plan() with { PastTransfers = [Before(1, 10), Before(3, 100)], Pinned = All() });
        Assert.Null(refused.Plan);
        Assert.Equal(
            ["s-01: in its 30 min cooldown: the leader changed 10 min ago", "s-03: n2 was its leader 100 min ago (return cooldown 2 h)"],
            refused.TransferRefusals.Select(r => $"{r.Shard}: {r.Reason}").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(true, 1, true, 1)]
    [InlineData(true, 1, false, 1)]
    [InlineData(true, 0.5, true, 0)]
    [InlineData(false, 1, true, 0)]
    [InlineData(false, 1, false, 0)]
    public void Only_measured_overload_ends_the_rest_and_only_after_a_transfer_on_a_forecast(bool wasAhead, double measured, bool hasForecast, int transfers)
    {
        PastTransfer Before(int shard) => new(ClusterCase.Shard(shard), ClusterCase.Node(2), ClusterCase.Node(1), ClusterCase.Now.AddMinutes(-10), wasAhead ? TransferCause.Forecast : TransferCause.Measured);

        var result = Run(Busy(measured, hasForecast).Plan() with { PastTransfers = [Before(1), Before(3)], Pinned = All() });

        Assert.Equal(transfers, result.Plan?.Transfers.Length ?? 0);
    }

    [Fact]
    public void By_way_of_a_third_node_it_does_not_go_back_sooner()
    {
        var input = new ClusterCase { Nodes = 3, Shards = 4, Replication = 3, FollowerRatio = 0.05, CpuMillicores = 200, Threshold = 300 }.With(1, 80).With(4, 81).With(2, 10).With(3, 60).Plan();
        PastTransfer Past(int shard, int from, int to, int minutes) => new(ClusterCase.Shard(shard), ClusterCase.Node(from), ClusterCase.Node(to), ClusterCase.Now.AddMinutes(-minutes));

        var result = Worded.Run(input with { PastTransfers = [Past(1, 2, 3, 62), Past(1, 3, 1, 31), Past(4, 3, 1, 5)], Pinned = Enumerable.Range(0, 4).Select(s => new SegmentId((ushort)s)).ToHashSet() }, Options);

        Assert.Null(result.Plan);
        Assert.Contains(result.TransferRefusals, r => r.Reason.Names("n2", "62 min", "2 h"));
    }

    [Fact]
    public void Who_takes_nothing_on_is_dead_or_would_be_over_its_limit_does_not_lead()
    {
        var excluded = Run(Busy().Plan() with { Excluded = new HashSet<NodeId> { ClusterCase.Node(2) } });
        var full = Run(new ClusterCase { Nodes = 2, Shards = 4, Replication = 2, FollowerRatio = 0.1, CpuMillicores = 200, Threshold = 150 }
            .With(1, 60, 30).With(3, 60).With(2, 65).With(4, 60).Plan() with { Pinned = All() });
        var changing = Run(Busy().Plan() with { ReplicasChanging = new HashSet<ShardId> { ClusterCase.Shard(1), ClusterCase.Shard(3) } });

        Assert.Empty(excluded.Plan?.Transfers ?? []);
        Assert.Contains(excluded.TransferRefusals, r => r.Reason.Names("n2", "draining"));
        Assert.Empty(full.Plan?.Transfers ?? []);
        Assert.Contains(full.TransferRefusals, r => r.Reason.StartsWith("n2 would reach ", StringComparison.Ordinal));
        Assert.Empty(changing.Plan?.Transfers ?? []);
    }

    [Fact]
    public void A_transfer_under_way_counts_as_made()
    {
        var made = Run(Busy().Plan()).Plan!.Transfers[0];

        Assert.Null(Run(Busy().Plan() with { TransfersUnderWay = [new TransferUnderWay(made.Shard, made.To)] }).Plan);
    }

    [Fact]
    public void Transfers_are_part_of_the_hash_and_of_what_makes_a_plan_stale()
    {
        var (input, plan) = (Busy().Plan(), Run(Busy().Plan()).Plan!);
        var map = input.Scores.Map;
        HashSet<NodeId> alive = [ClusterCase.Node(1), ClusterCase.Node(2)];
        IReadOnlyList<string> Failures(ShardMap now) => PlanPreconditionCheck.Failures(plan, now, alive, input.ShardPeaks(), []);
        var shard = map.Find(plan.Transfers[0].Shard)!;

        Assert.NotEqual(plan.Hash, new Plan(plan.Kind, plan.MadeAt, plan.Epoch, plan.Reason, plan.Moves, plan.Preconditions).Hash);
        Assert.Empty(Failures(map));
        Assert.Equal(
            [$"epoch 8: {shard.Id} is led by {ClusterCase.Node(2)}, the plan takes it from {ClusterCase.Node(1)}"],
            Failures(map.Apply(new ReplicasChanged(shard.Id, shard.Replicas, ClusterCase.Node(2)))));
        Assert.Equal(
            [$"epoch 8: {ClusterCase.Node(2)} no longer has a replica of {shard.Id}"],
            Failures(map.Apply(new ReplicasChanged(shard.Id, [ClusterCase.Node(1)], ClusterCase.Node(1)))));
    }

    [Fact]
    public void The_verifier_sees_a_transfer_to_a_node_without_a_replica_and_one_that_pushes_its_node_over()
    {
        var (input, result) = (Busy().Plan(), Run(Busy().Plan()));
        var plan = result.Plan!;
        IReadOnlyList<string> Of(params LeaderTransfer[] transfers) => PlanVerifier.Violations(
            input, result with { Plan = new Plan(plan.Kind, plan.MadeAt, plan.Epoch, plan.Reason, plan.Moves, plan.Preconditions, [.. transfers]) }, Options);

        Assert.Contains($"transfer 1 of s-03 to {ClusterCase.Node(9)} is not allowed", Of(plan.Transfers[0] with { To = ClusterCase.Node(9) }));
        Assert.Contains(Of(plan.Transfers[0], plan.Transfers[0] with { Number = 2, Shard = ClusterCase.Shard(1) }), v => v.StartsWith("the plan pushes n2 from ", StringComparison.Ordinal));
    }

    [Fact]
    public void A_plan_with_transfers_survives_being_kept_as_json()
    {
        var plan = Run(Busy().Plan()).Plan!;
        var json = new System.Text.Json.JsonSerializerOptions(System.Text.Json.JsonSerializerDefaults.Web);

        var again = System.Text.Json.JsonSerializer.Deserialize<Plan>(System.Text.Json.JsonSerializer.Serialize(plan, json), json)!;

        Assert.Equal((plan.Hash, plan.Transfers[0]), (again.Hash, again.Transfers[0]));
    }

    private static HashSet<SegmentId> All() => [.. Enumerable.Range(0, 8).Select(s => new SegmentId((ushort)s))];

    private static PlanningResult Run(PlanningInput input)
    {
        var result = Worded.Run(input, Options);
        Assert.Equal([], PlanVerifier.Violations(input, result, Options));
        return result;
    }
}
