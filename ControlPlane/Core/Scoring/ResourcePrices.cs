using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>What segments hold and exchange now, per segment, bytes and bytes a second; NaN = not measured.</summary>
/// <param name="In">Received from clients.</param>
/// <param name="Out">Sent to clients.</param>
/// <param name="Data">Keys and values.</param>
/// <param name="Sizes">Earlier values of <paramref name="Data"/>, for <see cref="MemoryGrowth"/>; empty if unknown.</param>
internal sealed record MeasuredBytes(float[] In, float[] Out, float[] Data, IReadOnlyList<IReadOnlyList<SizeSample>> Sizes)
{
    /// <summary>The size assumed for a read's request, where a segment has both reads and writes.</summary>
    private const float ReadRequestBytes = 64;

    /// <summary>The part of <see cref="In"/> that writes brought, since reads never reach the disk.</summary>
    public float[] Written { get; init; } = In;

    /// <summary>Estimates <see cref="Written"/> from a segment's rates. Without counts of commands, all that it received counts.</summary>
    public static float WrittenOf(float received, float reads, float writes) =>
        !(reads > 0) ? received
        : !(writes > 0) ? 0
        : Math.Max(received * writes / (reads + writes), received - (reads * ReadRequestBytes));

    /// <summary>A value of a segment; 0 where it is not known.</summary>
    public static double Of(float[] values, int segment) => segment < values.Length && values[segment] > 0 ? values[segment] : 0;
}

/// <summary>
/// What nodes take of their resources for each byte that their segments hold or exchange. Found by holding what all nodes use against what they carry: the median, because single nodes
/// copy segments, write checkpoints or keep memory that nobody uses, and none of that goes with a segment.
/// </summary>
/// <param name="Memory">Per byte of keys and values.</param>
/// <param name="MemoryBase">Of every node, bytes.</param>
/// <param name="Disk">Per byte that clients write, at every replica.</param>
/// <param name="Network">Per byte that clients and followers exchange with a node.</param>
internal sealed record ResourcePrices(double Memory, double MemoryBase, double Disk, double Network)
{
    private const double MostMemory = 2;
    private const double MostDisk = 8;
    private const double MostNetwork = 2;

    /// <summary>The prices of this moment; null where no node has said what it uses.</summary>
    public static ResourcePrices? Of(ScoreInput input, IReadOnlySet<NodeId> alive)
    {
        if (input.Bytes is not { } bytes)
        {
            return null;
        }

        var replicas = Replicas(input.Map);
        var nodes = new List<(NodeUse Use, double Data, double Written, double Exchanged)>();

        // After a restart nodes report one after the other. What a node carries for a leader that has not reported yet is not known, and its bytes would seem dear.
        var silent = input.Members.Where(m => m.Alive && m.Use is null).Select(m => m.Member.Id).ToHashSet();
        var unknown = input.Map.Shards.Where(s => silent.Contains(Placement.LeaderOf(s, alive))).SelectMany(s => s.Replicas).ToHashSet();
        var hosted = Placement.Hosted(input.Map, alive);
        foreach (var member in input.Members.Where(m => m.Alive && m.Use is not null && !unknown.Contains(m.Member.Id)))
        {
            double data = 0, written = 0, exchanged = 0;
            foreach (var (segment, role) in hosted[member.Member.Id])
            {
                var received = MeasuredBytes.Of(bytes.In, segment);
                data += MeasuredBytes.Of(bytes.Data, segment);
                written += MeasuredBytes.Of(bytes.Written, segment);
                exchanged += role == LoadRole.Lead ? (replicas * received) + MeasuredBytes.Of(bytes.Out, segment) : received;
            }

            nodes.Add((member.Use!, data, written, exchanged));
        }

        if (nodes.Count == 0)
        {
            return null;
        }

        var memory = Math.Clamp(MedianByBytes(nodes.Select(n => ((double)n.Use.MemoryBytes, n.Data))), 1, MostMemory);
        return new ResourcePrices(
            memory, Math.Max(0, Median([.. nodes.Select(n => n.Use.MemoryBytes - (memory * n.Data))])),
            Math.Min(MedianByBytes(nodes.Select(n => (n.Use.DiskBytesPerSecond, n.Written))), MostDisk), Ratio(nodes.Select(n => (n.Use.NetworkBytesPerSecond, n.Exchanged)), 0, MostNetwork));
    }

    /// <summary>These, moved towards newer ones: one second's writing is not the next one's.</summary>
    /// <param name="weight">Of the newer ones, 0..1.</param>
    public ResourcePrices Toward(ResourcePrices newer, double weight) => new(
        Memory + (weight * (newer.Memory - Memory)), MemoryBase + (weight * (newer.MemoryBase - MemoryBase)), Disk + (weight * (newer.Disk - Disk)), Network + (weight * (newer.Network - Network)));

    /// <summary>Replicas of a shard: a leader receives a written byte once and sends it to all others.</summary>
    public static int Replicas(ShardMap map) => map.Shards.IsEmpty ? 1 : map.Shards.Max(s => s.Replicas.Length);

    private static double Ratio(IEnumerable<(double Use, double Carried)> nodes, double least, double most)
    {
        double[] ratios = [.. nodes.Where(n => n.Carried > 0).Select(n => n.Use / n.Carried)];
        return ratios.Length == 0 ? Math.Max(1, least) : Math.Clamp(Median(ratios), least, most);
    }

    // The ratio of use to bytes, weighted by bytes: the overhead of nearly idle nodes must not set the price for the busy ones.
    private static double MedianByBytes(IEnumerable<(double Use, double Written)> nodes)
    {
        var writing = nodes.Where(n => n.Written > 0).OrderBy(n => n.Use / n.Written).ToList();
        var rest = writing.Sum(n => n.Written) / 2;
        foreach (var (use, written) in writing)
        {
            if ((rest -= written) <= 0)
            {
                return use / written;
            }
        }

        return 1;
    }

    private static double Median(double[] values)
    {
        Array.Sort(values);
        return (values[(values.Length - 1) / 2] + values[values.Length / 2]) / 2;
    }
}
