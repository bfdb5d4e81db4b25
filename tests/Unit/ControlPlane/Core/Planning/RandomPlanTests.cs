using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Seeded random clusters: every result passes the verifier, and the same seed gives the same result.</summary>
public sealed class RandomPlanTests
{
    public static TheoryData<int> Seeds => Tiers.Rows(Enumerable.Range(1, 60), [.. Enumerable.Range(1, 20)]);

    public static TheoryData<int> ManySeeds => [.. Enumerable.Range(1, 300)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Every_result_is_sound(int seed)
    {
        var options = new PlanningOptions();
        var input = Draw(new Random(seed));

        var result = Worded.Run(input, options);

        Assert.Equal([], PlanVerifier.Violations(input, result, options));
        Assert.Equal(result.Plan?.Hash, Worded.Run(Draw(new Random(seed)), options).Plan?.Hash);
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(ManySeeds))]
    public void With_little_memory_freezes_and_much_under_way_every_result_is_sound(int seed)
    {
        var options = new PlanningOptions { MaxMoves = seed % 3 == 0 ? 4 : 32 };
        var input = DrawMore(seed);

        Assert.Equal([], PlanVerifier.Violations(input, Worded.Run(input, options), options));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void What_is_to_stay_together_does(int seed)
    {
        var options = new PlanningOptions { MaxMoves = seed % 3 == 0 ? 4 : 32 };
        var (input, random) = (DrawMore(seed), new Random(seed));
        IReadOnlyList<PlanConstraint> together = [.. Enumerable.Range(0, 6).Select(i => new PlanConstraint(
            $"together {i}", ConstraintKind.Together, Enumerable.Range(0, 8).Select(_ => new SegmentId((ushort)random.Next(64))).ToHashSet(), new HashSet<NodeId>()))];

        Assert.Equal([], PlanVerifier.Violations(input with { Constraints = [.. input.Constraints, .. together] }, Worded.Run(input with { Constraints = [.. input.Constraints, .. together] }, options), options));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public void Whoever_approves_a_plan_at_once_gets_all_of_it(int seed)
    {
        var options = new PlanningOptions();
        foreach (var input in new[] { Draw(new Random(seed)), Draw(new Random(seed), mostSpread: 0), DrawMore(seed) })
        {
            var result = Worded.Run(input, options);
            if (result.Plan is { } plan)
            {
                Assert.Empty(MoveReview.Of(input, options, plan, Enumerable.Range(1, plan.ActionCount).ToHashSet(), result.Basis));
            }
        }
    }

    [Fact]
    public void Most_overloads_that_are_certain_are_relieved()
    {
        var options = new PlanningOptions { SoonFirst = false };
        var results = Enumerable.Range(1, 60).Select(seed => Worded.Run(Draw(new Random(seed), mostSpread: 0), options)).Where(r => r.Figures.MinutesOverBefore > 0).ToArray();

        Assert.InRange(results.Length, 20, 60);
        Assert.InRange(results.Sum(r => r.Figures.MinutesOverAfter) / results.Sum(r => r.Figures.MinutesOverBefore), 0, 0.5);
        Assert.Contains(results, r => r.Plan is { Moves.Length: > 3 });
    }

    /// <summary>When nothing may begin: up to four freezes in the next day, one of which may be open.</summary>
    private static List<FrozenTime> Freezes(Random random)
    {
        var (freezes, at) = (new List<FrozenTime>(), ClusterCase.Now.AddMinutes(random.Next(-60, 400)));
        for (var left = random.Next(5); left > 0; left--)
        {
            var end = at.AddMinutes(random.Next(10, 600));
            freezes.Add(new FrozenTime(at, end));
            at = end.AddMinutes(random.Next(5, 300));
        }

        return freezes;
    }

    /// <summary>The same with more under way, more that rests, segments that are used together, and in every second case little memory.</summary>
    internal static PlanningInput DrawMore(int seed)
    {
        var random = new Random(seed);
        var input = Draw(random);
        var scores = input.Scores;
        SegmentId Any() => new((ushort)random.Next(64));
        ShardId AnyShard() => ClusterCase.Shard(random.Next(1, scores.Map.Shards.Length + 1));
        var more = Enumerable.Range(0, random.Next(6)).Select(_ => Any()).Select(s => new MoveUnderWay(s, scores.Map.OwnerOf(s), AnyShard())).ToList();
        var pairs = Enumerable.Range(0, 2 * random.Next(10)).Select(_ => (One: Any(), Other: Any())).Where(p => p.One.Value < p.Other.Value).Distinct();
        return input with
        {
            UnderWay = [.. input.UnderWay.Concat(more).DistinctBy(m => m.Segment)],
            Past = [.. input.Past, .. Enumerable.Range(0, random.Next(8)).Select(_ => Any()).Select(s => new PastMove(s, AnyShard(), scores.Map.OwnerOf(s), ClusterCase.Now.AddMinutes(-random.Next(1, 2000))))],
            Links = [.. pairs.Select(p => new SegmentLink(p.One, p.Other, 20 * random.NextDouble()))],
            MovesAtOnce = random.Next(1, 6),
            MovesPerNode = random.Next(1, 3),
            Frozen = Freezes(new Random(7 * seed)),
            Scores = seed % 2 == 0 ? scores : scores with { Nodes = [.. scores.Nodes.Select(n => n with { MemoryHeadroomBytes = random.Next(20_000_000, 200_000_000) })] },
        };
    }

    /// <summary>A cluster with 64 segments.</summary>
    /// <param name="random">Draws it.</param>
    /// <param name="mostSpread">Largest deviation of a segment's load, as a ratio of it; 0: what is forecast comes.</param>
    internal static PlanningInput Draw(Random random, double mostSpread = 0.5)
    {
        var nodes = random.Next(2, 7);
        var shards = nodes * random.Next(1, 4);
        var phase = random.Next(0, 35);
        var cluster = new ClusterCase
        {
            Nodes = nodes,
            Shards = shards,
            Replication = random.Next(1, Math.Min(4, nodes + 1)),
            CpuMillicores = random.Next(300, 900),
            Threshold = random.Next(70, 150),
            Spread = random.NextDouble() * mostSpread,
            Correlation = random.NextDouble() * 0.9,
            FollowerRatio = random.NextDouble() * 0.6,
            Shape = k => 0.7 + (0.5 * Math.Sin((k + phase) / 6.0)),
            Dead = random.Next(4) == 0 ? [1] : [],
            Bytes = [.. Enumerable.Range(0, 64).Select(_ => (long)random.Next(1, 50_000_000))],
        };
        for (var s = 0; s < 64; s++)
        {
            // Mostly small, now and then a hot one.
            cluster.With(random.Next(1, shards + 1), Math.Pow(random.NextDouble(), 3) * (random.Next(20) == 0 ? 50 : 14));
        }

        SegmentId Any() => new((ushort)random.Next(64));
        var input = cluster.Plan();
        var running = Any();
        var rested = Any();
        return input with
        {
            Pinned = new HashSet<SegmentId> { Any(), Any() },
            Excluded = random.Next(5) == 0 ? new HashSet<NodeId> { ClusterCase.Node(2) } : new HashSet<NodeId>(),
            Constraints = random.Next(2) == 0 ? [] :
            [
                new PlanConstraint("pin", ConstraintKind.Pin, new HashSet<SegmentId> { Any() }, new HashSet<NodeId>()),
                new PlanConstraint("apart", ConstraintKind.Apart, Enumerable.Range(0, 6).Select(_ => Any()).ToHashSet(), new HashSet<NodeId>()),
                new PlanConstraint("exclude", ConstraintKind.Exclude, new HashSet<SegmentId>(), random.Next(3) == 0 ? new HashSet<NodeId> { ClusterCase.Node(1) } : new HashSet<NodeId>()),
            ],
            UnderWay = [new MoveUnderWay(running, input.Scores.Map.OwnerOf(running), ClusterCase.Shard(random.Next(1, shards + 1)))],
            Past = [new PastMove(rested, ClusterCase.Shard(random.Next(1, shards + 1)), input.Scores.Map.OwnerOf(rested), ClusterCase.Now.AddMinutes(-random.Next(1, 500)))],
        };
    }
}
