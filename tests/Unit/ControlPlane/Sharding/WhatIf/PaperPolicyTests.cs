using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Unit.ControlPlane.Sharding.WhatIf;

/// <summary>What the policies do on paper, and what holds whatever they do.</summary>
public sealed class PaperPolicyTests
{
    private static readonly ScoringOptions Scoring = new() { ThresholdMillicores = 1e6 };

    [Fact]
    public void Reactive_relieves_an_overload_after_it_was_seen()
    {
        // From minute 10 on n1 bears 800: confirmed at minute 11, moved within that minute, relieved from minute 12 on.
        var loads = PaperCase.Of(30, m => m < 10 ? [100, 100, 100] : [400, 400, 100]);

        var result = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, ControlReplay.Reactive(Scoring, new PlanningOptions()));

        Assert.Equal(PaperCase.Start.AddMinutes(11), Assert.Single(result.Moves).AskedAt);
        Assert.Equal(2, result.OverloadNodeMinutes, 9);
    }

    [Fact]
    public void Leadership_is_transferred_before_anything_is_copied()
    {
        // n1 leads shards 1 and 3 with 400 each, and n2, which follows both, has room for one of them.
        var cluster = PaperCase.Cluster(2, [1, 2, 3], shards: 3, replication: 2);

        var result = PaperCase.Run(cluster, PaperCase.Of(30, _ => [400, 100, 400], followRatio: 0.1), ControlReplay.Reactive(Scoring, new PlanningOptions()));

        Assert.Equal((1, 0), (result.Transfers, result.Moves.Count));
        Assert.Equal(1, result.OverloadNodeMinutes, 9);
    }

    [Fact]
    public void Leadership_comes_to_rest_even_without_a_cooldown()
    {
        // Shards 1 and 2 take turns at being hot, ten minutes each, and shard 3 does not fit beside a hot one.
        var cluster = PaperCase.Cluster(2, [1, 2, 3], shards: 3, replication: 2);
        var loads = PaperCase.Of(60, m => m / 10 % 2 == 0 ? [500, 50, 300] : [50, 500, 300], followRatio: 0.1);
        PaperResult Run(double minutes) => PaperCase.Run(cluster, loads, ControlReplay.Reactive(Scoring, new PlanningOptions { CoolDownMinutes = minutes, ReturnTransferMinutes = minutes }));

        // One node can lead both, since they are never hot together.
        Assert.Equal((2, 2), (Run(1).Transfers, Run(120).Transfers));
    }

    [Fact]
    public void A_transfer_on_a_wrong_forecast_is_taken_back_as_soon_as_that_is_measured()
    {
        // Shard 3 goes to n2 because shard 1 is forecast to be hot. It is shard 2 that becomes so, on n2, and that fits beside nothing else.
        var cluster = PaperCase.Cluster(2, [1, 2, 3], shards: 3, replication: 2);
        var foreseen = PaperCase.Of(180, m => m < 10 ? [200, 50, 300] : [450, 50, 300], followRatio: 0.1);
        var loads = PaperCase.Of(15, m => m < 10 ? [200, 50, 300] : [200, 550, 300], followRatio: 0.1);
        var policy = new ControlReplay(Scoring, new PlanningOptions(), 300, m => Foresight.Of(foreseen, m.Now))
        {
            Pinned = Enumerable.Range(0, 3).Select(s => new SegmentId((ushort)s)).ToHashSet(),
        };

        var result = PaperCase.Run(cluster, loads, policy);

        Assert.Equal((2, 1.0), (result.Transfers, result.OverloadNodeMinutes));
    }

    [Fact]
    public void Foresight_moves_before_the_overload()
    {
        var loads = PaperCase.Of(120, m => m < 60 ? [100, 100, 100] : [400, 400, 100]);
        var policy = new ControlReplay(Scoring, new PlanningOptions(), 300, m => Foresight.Of(loads, m.Now));

        var result = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, policy);

        Assert.Single(result.Moves);
        Assert.Equal(0, result.OverloadNodeMinutes);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(60)]
    public void Foresight_moves_in_time_however_slow_the_copy_is(double slowness)
    {
        // The copy takes 200 seconds, or more than three hours at a sixtieth of the rate.
        var loads = PaperCase.Of(1200, m => m < 600 ? [100, 100, 100] : [400, 400, 100]);
        var policy = new ControlReplay(Scoring, new PlanningOptions(), 300, m => Foresight.Of(loads, m.Now));

        var result = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2], bytes: 2_400_000_000), loads, policy, new PaperOptions { CopyMillisecondsPerMegabyte = 0, NodeBytesPerSecond = 12e6 / slowness });

        Assert.Single(result.Moves);
        Assert.Equal(0, result.OverloadNodeMinutes);
    }

    [Fact]
    public void Foresight_moves_before_a_freeze()
    {
        var loads = PaperCase.Of(120, m => m < 60 ? [100, 100, 100] : [400, 400, 100]);
        var frozen = new FrozenTime(PaperCase.Start.AddMinutes(20), PaperCase.Start.AddMinutes(100));
        var policy = new ControlReplay(Scoring, new PlanningOptions(), 300, m => Foresight.Of(loads, m.Now));

        var result = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, policy, new PaperOptions { CopyMillisecondsPerMegabyte = 0, Frozen = [frozen] });

        Assert.True(Assert.Single(result.Moves).StartedAt < frozen.Start);
        Assert.Equal(0, result.OverloadNodeMinutes);
    }

    [Fact]
    public void A_pinned_segment_stays()
    {
        var loads = PaperCase.Constant(30, 700, 100, 100);
        var policy = new ControlReplay(Scoring, new PlanningOptions(), 60, null) { Pinned = new HashSet<SegmentId> { new(0), new(1) } };

        Assert.Empty(PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, policy).Moves);
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Whatever_happens_the_books_balance(int seed)
    {
        var (cluster, loads) = Drawn(new Random(seed), minutes: 240);
        var options = new PaperOptions { MovesAtOnce = 2, MovesPerNode = 1, CopyMillisecondsPerMegabyte = 0 };

        var result = PaperCase.Run(cluster, loads, ControlReplay.Reactive(Scoring, new PlanningOptions { CoolDownMinutes = 5 }), options);
        var again = PaperCase.Run(cluster, loads, ControlReplay.Reactive(Scoring, new PlanningOptions { CoolDownMinutes = 5 }), options);

        Assert.NotEmpty(result.Moves);
        Assert.Equal(result.Moves, again.Moves);
        Assert.Equal(result.Utilisation, again.Utilisation);
        for (var minute = 0; minute < 240; minute++)
        {
            Assert.Equal(loads.Lead[minute].Sum(), result.Utilisation[minute].Sum() * 1000, 0.1);
        }

        Assert.Equal(result.BytesMoved, result.Moves.Sum(m => m.Bytes));
        Assert.Equal(result.OverloadNodeMinutes, result.Utilisation.Sum(c => c.Count(u => u > 0.7)), 9);
        var owners = cluster.Map.Owners.ToArray();
        foreach (var move in result.Moves.Where(m => m.EndedAt is not null))
        {
            Assert.Equal(owners[move.Segment.Value], move.From);
            owners[move.Segment.Value] = move.To;
            var beside = result.Moves.Where(m => m.StartedAt <= move.StartedAt && (m.EndedAt ?? DateTimeOffset.MaxValue) > move.StartedAt).ToArray();
            Assert.InRange(beside.Length, 1, 2);
            Assert.Equal(beside.Length * 2, beside.SelectMany(m => new[] { m.From.Value % 4, m.To.Value % 4 }).Distinct().Count());
        }

        Assert.Equal(owners, result.Map.Owners);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void A_policy_sees_nothing_of_what_is_to_come()
    {
        var (cluster, loads) = Drawn(new Random(7), minutes: 240);
        var changed = loads with { Lead = [.. loads.Lead.Select((c, m) => m < 120 ? c : [.. c.Reverse()])] };
        PaperMove[] Before(PaperLoads all) =>
            [.. PaperCase.Run(cluster, all, ControlReplay.Reactive(Scoring, new PlanningOptions())).Moves.Where(m => m.AskedAt <= PaperCase.Start.AddMinutes(120) && m.EndedAt is not null)];

        Assert.NotEmpty(Before(loads));
        Assert.Equal(Before(loads), Before(changed));
    }

    [Fact]
    public void On_paper_a_policy_with_a_blind_forecast_reacts_like_the_reactive_one()
    {
        // The forecast knows nothing of the step that comes after an hour.
        var calm = PaperCase.Constant(240, 100, 100, 100);
        var loads = PaperCase.Of(120, m => m < 60 ? [100, 100, 100] : [400, 400, 100]);
        var scoring = new ScoringOptions { ThresholdMillicores = 1e6 };

        var blind = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, new ControlReplay(scoring, new PlanningOptions(), 60, m => Foresight.Of(calm, m.Now)));
        var reactive = PaperCase.Run(PaperCase.Cluster(2, [1, 1, 2]), loads, ControlReplay.Reactive(scoring, new PlanningOptions()));

        Assert.Equal(reactive.OverloadNodeMinutes, blind.OverloadNodeMinutes);
        Assert.Equal(reactive.Moves, blind.Moves);
    }

    // Four nodes, eight shards, 32 segments that swing with different phases; the first node carries more than the others.
    private static (PaperCluster Cluster, PaperLoads Loads) Drawn(Random random, int minutes)
    {
        var owners = Enumerable.Range(0, 32).Select(s => (s % 8) + 1).ToArray();
        var levels = owners.Select(o => (o % 4 == 1 ? 120 : 60) * (0.6 + (0.8 * random.NextDouble()))).ToArray();
        var phases = levels.Select(_ => random.NextDouble() * 2 * Math.PI).ToArray();
        var loads = PaperCase.Of(minutes, m => [.. levels.Select((l, s) => (float)(l * (1 + (0.8 * Math.Sin(phases[s] + (m / 25.0))))))]);
        return (PaperCase.Cluster(4, owners, shards: 8, bytes: 240_000_000), loads);
    }
}
