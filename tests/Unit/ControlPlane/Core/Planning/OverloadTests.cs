using System.Text.Json;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Three primaries of 100 millicores with the default threshold. Each has 20 equal segments.</summary>
public sealed class OverloadTests
{
    [Fact]
    public void A_plan_leaves_headroom_below_the_comfort_zone() => Assert.InRange(Run(Primaries(76, 25, 25)).Nodes[0].After, 0.5, 0.62);

    [Fact]
    public void A_trifle_gets_no_plan()
    {
        var result = Run(Primaries(72, 66, 69));

        Assert.Null(result.Plan);
        Assert.Equal("No plan lowers the peak of n1 enough to be worth it.", result.Headline);
    }

    [Fact]
    public void The_worst_node_is_helped_although_its_targets_leave_their_comfort_zone()
    {
        var after = Run(Primaries(100, 68, 68)).Nodes.Select(node => node.After).ToList();

        Assert.All(after, utilisation => Assert.InRange(utilisation, 0.7, 0.85));
    }

    [Fact]
    public void A_node_that_the_moves_off_its_hot_shard_relieve_does_not_give_up_its_other_shards()
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 12, Replication = 3, CpuMillicores = 115, Threshold = 25 }
            .With(1, [.. Enumerable.Repeat(10.5, 12)]);
        var after = Run(Enumerable.Range(2, 11).Aggregate(cluster, (all, shard) => all.With(shard, 4))).Nodes.Select(node => node.After);

        Assert.All(after, utilisation => Assert.InRange(utilisation, 0.35, 0.62));
    }

    [Fact]
    public void No_target_is_filled_above_ninety_per_cent() =>
        Assert.All(Run(Primaries(160, 75, 75)).Nodes.Skip(1), node => Assert.InRange(node.After, 0.76, 0.9));

    [Theory]
    [InlineData(0, 0, "No move helps n1: full caches take slots only with --allow-eviction.")]
    [InlineData(4_000_000, 6, null)]
    public void Full_caches_take_as_much_as_they_may_evict(long mayEvict, int moves, string? headline)
    {
        const long limit = 100_000_000;
        var input = Primaries(140, 10, 10).Input();
        var caches = input.Members.Select(m => m with
        {
            Member = m.Member with { Capacity = m.Member.Capacity with { MemoryBytes = limit } },
            Use = new NodeUse(0, 0, 0, 0) with { MemoryBytes = limit },
            IsPrimary = true,
            Evicts = true,
            MayEvictBytes = mayEvict,
        });
        var board = Scorer.Run(input with { Members = [.. caches] }, new ScoringOptions { ThresholdMillicores = 84 });

        var result = Run(Primaries(140, 10, 10).Plan() with { Scores = board });

        Assert.Equal((moves, headline), (result.Figures.Moves, result.Plan is null ? result.Headline : null));
    }

    [Fact]
    public void A_lasting_overload_is_relieved_now_although_all_segments_are_large()
    {
        var result = Run(Primaries(76, 40, 40).Plan() with { SegmentBytes = [.. Enumerable.Repeat(4_000_000_000L, 60)] });

        Assert.Equal(ClusterCase.Now, result.Figures.SuggestedStart);
    }

    [Fact]
    public void A_cluster_that_is_too_small_is_told_so() =>
        Assert.Equal("No move helps n1: add a node.", Run(Primaries(95, 92, 90)).Headline);

    [Fact]
    public void One_plan_relieves_a_saturated_node_of_more_than_it_shows()
    {
        var input = Primaries(100, 25, 25).Input();
        var saturated = input with
        {
            Members = [input.Members[0] with { IsSaturated = true }, .. input.Members.Skip(1)],
            Measured = input.Measured with { Saturated = [.. Enumerable.Range(0, 60).Select(segment => segment < 20)] },
        };

        var result = Run(Primaries(100, 25, 25).Plan() with { Scores = Scorer.Run(saturated, new() { ThresholdMillicores = 84 }) });

        Assert.Equal(
            "n1 is saturated: its estimated demand is 150 % of its CPU. 11 moves (11.0 MB) lower it to 68 %.", result.Reason);
    }

    // No demand is assumed for a replica's reads.
    [Fact]
    public void The_load_of_a_saturated_node_is_a_lower_bound_if_no_demand_is_assumed()
    {
        var input = Primaries(96, 25, 25).Input();
        var saturated = input with { Members = [input.Members[0] with { IsSaturated = true }, .. input.Members.Skip(1)] };

        var result = Run(Primaries(96, 25, 25).Plan() with { Scores = Scorer.Run(saturated, new() { ThresholdMillicores = 84 }) });

        Assert.StartsWith("n1 is saturated: its demand is at least 96 % of its CPU.", result.Reason);
    }

    [Fact]
    public void A_key_whose_estimated_demand_would_saturate_its_target_stays()
    {
        var cluster = new ClusterCase { Nodes = 3, Shards = 3, CpuMillicores = 100, HasForecast = false, Base = node => node > 1 ? 41 : 0 }
            .With(1, 45, 55).With(2, 1).With(3, 1);
        var input = cluster.Input();
        var saturated = input with
        {
            Members = [input.Members[0] with { IsSaturated = true }, .. input.Members.Skip(1)],
            Measured = input.Measured with { Saturated = [true, true, false, false] },
        };

        var result = Run(cluster.Plan() with { Scores = Scorer.Run(saturated, new() { ThresholdMillicores = 200 }) });

        // What the key is served now would fit: 42 + 45.
        Assert.Null(result.Plan);
    }

    [Fact]
    public void A_hot_shard_its_leader_and_its_follower_are_one_finding()
    {
        var cluster = new ClusterCase
        {
            Nodes = 6,
            Shards = 6,
            Replication = 2,
            FollowerRatio = 0.6,
            CpuMillicores = 100,
            Threshold = 84,
            MeasuredRatio = 0.2,
            Shape = k => k < 6 ? 0.2 : 1,
        };

        var result = Run(cluster.With(1, Segments(140)).Plan() with { LeadersStay = true });

        var finding = Assert.Single(result.Findings);
        var peak = ClusterCase.Now.AddMinutes(30);
        Assert.Equal(
            new PlanFinding(
                FindingKind.Overload, SubjectKind.Node, "n1", FindingResource.Cpu, peak, peak, 0.7, 0, 0, FindingBasis.Forecast),
            finding with { Before = 0, After = 0 });
        Assert.Matches(
            @"^n1 is predicted to reach 140 % of its CPU at 03:30 \(comfort zone 70 %\)\. \d+ moves \(.* MB\) lower it to \d+ %\.$",
            result.Reason);
        Assert.Equal(90, result.Figures.MinutesOverBefore);
        Assert.Equal(finding, JsonSerializer.Deserialize<PlanFinding>(JsonSerializer.Serialize(finding)));
    }

    [Fact]
    public void A_full_node_is_not_described_as_a_future_overload()
    {
        var cluster = new ClusterCase { Threshold = 2000, Use = n => new(n == 1 ? 1150 : 100, 0, 0, 0) }.With(1, 600, 550).With(2, 100);

        Assert.Matches(@"^n1 is at 115\s% of its CPU", Worded.Run(cluster.Plan(), new PlanningOptions()).Reason);
    }

    private static double[] Segments(double total) => [.. Enumerable.Repeat(total / 20, 20)];

    private static ClusterCase Primaries(double first, double second, double third) =>
        new ClusterCase { Nodes = 3, Shards = 3, CpuMillicores = 100, Threshold = 84 }
            .With(1, Segments(first)).With(2, Segments(second)).With(3, Segments(third));

    private static PlanningResult Run(ClusterCase cluster) => Run(cluster.Plan());

    private static PlanningResult Run(PlanningInput input)
    {
        var result = Worded.Run(input, new PlanningOptions());
        Assert.Equal([], PlanVerifier.Violations(input, result, new PlanningOptions()));
        return result;
    }
}
