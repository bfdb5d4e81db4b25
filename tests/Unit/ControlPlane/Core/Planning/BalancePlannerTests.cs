using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class BalancePlannerTests
{
    private const long MB = 1_000_000;

    private static readonly BalancedResource[] Both = [BalancedResource.Cpu, BalancedResource.Memory];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 24)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void One_plan_evens_out_a_lopsided_cluster_and_a_second_moves_nothing(int seed)
    {
        var cluster = Cluster.Draw(seed);

        var (balance, planned) = Run(cluster.Input(), Both);

        var after = cluster.After(planned!.Plan!);
        Assert.InRange(SkewOf(after.Cpu()), 0, 0.1);
        Assert.InRange(SkewOf(after.Memory()), 0, 0.1);
        Assert.Equal(SkewOf(cluster.Memory()), balance.Before.Memory!.Value, 0.001);
        Assert.Equal(SkewOf(after.Cpu()), balance.After.Cpu!.Value, 0.001);
        Assert.Equal(SkewOf(after.Memory()), balance.After.Memory!.Value, 0.01);
        Assert.Null(Run(after.Input(), Both).Planned);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Evening_out_memory_copies_little_more_than_the_surplus(int seed)
    {
        var cluster = Cluster.Draw(seed) with { Replication = 1 };
        var surplus = cluster.Memory().Sum(bytes => Math.Max(0, bytes - cluster.Memory().Average())) / Cluster.MemoryPerByte;

        var plan = Run(cluster.Input(), [BalancedResource.Memory]).Planned!.Plan!;

        Assert.InRange(SkewOf(cluster.After(plan).Memory()), 0, 0.1);
        Assert.InRange(plan.Moves.Sum(move => move.Bytes), 0, 1.2 * surplus);
    }

    [Theory]
    [InlineData(1.13, false)]
    [InlineData(1.17, true)]
    public void Only_a_skew_above_the_tolerance_gets_a_plan(double ratio, bool moves)
    {
        var cluster = Cluster.Of([200 * ratio, 200 * (2 - ratio)], [100, 100]);

        Assert.Equal(moves, Run(cluster.Input(), Both).Planned is not null);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Segments_that_only_look_hot_do_not_leave_the_source_uneven(int seed)
    {
        var (cluster, random) = (Cluster.Of([300, 100, 100, 100], [100, 100, 100, 100]), new Random(seed));
        float[] Sample() => [.. cluster.Segments.Select(s => (float)(s.Millicores * (1 + (0.8 * ((2 * random.NextDouble()) - 1)))))];
        LoadSample[] samples = [new(TimeSpan.FromSeconds(30), Sample(), []), new(TimeSpan.FromSeconds(30), Sample(), [])];
        var measured = new MeasuredLoad([.. samples[0].Cpu.Zip(samples[1].Cpu, (one, other) => (one + other) / 2)], [])
        {
            Window = new LoadWindow(samples, LoadWindow.DefaultLasting),
        };
        var input = cluster.Input();

        var plan = Run(input with { Scores = input.Scores with { Measured = measured } }, [BalancedResource.Cpu]).Planned!.Plan!;

        Assert.InRange(SkewOf(cluster.After(plan).Cpu()), 0, 0.12);
    }

    [Fact]
    public void An_idle_and_empty_cluster_has_no_skew()
    {
        var (balance, planned) = Run((Cluster.Of([9, 1], [1, 0]) with { Overhead = MB }).Input(), Both);

        Assert.Equal(new Skew(null, null), balance.Before);
        Assert.Null(planned);
    }

    [Fact]
    public void Load_that_is_only_guessed_is_left_out()
    {
        var cluster = Cluster.Of([400, 100], [100, 100]) with { Edit = member => member with { Split = LoadSplit.Guess } };

        var (balance, planned) = Run(cluster.Input(), Both);

        Assert.Equal((null, null, null), (balance.Before.Cpu, balance.Servers[0].CpuBefore, planned));
    }

    [Fact]
    public void A_smaller_server_gets_its_share_by_capacity()
    {
        MemberLoad Smaller(MemberLoad load) => load.Member.Name != "n3" ? load
            : load with { Member = load.Member with { Capacity = load.Member.Capacity with { MemoryBytes = (1L << 30) / 3 } } };
        var cluster = Cluster.Of([100, 100, 100], [200, 200, 200]) with { Edit = Smaller };

        var memory = cluster.After(Run(cluster.Input(), [BalancedResource.Memory]).Planned!.Plan!).Memory();

        Assert.InRange(memory[2] / memory.Sum(), 0.9 / 7, 1.1 / 7);
    }

    [Fact]
    public void A_key_that_no_move_can_divide_does_not_keep_memory_uneven()
    {
        var cluster = Cluster.Of([40, 40, 40, 40], [400, 100, 100, 100]);
        cluster.Segments[^1] = cluster.Segments[^1] with { Millicores = 500 };

        var (balance, planned) = Run(cluster.Input(), Both);

        Assert.InRange(SkewOf(cluster.After(planned!.Plan!).Memory()), 0, 0.15);
        Assert.Contains(balance.Servers, server => server.Obstacle is not null);
    }

    [Fact]
    public void A_server_whose_peak_is_still_to_come_is_not_overloaded()
    {
        var cluster = Cluster.Of([500, 100], [100, 100]) with { Course = (segment, step) => segment >= 100 && step == 20 ? 6.9 : 1 };

        var (balance, planned) = Run(cluster.Input(), [BalancedResource.Cpu]);

        Assert.Null(planned);
        Assert.Equal("n2 would exceed its comfort zone for CPU at its predicted load", balance.Servers[0].Obstacle);
    }

    [Fact]
    public void No_server_is_filled_by_what_arrives_before_anything_leaves()
    {
        var cluster = Cluster.Of([620, 620], [500, 20]);

        var plan = Run(cluster.Input(), Both).Planned!.Plan!;

        var arriving = plan.Moves.Where(move => move.To == ClusterCase.Shard(2)).Sum(move => cluster[move].Millicores);
        Assert.InRange(620 + arriving, 800, 900);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_Valkey_and_Redis_take_hot_segments_into_the_memory_that_the_plan_frees(bool isEngine)
    {
        var cluster = Cluster.Of([80, 80, 240, 80], [690, 490, 240, 200]);
        cluster = cluster with { Edit = member => member with { IsPrimary = isEngine ? true : null } };

        var plan = Run(cluster.Input(), Both).Planned!.Plan!;

        Assert.Equal(isEngine, plan.Moves.Count(move => move.To == ClusterCase.Shard(1)) > 5);
        Assert.Equal(isEngine, SkewOf(cluster.After(plan).Cpu()) <= 0.1 && SkewOf(cluster.After(plan).Memory()) <= 0.1);
    }

    [Fact]
    public void Constraints_hold_and_an_excluded_server_counts_in_no_mean()
    {
        var cluster = Cluster.Of([100, 100, 100], [400, 100, 0]);
        PlanConstraint[] constraints =
        [
            new("billing", ConstraintKind.Pin, Segments(0, 40), new HashSet<NodeId>()),
            new("basket", ConstraintKind.Together, Segments(40, 10), new HashSet<NodeId>()),
            new("repairs", ConstraintKind.Exclude, Segments(0, 0), new HashSet<NodeId> { ClusterCase.Node(3) }),
        ];

        var plan = Run(cluster.Input() with { Constraints = constraints }, [BalancedResource.Memory]).Planned!.Plan!;

        Assert.InRange(SkewOf(cluster.After(plan).Memory()[..2]), 0, 0.1);
        Assert.All(plan.Moves, move => Assert.True(move.Segment.Value >= 40 && move.To == ClusterCase.Shard(2)));
    }

    [Fact]
    public void Leadership_moves_before_any_data()
    {
        var cluster = Cluster.Of([100, 20, 100, 20], [50, 50, 50, 50]) with { Nodes = 2, Replication = 2 };

        var plan = Run(cluster.Input(), Both).Planned!.Plan!;

        Assert.Equal((0, 2), (plan.Moves.Length, plan.Transfers.Length));
    }

    private static HashSet<SegmentId> Segments(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(segment => new SegmentId((ushort)segment))];

    private static double SkewOf(double[] loads) => loads.Max(load => Math.Abs((load / loads.Average()) - 1));

    // The independent verifier checks every plan of these tests.
    private static BalanceResult Run(PlanningInput input, BalancedResource[] by)
    {
        var result = new BalancePlanner(input, new PlanningOptions(), by).Run();
        if (result.Planned is { Plan: { } plan, Basis: var basis })
        {
            var worded = plan with
            {
                Moves = [.. plan.Moves.Select(move => move with { Reason = "test" })],
                Transfers = [.. plan.Transfers.Select(transfer => transfer with { Reason = "test" })],
            };
            Assert.Empty(PlanVerifier.BrokenRules(input, worded, basis, new PlanningOptions()));
        }

        return result;
    }

    private sealed record Segment(int Shard, double Millicores, long Bytes);

    /// <summary>Adds up its loads by itself. Shards are placed as in <see cref="ClusterCase"/>.</summary>
    private sealed record Cluster(int Nodes, int Shards, Segment[] Segments)
    {
        public const double MemoryPerByte = 1.3, FollowerRatio = 0.2;

        public int Replication { get; init; } = 1;

        public long Overhead { get; init; } = 10 * MB;

        public Func<int, int, double> Course { get; init; } = (_, _) => 1;

        public Func<MemberLoad, MemberLoad> Edit { get; init; } = member => member;

        private Dictionary<ShardId, NodeId> Leaders { get; init; } = [];

        public Segment this[Move move] => Segments[move.Segment.Value];

        /// <summary>One shard on each node, with a hundred equal segments.</summary>
        public static Cluster Of(double[] millicores, long[] megabytes) => new(
            millicores.Length, millicores.Length,
            [.. millicores.SelectMany((load, i) => Enumerable.Repeat(new Segment(i + 1, load / 100, megabytes[i] * MB / 100), 100))]);

        public static Cluster Draw(int seed)
        {
            var random = new Random(seed);
            var isReplicated = seed % 3 == 0;
            var nodes = random.Next(isReplicated ? 5 : 3, 13);
            var shards = isReplicated ? 3 * nodes : nodes;
            double[] Weights(int count, double spread) =>
                [.. Enumerable.Range(0, count).Select(_ => Math.Exp(spread * random.NextDouble()))];

            var (heat, size, noise) = (Weights(nodes, 1.2), Weights(nodes, 1.5), Weights(2048, 2.5));
            size[0] = 1.5 * size.Max();
            var owners = Enumerable.Range(0, 1024).Select(segment => segment * shards / 1024).ToArray();
            var loads = owners.Select((shard, i) => heat[shard % nodes] * noise[i]).ToArray();
            var bytes = owners.Select((shard, i) => size[shard % nodes] * noise[1024 + i]).ToArray();
            var (perLoad, perByte) = (250.0 * nodes / loads.Sum(), 100.0 * MB * nodes / bytes.Sum());
            var segments = owners.Select((shard, i) => new Segment(shard + 1, perLoad * loads[i], (long)(perByte * bytes[i])));
            return new Cluster(nodes, shards, [.. segments]) { Replication = isReplicated ? 2 : 1 };
        }

        public double[] Cpu() => PerNode((segment, leads) => segment.Millicores * (leads ? 1 : FollowerRatio));

        public double[] Memory() => [.. PerNode((segment, _) => segment.Bytes * MemoryPerByte).Select(bytes => bytes + Overhead)];

        public Cluster After(Plan plan)
        {
            Segment[] moved = [.. Segments];
            foreach (var move in plan.Moves)
            {
                moved[move.Segment.Value] = this[move] with { Shard = move.To.Value };
            }

            return this with { Segments = moved, Leaders = plan.Transfers.ToDictionary(t => t.Shard, t => t.To) };
        }

        public PlanningInput Input()
        {
            var (cpu, memory, input) = (Cpu(), Memory(), Case().Input());
            var members = input.Members.Select((member, i) => Edit(member with { Use = new NodeUse(cpu[i], (long)memory[i], 0, 0) }));
            var board = Scorer.Run(input with { Map = Map(), Members = [.. members] }, new ScoringOptions { ThresholdMillicores = 840 });
            return new PlanningInput(ClusterCase.Now, board, [.. Segments.Select(s => s.Bytes)]) { LeadersStay = Replication == 1 };
        }

        private ClusterCase Case() => Segments.Aggregate(
            new ClusterCase { Nodes = Nodes, Shards = Shards, Replication = Replication, FollowerRatio = FollowerRatio, Course = Course },
            (cluster, segment) => cluster.With(segment.Shard, segment.Millicores));

        private ShardMap Map()
        {
            var map = Case().Map();
            var shards = map.Shards.Select(s => s with { PreferredLeader = Leaders.GetValueOrDefault(s.Id, s.PreferredLeader) });
            return map with { Shards = [.. shards] };
        }

        private double[] PerNode(Func<Segment, bool, double> load)
        {
            var (sums, map) = (new double[Nodes], Map());
            foreach (var segment in Segments)
            {
                var shard = map.Shards[segment.Shard - 1];
                foreach (var node in shard.Replicas)
                {
                    sums[node.Value - 1] += load(segment, node == shard.PreferredLeader);
                }
            }

            return sums;
        }
    }
}
