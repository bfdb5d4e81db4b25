using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>
/// Small random clusters with replicas and nodes that are limited themselves, planned for as the product does, against the best of all placements and leaders. Found without any
/// code of the planner.
/// </summary>
[Trait("Soak", "Matrix")]
public sealed class ExhaustiveNodePlanTests
{
    private static readonly int Cases = Matrix.Size(sample: 60, full: 500);
    private const double FollowerRatio = 0.3;

    [Fact]
    [Trait("Tier", "Slow")]
    public void Nearly_every_overload_that_some_placement_ends_is_ended()
    {
        var worse = new List<string>();
        for (var seed = 1; seed <= Cases; seed++)
        {
            var input = Draw(seed);
            var options = new PlanningOptions { SoonFirst = false, MinGainMinutes = 0 };
            var result = Worded.Run(input, options);
            Assert.Equal([], PlanVerifier.Violations(input, result, options));
            var paper = new Paper(input, input.Scores.Field);
            var (left, best) = (paper.After(result), paper.Best());
            if (best == 0 && left > 0 && result.NoPlan is not (NoPlan.Unlikely or NoPlan.BenefitTooSmall))
            {
                worse.Add($"seed {seed}: {left:0.###} left, {best:0.###} possible, {result.Plan?.Moves.Length} moves {result.Plan?.Transfers.Length} transfers, {paper}");
            }
        }

        Assert.True(worse.Count <= Cases / 20, string.Join('\n', worse));
    }

    private static PlanningInput Draw(int seed)
    {
        var random = new Random(seed);
        var (shards, segments, phase) = (random.Next(2, 5), random.Next(4, 8), random.Next(35));
        var nodes = random.Next(2, shards + 1);
        var cluster = new ClusterCase
        {
            Nodes = nodes,
            Shards = shards,
            Replication = Math.Min(nodes, random.Next(1, 4)),
            CpuMillicores = random.Next(110, 330),
            FollowerRatio = FollowerRatio,
            MeasuredRatio = 0.4,
            Shape = k => 0.8 + (0.4 * Math.Sin((k + phase) / 6.0)),
            Bytes = [.. Enumerable.Range(0, segments).Select(_ => (long)random.Next(1, 50_000_000))],
        };
        for (var s = 0; s < segments; s++)
        {
            cluster.With(random.Next(1, random.Next(2, shards + 1) + 1), 2 + (random.NextDouble() * 70));
        }

        return cluster.Plan();
    }

    /// <summary>All segments follow one shape, so steps differ by a factor: what is over a limit is a function of the load at its mean.</summary>
    private sealed class Paper
    {
        private readonly double[] weights;
        private readonly int[] owners;
        private readonly int[][] replicas;
        private readonly int[] leaders;
        private readonly double[] factors;
        private readonly double[] minutes;
        private readonly double threshold;
        private readonly double comfort;
        private readonly double[] before;

        public Paper(PlanningInput input, LoadField field)
        {
            var map = input.Scores.Map;
            weights = [.. Enumerable.Range(0, map.SegmentCount).Select(s => (double)field.Means(LoadRole.Lead, s)[0])];
            factors = [.. Enumerable.Range(0, field.StepCount).Select(k => field.Means(LoadRole.Lead, 0)[k] / weights[0])];
            minutes = [.. field.SpanMinutes];
            owners = [.. map.Owners.Select(o => o.Value - 1)];
            replicas = [.. map.Shards.Select(s => s.Replicas.Select(r => (int)r.Value - 1).ToArray())];
            leaders = [.. map.Shards.Select(s => (int)s.PreferredLeader.Value - 1)];
            (threshold, comfort) = (input.Scores.ThresholdMillicores, input.Scores.ComfortZone * input.Scores.Members[0].Member.Capacity.CpuMillicores);
            before = Loads(owners, leaders);
        }

        public double After(PlanningResult result)
        {
            var (own, lead) = ((int[])owners.Clone(), (int[])leaders.Clone());
            foreach (var move in result.Plan?.Moves ?? [])
            {
                own[move.Segment.Value] = move.To.Value - 1;
            }

            foreach (var transfer in result.Plan?.Transfers ?? [])
            {
                lead[transfer.Shard.Value - 1] = (int)transfer.To.Value - 1;
            }

            return Excess(Loads(own, lead));
        }

        public double Best()
        {
            var best = Excess(before);
            var (own, lead) = (new int[owners.Length], new int[leaders.Length]);
            void Place(int segment)
            {
                if (segment == own.Length)
                {
                    best = Math.Min(best, Excess(Loads(own, lead)));
                    return;
                }

                for (own[segment] = 0; own[segment] < replicas.Length; own[segment]++)
                {
                    Place(segment + 1);
                }
            }

            void Lead(int shard)
            {
                if (shard == lead.Length)
                {
                    Place(0);
                    return;
                }

                foreach (var node in replicas[shard])
                {
                    lead[shard] = node;
                    Lead(shard + 1);
                }
            }

            if (best > 0)
            {
                Lead(0);
            }

            return best;
        }

        public override string ToString() => $"{replicas.Length} shards {before.Length - replicas.Length} nodes {replicas[0].Length} replicas, before {Excess(before):0.###}";

        // First the shards', then the nodes'.
        private double[] Loads(int[] own, int[] lead)
        {
            var loads = new double[replicas.Length + leaders.Length];
            for (var s = 0; s < own.Length; s++)
            {
                loads[own[s]] += weights[s];
                foreach (var node in replicas[own[s]])
                {
                    loads[replicas.Length + node] += weights[s] * (node == lead[own[s]] ? 1 : FollowerRatio);
                }
            }

            return loads;
        }

        private double Excess(double[] loads)
        {
            double over = 0;
            for (var i = 0; i < loads.Length; i++)
            {
                var limit = i < replicas.Length ? threshold : comfort;
                var (triggered, excess) = (false, 0.0);
                for (var k = 0; k < factors.Length; k++)
                {
                    if (loads[i] * factors[k] > limit + 1e-6 && loads[i] > before[i] + 1e-6)
                    {
                        return double.PositiveInfinity;
                    }

                    triggered |= before[i] * factors[k] > limit;
                    excess += minutes[k] * Math.Max(0, (loads[i] * factors[k] / limit) - 1);
                }

                over += triggered ? excess : 0;
            }

            return over;
        }
    }
}
