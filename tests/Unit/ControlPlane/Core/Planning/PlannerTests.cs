using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class PlannerTests
{
    private static readonly PlanningOptions Options = new();

    [Fact]
    public void Of_a_swap_each_move_says_what_it_is_for()
    {
        // The first shard has 110 mcore and the second 85: neither has room for a segment of the other before it gives one away.
        var plan = Worded.Run(new ClusterCase().With(1, 60, 50).With(2, 45, 40).Plan(), Options).Plan!;

        Assert.Equal(2, plan.Moves.Length);
        var maker = Assert.Single(plan.Moves, m => m.From == ClusterCase.Shard(2));
        var other = Assert.Single(plan.Moves, m => m.From == ClusterCase.Shard(1));
        Assert.Contains($"room for action {other.Number};", maker.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain("room for", other.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void No_segment_goes_to_a_shard_in_fewer_failure_zones()
    {
        string[] zones = ["a", "b", "c", "a", "a", "a"];
        var cluster = new ClusterCase { Nodes = 6, Shards = 2, Replication = 3, FollowerRatio = 0.1 }.With(1, 60, 60).With(2, 10);
        ShardInfo Shard(int id, params int[] nodes) => new(ClusterCase.Shard(id), [.. nodes.Select(ClusterCase.Node)], ClusterCase.Node(nodes[0]));
        var input = cluster.Input();
        var board = Scorer.Run(
            input with { Map = input.Map with { Shards = [Shard(1, 1, 2, 3), Shard(2, 4, 5, 6)] }, Members = [.. input.Members.Select((m, i) => m with { Member = m.Member with { Zone = zones[i] } })] },
            new ScoringOptions { ThresholdMillicores = 100 });

        var result = Worded.Run(new PlanningInput(ClusterCase.Now, board, [1, 1, 1]), new PlanningOptions());

        Assert.Null(result.Plan);
        Assert.Contains(result.Refusals, r => r.Reason.Names("s-02", "1 failure zone", "3"));
    }

    [Fact]
    public void All_fine_gives_nothing_to_do_with_figures()
    {
        var result = Run(new ClusterCase().With(1, 30, 20).With(2, 40).Plan());

        Assert.Null(result.Plan);
        Assert.Matches("^No overload is predicted. The busiest shard, s-01, .* 50 millicores at 03:00 .*100", result.Reason);
        Assert.Empty(result.Refusals);
        Assert.Equal(0, result.Figures.MinutesOverBefore);
        Assert.Null(result.Figures.CrossesAt);
    }

    [Fact]
    public void A_shard_that_will_pass_the_threshold_is_relieved_before_it_does()
    {
        // Below 100 for the next hour and 4 hours more, then 125.
        var plan = new ClusterCase { Shape = k => k < 16 ? 0.5 : 1.25 }.With(1, 30, 25, 45).With(2, 10).Plan();

        var result = Run(plan);

        var move = Assert.Single(result.Plan!.Moves);
        Assert.Equal((ClusterCase.Shard(1), ClusterCase.Shard(2)), (move.From, move.To));
        Assert.Equal(ClusterCase.Now.AddHours(5), result.Figures.CrossesAt);
        Assert.InRange(result.Figures.LatestStart!.Value, ClusterCase.Now.AddHours(4.9), ClusterCase.Now.AddHours(5));
        Assert.Equal(19 * 60, result.Figures.MinutesOverBefore);
        Assert.Equal(0, result.Figures.MinutesOverAfter);
        Assert.Matches(@"^s-01 is predicted to reach 125 millicores at 08:00 \(threshold 100\)\. 1 move", result.Plan.Reason);
        Assert.Matches("^[0-9]+ % of s-01.*s-02 then peaks at", move.Reason);
        Assert.Equal("load", result.Plan.Kind);
    }

    [Fact]
    public void Who_passes_a_limit_first_is_named_first_whatever_its_number()
    {
        // s-03 is over its threshold at once, s-01 and s-02 an hour later.
        var result = Run(new ClusterCase { Shards = 5, Nodes = 5, Shape = k => k < 12 ? 0.9 : 1.2 }.With(1, 45, 45).With(2, 45, 45).With(3, 60, 60).With(4, 10).With(5, 10).Plan());

        Assert.Matches("^s-03 [^.]*144 millicores at 04:00", result.Plan!.Reason);
        Assert.Equal(ClusterCase.Now, result.Figures.CrossesAt);
    }

    [Theory]
    [InlineData(0.15, false)]
    [InlineData(0.24, true)]
    public void Data_are_copied_only_for_load_that_is_likely_to_pass_the_limit(double spread, bool moves)
    {
        // Expected are 90; one time in ten there are 107, or 118.
        var result = Run(new ClusterCase { Spread = spread, Correlation = 1 }.With(1, 45, 45).With(2, 10).Plan());

        Assert.Equal(moves, result.Plan is not null);
        Assert.Equal(!moves, result.Reason.Contains("No plan pays for that risk", StringComparison.Ordinal));
    }

    [Fact]
    public void The_cheapest_move_that_relieves_is_taken()
    {
        var result = Run(new ClusterCase { Bytes = [900_000_000, 1_000_000, 900_000_000, 1] }.With(1, 40, 40, 40).With(2, 10).Plan());

        Assert.Equal(new SegmentId(1), Assert.Single(result.Plan!.Moves).Segment);
        Assert.Equal(1_000_000, result.Figures.Bytes);
    }

    [Fact]
    public void The_nearer_of_two_equally_empty_targets_is_taken()
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, 60, 60).With(2, 10).With(3, 10).Plan() with
        {
            RoundTripMicros = new Dictionary<(NodeId From, NodeId To), int> { [(ClusterCase.Node(1), ClusterCase.Node(2))] = 900, [(ClusterCase.Node(1), ClusterCase.Node(3))] = 200 },
        };

        var move = Assert.Single(Run(input).Plan!.Moves);

        Assert.Equal(ClusterCase.Shard(3), move.To);
    }

    [Fact]
    public void A_segment_too_hot_for_any_shard_is_named_and_only_its_neighbours_leave()
    {
        var result = Run(new ClusterCase().With(1, 150, 20).With(2, 10).Plan());
        var alone = Run(new ClusterCase().With(1, 150).With(2, 30).Plan());

        Assert.Equal(new SegmentId(1), Assert.Single(result.Plan!.Moves).Segment);
        Assert.Matches("too hot.*150 millicores at 03:00", Assert.Single(result.Refusals).Reason);
        Assert.Null(alone.Plan);
        Assert.StartsWith("Segment 0 is too hot", alone.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Beside_a_hot_segment_that_fits_alone_the_others_leave()
    {
        var result = Run(new ClusterCase { Bytes = [1L << 34, 1000, 1000, 1000] }.With(1, 90, 20, 15).With(2, 10).Plan());

        Assert.Equal([1, 2], result.Plan!.Moves.Select(m => (int)m.Segment.Value).Order());
        Assert.Equal(0, result.Figures.MinutesOverAfter);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_shard_of_many_segments_is_relieved_by_as_few_as_needed(bool hasForecast)
    {
        var result = Run(new ClusterCase { Nodes = 3, Shards = 3, HasForecast = hasForecast }.With(1, [.. Enumerable.Repeat(5.0, 30)]).With(2, 20).With(3, 20).Plan());

        // Segments of 5 leave 150, down to the headroom below the threshold.
        Assert.Equal(13, result.Plan!.Moves.Length);
        Assert.Equal(85, result.Shards[0].AfterMillicores, 1e-3);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void With_all_shards_full_nothing_moves_and_the_nearest_target_is_named(bool hasForecast)
    {
        var result = Run(new ClusterCase { HasForecast = hasForecast }.With(1, 60, 60).With(2, 95).Plan());

        Assert.Null(result.Plan);
        var refusal = result.Refusals.First(r => r.Segment == new SegmentId(0));
        Assert.Equal(ClusterCase.Shard(2), refusal.To);
        Assert.True(refusal.Reason.Names("s-02", "155 millicores", "(threshold 100)"));
    }

    [Fact]
    public void A_plan_that_lowers_the_highest_peak_betters_the_balance()
    {
        // n1 is relieved. Then n2 is the busiest, hours later, while the others have little to do: that is no worse balance than before.
        var result = Run(new ClusterCase { Nodes = 3, Shards = 3, CpuMillicores = 200, Threshold = 500, Course = (s, k) => s == 2 ? (k < 10 ? 0.9 : 1) : k < 10 ? 1 : 0.1 }
            .With(1, 100, 70).With(2, 130).With(3, 50).Plan());

        Assert.Equal(170 / 116.667, result.Figures.BalanceBefore, 1e-2);
        Assert.Equal(130 / 116.667, result.Figures.BalanceAfter, 1e-2);
    }

    [Fact]
    public void A_move_to_a_shard_on_the_same_node_does_not_relieve_the_node()
    {
        // Shards 1 and 3 are on n1, which is at 90 % of its CPU; s-02 and s-04 are on n2.
        var result = Run(new ClusterCase { Shards = 4, CpuMillicores = 200, Threshold = 150 }.With(1, 60, 50).With(3, 70).With(2, 10).With(4, 10).Plan());

        Assert.NotEmpty(result.Plan!.Moves);
        Assert.All(result.Plan.Moves, m => Assert.Contains(m.To, new[] { ClusterCase.Shard(2), ClusterCase.Shard(4) }));
        Assert.Equal(0.9, result.Nodes[0].Before, 1e-3);
        Assert.InRange(result.Nodes[0].After, 0, 0.7 * 0.95 + 1e-6);
        Assert.InRange(result.Nodes[1].After, 0, 0.7 * 0.95 + 1e-6);
        Assert.Matches("^n1 .*90 % of its CPU", result.Reason);
        Assert.True(result.Figures.BalanceAfter < result.Figures.BalanceBefore);
    }

    [Fact]
    public void Following_costs_too_so_a_fully_replicated_cluster_only_moves_the_leaders_share()
    {
        var result = Run(new ClusterCase { Nodes = 2, Shards = 2, Replication = 2, FollowerRatio = 0.5, CpuMillicores = 200, Threshold = 1000 }
            .With(1, 60, 50, 50).With(2, 10).Plan());

        // n1: 160 + 5 of 140 allowed; a segment of 60 that it then follows takes 30 off.
        Assert.NotEmpty(result.Plan!.Moves);
        Assert.Equal(165.0 / 200, result.Nodes[0].Before, 1e-3);
        var moved = result.Plan.Moves.Sum(m => m.PeakMillicores);
        Assert.Equal((165 - (moved / 2)) / 200, result.Nodes[0].After, 1e-3);
    }

    [Fact]
    public void A_move_under_way_counts_as_done()
    {
        var input = new ClusterCase().With(1, 60, 60).With(2, 10).Plan() with
        {
            UnderWay = [new MoveUnderWay(new SegmentId(0), ClusterCase.Shard(1), ClusterCase.Shard(2))],
        };

        var result = Run(input);

        Assert.Null(result.Plan);
        Assert.Equal(0, result.Figures.MinutesOverBefore);
        Assert.Equal([60.0, 70.0], result.Shards.Select(s => Math.Round(s.BeforeMillicores, 3)));
    }

    [Fact]
    public void A_segment_that_just_moved_rests_and_does_not_go_straight_back()
    {
        var busy = new ClusterCase { Bytes = [1, 1, 1] }.With(1, 60, 60).With(2, 10).Plan();
        var resting = busy with { Past = [new PastMove(new SegmentId(0), ClusterCase.Shard(2), ClusterCase.Shard(1), ClusterCase.Now.AddMinutes(-10))] };
        var back = busy with { Past = [new PastMove(new SegmentId(0), ClusterCase.Shard(2), ClusterCase.Shard(1), ClusterCase.Now.AddMinutes(-100))] };
        var longAgo = busy with { Past = [new PastMove(new SegmentId(0), ClusterCase.Shard(2), ClusterCase.Shard(1), ClusterCase.Now.AddMinutes(-1500))] };

        Assert.Equal(new SegmentId(1), Assert.Single(Run(resting).Plan!.Moves).Segment);
        Assert.Contains(Run(resting).Refusals, r => r.Reason.Names("30 min", "s-01", "10 min"));
        Assert.Equal(new SegmentId(1), Assert.Single(Run(back).Plan!.Moves).Segment);
        Assert.Equal(new SegmentId(0), Assert.Single(Run(longAgo).Plan!.Moves).Segment);
    }

    [Fact]
    public void A_segment_does_not_go_back_by_way_of_another_shard_either_and_rests_after_a_cancelled_move()
    {
        var busy = new ClusterCase { Nodes = 3, Shards = 3, Bytes = [1, 1, 1, 1] }.With(1, 60, 60).With(2, 10).With(3, 90).Plan() with { Pinned = new HashSet<SegmentId> { new(1), new(2), new(3) } };
        PastMove Moved(int from, int to, int minutes) => new(new SegmentId(0), ClusterCase.Shard(from), ClusterCase.Shard(to), ClusterCase.Now.AddMinutes(-minutes));

        Assert.Equal(ClusterCase.Shard(2), Assert.Single(Run(busy).Plan!.Moves).To);
        Assert.Null(Run(busy with { Past = [Moved(2, 3, 120), Moved(3, 1, 60)] }).Plan);
        var cancelled = Run(busy with { Past = [Moved(1, 2, 10) with { WasCancelled = true }] });
        Assert.Null(cancelled.Plan);
        Assert.Contains(cancelled.Refusals, r => r.Reason.Names("30 min", "s-02", "cancelled", "10 min"));
    }

    [Fact]
    public void What_is_on_its_way_needs_its_memory_too()
    {
        // n2 has room for 1.6 MB; segment 3 brings 1 MB.
        var input = new ClusterCase { Use = n => new NodeUse(0, n == 2 ? 911_060_000 : 0, 0, 0), Bytes = [1_000_000, 1_000_000, 1, 1_000_000] }.With(1, 60, 60).With(2, 10).With(1, 1).Plan();
        var coming = new MoveUnderWay(new SegmentId(3), ClusterCase.Shard(1), ClusterCase.Shard(2));

        Assert.Single(Run(input).Plan!.Moves);
        Assert.Null(Run(input with { UnderWay = [coming] }).Plan);
        Assert.Single(Run(input with { UnderWay = [coming with { HasArrived = true }] }).Plan!.Moves);
    }

    [Fact]
    public void A_key_that_no_move_helps_is_named_with_advice_but_not_where_the_text_goes_out()
    {
        var result = Run(new ClusterCase().With(1, 150).With(2, 10).Plan() with { HotKeys = [new HotKeyOf(new SegmentId(0), "user:42", 0.83)] });

        Assert.Matches("user:42 .*83 %", Assert.Single(result.Refusals).Reason);
        Assert.DoesNotContain("user:42", result.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void After_a_plan_has_been_carried_out_there_is_nothing_to_do()
    {
        var before = new ClusterCase { Nodes = 3, Shards = 3, Spread = 0.2, Correlation = 0.5 }.With(1, [.. Enumerable.Repeat(7.0, 18)]).With(2, 20).With(3, 30);
        var plan = Run(before.Plan()).Plan!;
        var map = plan.Moves.Aggregate(before.Map(), (m, move) => m.Apply(new SegmentMoved(move.Segment, move.To, move.Reason)));

        var board = Scorer.Run(before.Input() with { Map = map }, new() { ThresholdMillicores = before.Threshold });
        var again = Worded.Run(new PlanningInput(ClusterCase.Now, board, [.. Enumerable.Repeat(1000L, map.SegmentCount)]), Options);

        Assert.Null(again.Plan);
    }

    [Fact]
    public void A_gain_below_the_least_is_not_worth_a_plan()
    {
        var input = new ClusterCase { MeasuredRatio = 0.5, Shape = k => k == 3 ? 1 : 0.5 }.With(1, 60, 60).With(2, 10).Plan();

        var result = Worded.Run(input, new PlanningOptions { MinGainMinutes = 6 });

        Assert.Null(result.Plan);
        Assert.Equal(NoPlan.BenefitTooSmall, result.NoPlan);
        Assert.Equal(0, result.Figures.GainMinutes);
        Assert.NotNull(Worded.Run(input, Options).Plan);
    }

    [Fact]
    public void A_move_has_to_save_overload_worth_its_copy()
    {
        // A fifth over the limit for five minutes: one minute × ratio, where two are the least for a segment of average size.
        ClusterCase Case(long bytes) => new() { MeasuredRatio = 0.5, Shape = k => k == 3 ? 1 : 0.5, Bytes = [bytes, bytes, bytes] };

        var options = new PlanningOptions();
        var result = Worded.Run(Case(10_000_000_000).With(1, 60, 60).With(2, 10).Plan(), options);

        Assert.Null(result.Plan);
        Assert.Contains(result.Refusals, r => r.Reason.Names("too small", "10.0 GB"));
        Assert.NotNull(Worded.Run(Case(10_000_000).With(1, 60, 60).With(2, 10).Plan(), options).Plan);
    }

    [Fact]
    public void Pinned_segments_dead_targets_excluded_nodes_and_full_memory_are_respected()
    {
        ClusterCase Case() => new ClusterCase { Nodes = 3, Shards = 3, Dead = [2] }.With(1, 60, 60).With(2, 10).With(3, 10);
        var pinned = Case().Plan() with { Pinned = new HashSet<SegmentId> { new(0) } };
        var excluded = Case().Plan() with { Excluded = new HashSet<NodeId> { ClusterCase.Node(3) } };
        var full = new ClusterCase { Use = n => new NodeUse(0, n == 2 ? 911_060_000 : 0, 0, 0), Bytes = [2_000_000, 2_000_000, 1] }.With(1, 60, 60).With(2, 10).Plan();

        var move = Assert.Single(Run(pinned).Plan!.Moves);
        Assert.Equal((new SegmentId(1), ClusterCase.Shard(3)), (move.Segment, move.To));
        Assert.Contains(Run(pinned).Refusals, r => r.Segment == new SegmentId(0) && r.Reason == "pinned");
        Assert.Null(Run(excluded).Plan);
        Assert.Contains(Run(excluded).Refusals, r => r.Reason.Contains("s-02 has 0 of 1", StringComparison.Ordinal));
        Assert.Null(Run(full).Plan);
        Assert.Matches("n2 .*1.6 MB.*2.0 MB", Run(full).Refusals[0].Reason);
    }

    [Fact]
    public void Limits_of_moves_and_bytes_hold_and_are_named()
    {
        var input = new ClusterCase { Nodes = 3, Shards = 3 }.With(1, [.. Enumerable.Repeat(5.0, 30)]).With(2, 20).With(3, 20).Plan();

        var few = Worded.Run(input, new PlanningOptions { MaxMoves = 4, MinGainMinutes = 0 });
        var small = Worded.Run(input, new PlanningOptions { MaxBytes = 3_500_000, MinGainMinutes = 0 });

        Assert.Equal(4, few.Plan!.Moves.Length);
        Assert.Contains(few.Refusals, r => r.Reason.Names("limit of 4 moves"));
        Assert.Equal(3, small.Plan!.Moves.Length);
        Assert.Contains(small.Refusals, r => r.Reason.Names("3.5 MB"));
    }

    [Fact]
    public void Only_the_segments_asked_for_move()
    {
        var input = new ClusterCase().With(1, 40, 40, 40).With(2, 10).Plan() with { Only = new HashSet<SegmentId> { new(2) } };

        Assert.Equal(new SegmentId(2), Assert.Single(Run(input).Plan!.Moves).Segment);
    }

    [Fact]
    public void Why_some_segments_need_no_plan_is_told_of_the_shards_and_nodes_that_carry_them()
    {
        // s-01 is over its threshold and n1 the busiest: neither carries segment 3.
        var input = new ClusterCase { Threshold = 100 }.With(1, 40, 40, 40).With(2, 10).Plan() with { Only = new HashSet<SegmentId> { new(3) } };

        var result = Run(input);

        Assert.Matches("s-02, .* 10 millicores", result.Reason);
        Assert.Empty(result.Refusals);
    }

    [Fact]
    public void Without_a_forecast_the_plan_rests_on_measured_load()
    {
        var input = new ClusterCase { HasForecast = false }.With(1, 60, 60).With(2, 10).Plan();

        var result = Run(input);

        Assert.Equal("reactive", result.Plan!.Kind);
        Assert.Equal(FindingBasis.Measured, result.Findings[0].Basis);
        Assert.Equal(60, result.Figures.MinutesOverBefore);
        Assert.Equal(ClusterCase.Now, result.Figures.SuggestedStart);
        Assert.Equal(1, result.Figures.Confidence, 1e-6);
    }

    [Fact]
    public void The_suggested_start_is_the_trough_before_the_crossing()
    {
        var result = Run(new ClusterCase { Shape = k => k < 12 ? 0.6 : k == 14 ? 0.3 : k < 20 ? 0.5 : 1.2 }.With(1, 50, 50).With(2, 10).Plan());

        Assert.Equal(ClusterCase.Now.AddHours(3), result.Figures.SuggestedStart);
    }

    [Fact]
    public void The_same_input_gives_the_same_hash()
    {
        PlanningInput Input() => new ClusterCase { Nodes = 3, Shards = 6, Spread = 0.3 }.With(1, 30, 30, 40, 10).With(2, 20).With(3, 5).Plan();

        Assert.Equal(Run(Input()).Plan!.Hash, Run(Input()).Plan!.Hash);
    }

    private static PlanningResult Run(PlanningInput input)
    {
        var result = Worded.Run(input, Options);
        Assert.Equal([], PlanVerifier.Violations(input, result, Options));
        return result;
    }
}
