using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>What plans, sizes and losses make of a server's account.</summary>
public sealed class ServerTraitTests
{
    private static readonly ScoringOptions Scoring = new() { ThresholdMillicores = 840 };

    [Theory]
    [InlineData(LoadSplit.Counters, false, true)]
    [InlineData(LoadSplit.Sample, false, true)]
    [InlineData(LoadSplit.Learning, false, false)]
    [InlineData(LoadSplit.Guess, false, false)]
    [InlineData(LoadSplit.Counters, true, true)]
    internal void No_plan_rests_on_key_counts(LoadSplit split, bool isKeyless, bool plans) => Assert.Equal(
        plans, Plan((member, n) => n == 0 ? member with { Split = split, IsMostlyKeyless = isKeyless } : member).Plan is not null);

    [Fact]
    public void A_throttled_server_is_no_target_although_it_looks_idlest()
    {
        var moves = Plan((member, n) => member with { IsThrottled = n == 2 }).Plan!.Moves;

        Assert.Equal([ClusterCase.Shard(2)], moves.Select(move => move.To).Distinct());
    }

    [Fact]
    public void A_sample_of_requests_replaces_the_split_of_a_history_by_key_counts()
    {
        var input = new ClusterCase { Nodes = 1, Shards = 1 }.With(1, 200, 200, 200, 200).Input();
        input =
            input with { Measured = new([700, 100, 0, 0], [0, 0, 0, 0]), Members = [input.Members[0] with { Split = LoadSplit.Sample }] };

        Assert.Equal([700, 100, 0, 0], Scorer.Run(input, Scoring).Segments.Select(segment => Math.Round(segment.Peak)));
    }

    [Fact]
    public void Reads_on_replicas_count_in_the_size()
    {
        var need = CapacityOutlook.Of(Replicated("1234567890", 0), new long[50], 0, isSplitByCount: false)[0].Placed().Need(3);

        Assert.Equal(new Need(5, CapacityLimit.ReplicaCpu), need);
    }

    [Fact]
    public void Reads_that_nobody_forecast_raise_a_replicas_outlook_at_once() =>
        Assert.Equal(600, Replicated("1234567890", 1, isForecast: false).Nodes[5].PerStep[0], 3);

    [Theory]
    [InlineData("a", 3)]
    [InlineData("b", 2)]
    public void A_move_within_a_host_is_no_relief_for_its_memory(string secondHost, int target)
    {
        const float Mega = 1 << 20;
        float[] none = new float[6], data = [300 * Mega, 300 * Mega, 200 * Mega, 100 * Mega, 0, 200 * Mega];
        var cluster = new ClusterCase { Nodes = 3, Shards = 3, Use = n => new(0, (n == 1 ? 900L : n == 2 ? 0 : 200) << 20, 0, 0) };
        var input = cluster.With(1, 1, 1, 1, 1).With(2, 1).With(3, 1).Input();
        MemberLoad Placed(MemberLoad member, int n) =>
            member with { Host = n == 0 ? "a" : n == 1 ? secondHost : "c", Shared = [NodeResource.Memory] };
        var board = Scorer.Run(input with { Members = [.. input.Members.Select(Placed)], Bytes = new(none, none, data, []) }, Scoring);

        var plan = Planner.Run(new PlanningInput(ClusterCase.Now, board, [.. data.Select(size => (long)size)]), new PlanningOptions()).Plan;

        Assert.Equal([ClusterCase.Shard(target)], plan!.Moves.Select(move => move.To).Distinct());
    }

    [Theory]
    [InlineData(1, 0.7)]
    [InlineData(0, 0.1)]
    public void A_successor_keeps_its_reads(double readShare, double expected) =>
        Assert.Equal(expected, PrimaryLoss.Worst(Replicated("1234567890", readShare), _ => 1)!.Utilisation, 3);

    [Theory]
    [InlineData("1122323311", LossOutcome.Survives)]
    [InlineData("1112322311", LossOutcome.Unavailable)]
    [InlineData("1122313311", LossOutcome.Unavailable)]
    internal void The_loss_of_a_host_needs_a_copy_and_a_majority_elsewhere(string hosts, LossOutcome expected) =>
        Assert.Equal(expected, DomainLoss.Worst(Replicated(hosts, 1), _ => 1, member => member.Host)!.Outcome);

    private static PlanningResult Plan(Func<MemberLoad, int, MemberLoad> change)
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 150, 150, 150, 150, 150, 150).With(2, 250).With(3, 50).Input();
        var board = Scorer.Run(input with { Members = [.. input.Members.Select(change)] }, Scoring);
        return Planner.Run(new PlanningInput(ClusterCase.Now, board, new long[8]) { LeadersStay = true }, new PlanningOptions());
    }

    // Five primaries at 10 %, and then their replicas at 60 %.
    private static ScoreBoard Replicated(string hosts, double readShare, bool isForecast = true)
    {
        var cluster = new ClusterCase { Nodes = 10, Shards = 5, FollowerRatio = 6 };
        var input = Enumerable.Range(0, 50).Aggregate(cluster, (all, segment) => all.With(1 + (segment / 10), 10)).Input();
        ShardInfo WithReplica(ShardInfo shard) => shard with { Replicas = [shard.PreferredLeader, ClusterCase.Node(shard.Id.Value + 5)] };
        return Scorer.Run(
            input with
            {
                FollowerCpu = isForecast ? input.FollowerCpu : null,
                Map = input.Map with { Shards = [.. input.Map.Shards.Select(WithReplica)] },
                Members = [.. input.Members.Select((m, n) => m with { IsPrimary = n < 5, ReadShare = readShare, Host = $"{hosts[n]}" })],
            },
            Scoring);
    }
}
