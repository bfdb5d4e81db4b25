using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Small random clusters (2 to 4 shards, 4 to 12 segments) against the best of all placements, found without any code of the planner.</summary>
[Trait("Soak", "Matrix")]
public sealed class ExhaustivePlanTests
{
    private static readonly int Cases = Matrix.Size(sample: 60, full: 500);

    [Fact]
    [Trait("Tier", "Slow")]
    public void Nearly_every_overload_that_some_placement_ends_is_ended() =>
        Assert.InRange(Worse(new PlanningOptions { SoonFirst = false, MinGainMinutes = 0 }).Count, 0, Cases / 20);

    private static List<(int Seed, double Left, double Best)> Worse(PlanningOptions options)
    {
        var found = new List<(int Seed, double Left, double Best)>();
        for (var seed = 1; seed <= Cases; seed++)
        {
            var input = Draw(seed);
            var result = Worded.Run(input, options);
            Assert.Equal([], PlanVerifier.Violations(input, result, options));
            var owners = input.Scores.Map.Owners.Select(o => o.Value - 1).ToArray();
            foreach (var move in result.Plan?.Moves ?? [])
            {
                owners[move.Segment.Value] = move.To.Value - 1;
            }

            var (left, best) = (Excess(input, owners), BestExcess(input));
            if (best == 0 && left > 0 && result.NoPlan is not (NoPlan.Unlikely or NoPlan.BenefitTooSmall))
            {
                found.Add((seed, left, best));
            }
        }

        return found;
    }

    // One replica and nodes without a limit: the shards are all that is judged, and they are judged here by plain sums.
    private static PlanningInput Draw(int seed)
    {
        var random = new Random(seed);
        var (shards, segments) = (random.Next(2, 5), random.Next(4, 13));
        var phase = random.Next(35);
        var cluster = new ClusterCase
        {
            Nodes = shards,
            Shards = shards,
            CpuMillicores = 0,

            // Never above the forecast, which then is all that is judged.
            MeasuredRatio = 0.4,
            Shape = k => 0.8 + (0.4 * Math.Sin((k + phase) / 6.0)),
            Bytes = [.. Enumerable.Range(0, segments).Select(_ => (long)random.Next(1, 50_000_000))],
        };
        for (var s = 0; s < segments; s++)
        {
            cluster.With(random.Next(1, random.Next(2, shards + 1) + 1), 2 + (random.NextDouble() * 55));
        }

        return cluster.Plan();
    }

    // Shards do not depend on each other but by who has what. So the best way to spread a set of segments over the first n shards follows from the best ways over the first
    // n - 1: each part of the set may be what the last one has. That looks at every placement without writing each down.
    private static double BestExcess(PlanningInput input)
    {
        var (segments, shards) = (input.Scores.Map.SegmentCount, input.Scores.Map.Shards.Length);
        var all = 1 << segments;
        double[] best = [0, .. Enumerable.Repeat(double.PositiveInfinity, all - 1)];
        for (var shard = 0; shard < shards; shard++)
        {
            var has = new double[all];
            for (var set = 0; set < all; set++)
            {
                has[set] = ExcessOf(input, shard, s => (set & (1 << s)) != 0);
            }

            var next = new double[all];
            for (var set = 0; set < all; set++)
            {
                next[set] = has[0] + best[set];
                for (var part = set; part > 0; part = (part - 1) & set)
                {
                    next[set] = Math.Min(next[set], has[part] + best[set ^ part]);
                }
            }

            best = next;
        }

        return best[^1];
    }

    private static double Excess(PlanningInput input, int[] owners) =>
        Enumerable.Range(0, input.Scores.Map.Shards.Length).Sum(shard => ExcessOf(input, shard, s => owners[s] == shard));

    // All segments follow one shape, so a shard is over its limit by its load alone; steps differ only by a factor. Infinite where it may not have that much.
    private static double ExcessOf(PlanningInput input, int shard, Func<int, bool> has)
    {
        var field = input.Scores.Field;
        var limit = input.Scores.ThresholdMillicores;
        double load = 0, before = 0, over = 0;
        for (var s = 0; s < field.SegmentCount; s++)
        {
            load += has(s) ? field.Means(LoadRole.Lead, s)[0] : 0;
            before += input.Scores.Map.Owners[s].Value - 1 == shard ? field.Means(LoadRole.Lead, s)[0] : 0;
        }

        var triggered = false;
        for (var k = 0; k < field.StepCount; k++)
        {
            var factor = field.Means(LoadRole.Lead, 0)[k] / field.Means(LoadRole.Lead, 0)[0];
            if (load * factor > limit + 1e-6 && load > before + 1e-6)
            {
                return double.PositiveInfinity;
            }

            triggered |= before * factor > limit;
            over += field.SpanMinutes[k] * Math.Max(0, (load * factor / limit) - 1);
        }

        return triggered ? over : 0;
    }
}
