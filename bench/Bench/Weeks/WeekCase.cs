using System.IO.Hashing;
using System.Text;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>A cluster to put a trace on.</summary>
/// <param name="Level">The utilisation at the 99.5th percentile of the total load, if that were spread evenly.</param>
/// <param name="IsSudden">A rise comes within 30 s. Otherwise the load is interpolated between steps.</param>
/// <param name="SplitsTenants">A tenant that ever needs over 40 % of a server is spread over as many tags as it takes.</param>
/// <param name="IsOwnNodes">The servers are the product's simulated nodes, with two shards each and three replicas.</param>
internal sealed record WeekShape(string Name, int Servers, double Level, bool IsSudden, bool SplitsTenants, bool IsOwnNodes = false)
{
    public static readonly IReadOnlyList<WeekShape> All =
    [
        new("six", 6, 0.6, IsSudden: false, SplitsTenants: true),
        new("four", 4, 0.5, IsSudden: true, SplitsTenants: false),
        new("twelve", 12, 0.65, IsSudden: true, SplitsTenants: true),
        new("nodes", 8, 0.55, IsSudden: false, SplitsTenants: true, IsOwnNodes: true),
    ];
}

/// <summary>One week of a trace on one cluster. Second 0 is the midnight that ends the known days.</summary>
internal sealed class WeekCase : IWorldCase
{
    /// <summary>The harm of the first hours is that of the salt, which no policy could have prevented.</summary>
    public const int JudgedFrom = 3 * 3600;

    private const int Segments = 256, Capacity = 1000, RiseSeconds = 30, Replicas = 3;
    private const double IdleMillicores = DrawnCluster.IdleShare * Capacity, LargestTag = 0.4 * Capacity, ServerBytes = 1e9;

    private readonly TenantTrace trace;
    private readonly WeekShape shape;

    /// <param name="salt">Even salts are for tuning, and odd ones are set aside.</param>
    public WeekCase(TenantTrace trace, WeekShape shape, int salt)
    {
        (this.trace, this.shape, Seed, Name) = (trace, shape, salt, $"{trace.Name}/{shape.Name}/{salt}");
        KnownDays = trace.Days >= 21 ? 14 : 7;
        Layout = LayoutOf(shape, Draws.From(salt, 5));
        Steps = Place();
    }

    public string Name { get; }

    public int Seed { get; }

    public int KnownDays { get; }

    public WorldCluster Layout { get; }

    /// <summary>The load of each segment in each step of the trace, the known days included.</summary>
    public double[][] Steps { get; }

    public int TraceStepSeconds => trace.StepSeconds;

    public DateTimeOffset Origin => trace.Start.AddDays(KnownDays);

    public int Start => 0;

    public int End => 7 * TenantTrace.Day;

    public int PollSeconds => 15;

    public int StepSeconds => PollSeconds;

    public double Noise => 0.02;

    public double MissedPolls => 0;

    /// <summary>The index in <see cref="Steps"/> of the step that holds a second.</summary>
    public int StepAt(double second) =>
        Math.Clamp((int)Math.Floor((second + (KnownDays * TenantTrace.Day)) / trace.StepSeconds), 0, Steps.Length - 1);

    public (double[] Segments, double[] Servers) DemandAt(double second, int[] owners)
    {
        // An interpolated step has its load in its middle.
        var shifted = shape.IsSudden ? second : second + (trace.StepSeconds / 2.0);
        var into = (shifted + (KnownDays * TenantTrace.Day)) % trace.StepSeconds;
        var share = Math.Min(1, into / (shape.IsSudden ? RiseSeconds : trace.StepSeconds));
        var (before, after, loads) = (Steps[StepAt(shifted - trace.StepSeconds)], Steps[StepAt(shifted)], new double[Segments]);
        for (var segment = 0; segment < Segments; segment++)
        {
            loads[segment] = double.Lerp(before[segment], after[segment], share);
        }

        return (loads, Array.ConvertAll(Layout.Capacities, _ => IdleMillicores));
    }

    private static WorldCluster LayoutOf(WeekShape shape, Random random)
    {
        if (shape.IsOwnNodes)
        {
            return WorldNodes.LayoutOf(new()
            {
                Nodes = shape.Servers,
                Segments = Segments,
                ShardsPerNode = 2,
                NodeCpuMillicores = Capacity,
                NodeGigabytes = Replicas * ServerBytes / 1e9,
                Seed = random.Next(),
            });
        }

        return new(
            [.. Enumerable.Repeat(Capacity, shape.Servers)],
            [.. Enumerable.Range(0, Segments).Select(segment => segment * shape.Servers / Segments)],
            [.. Enumerable.Range(0, Segments).Select(_ => (long)(ServerBytes * shape.Servers / Segments * random.Noise(0.2)))],
            ServerBytes);
    }

    private double[][] Place()
    {
        double[] totals = [.. trace.Requests.Select(step => step.Sum()).Order()];
        var copies = 1 + (Layout.FollowerShare * (Layout.Holders[0].Length - 1));
        var scale = shape.Level * shape.Servers * Capacity / copies / totals[(int)(0.995 * totals.Length)];
        var steps = Array.ConvertAll(trace.Requests, _ => new double[Segments]);
        foreach (var (column, tenant) in trace.Tenants.Index())
        {
            var tags = shape.SplitsTenants ? (int)Math.Ceiling(scale * trace.Requests.Max(step => step[column]) / LargestTag) : 1;
            for (var tag = 0; tag < tags; tag++)
            {
                var segment = XxHash32.HashToUInt32(Encoding.UTF8.GetBytes($"{shape.Name}/{tenant}/{tag}"), Seed) % Segments;
                for (var step = 0; step < steps.Length; step++)
                {
                    steps[step][segment] += scale * trace.Requests[step][column] / tags;
                }
            }
        }

        return steps;
    }
}
