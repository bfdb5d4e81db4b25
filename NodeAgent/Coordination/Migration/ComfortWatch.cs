using System.Globalization;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>
/// Which nodes use more than their comfort zone, as M's leader sees it by what they say of themselves. One busy second is none of its business: a node counts with the least that it
/// used in each of its last looks, and before there were so many it is at ease. Who asks whether it can take something on is answered by what is predicted for it too, where that is
/// more. A dimension without a capacity is not judged. Pure; one look a second.
/// </summary>
/// <param name="comfortZone">Part of the capacity inside which a node is at ease, above 0 up to 1; 0: nothing is judged.</param>
/// <param name="looks">Looks that have to agree, 1 or more.</param>
internal sealed class ComfortWatch(double comfortZone, int looks)
{
    private readonly Dictionary<NodeId, Queue<Look>> seen = [];
    private readonly Dictionary<NodeId, double> expected = [];

    /// <summary>Takes the next look at a node.</summary>
    /// <param name="expectedMillicores">What the shards that it leads are predicted to take within the next hour; 0 while unknown.</param>
    public void Note(NodeId node, NodeCapacity capacity, NodeUse use, double expectedMillicores = 0)
    {
        if (!seen.TryGetValue(node, out var last))
        {
            seen[node] = last = new Queue<Look>();
        }

        expected[node] = Part(expectedMillicores, capacity.CpuMillicores);
        last.Enqueue(new Look(
            Part(use.CpuMillicores, capacity.CpuMillicores),
            Math.Max(Part(use.MemoryBytes, capacity.MemoryBytes), Math.Max(Part(use.DiskBytesPerSecond, capacity.DiskBytesPerSecond), Part(use.NetworkBytesPerSecond, capacity.NetworkBytesPerSecond))),
            Part(use.MemoryBytes, capacity.MemoryBytes)));
        if (last.Count > looks)
        {
            last.Dequeue();
        }
    }

    /// <summary>Forgets the nodes that are gone or silent.</summary>
    public void Keep(Func<NodeId, bool> isThere)
    {
        foreach (var gone in seen.Keys.Where(n => !isThere(n)).ToList())
        {
            seen.Remove(gone);
            expected.Remove(gone);
        }
    }

    /// <summary>The node has been over its comfort zone in any dimension in each of its last looks.</summary>
    public bool IsOver(NodeId node) => Lasting(node) is var (cpu, other) && comfortZone > 0 && Math.Max(cpu, other) > comfortZone;

    /// <summary>Why a node cannot take a segment that needs so much more of its CPU; null: it can.</summary>
    public string? WhyNotTake(Member node, int addedMillicores)
    {
        if (comfortZone <= 0)
        {
            return null;
        }

        var (cpu, other) = Lasting(node.Id);
        var ahead = expected.GetValueOrDefault(node.Id);
        var most = Math.Max(cpu, ahead);
        var after = most == 0 ? 0 : most + Part(addedMillicores, node.Capacity.CpuMillicores);
        return Math.Max(after, other) <= comfortZone
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{node.Name} {(after >= other && ahead > cpu ? "is predicted to" : "would")} use {100 * Math.Max(after, other):0} % of its {(after >= other ? "CPU" : "memory, disk or network")}{(after >= other && ahead > cpu ? " within the next hour after the move" : "")}, above its comfort zone of {100 * comfortZone:0} %. Move the segment elsewhere, or offload the node first.");
    }

    /// <summary>Adopts the control plane's comfort zone.</summary>
    public void SetZone(double zone) => comfortZone = Math.Clamp(zone, 0, 1);

    /// <summary>Why a node is too full to take data; null if it is not, or if there is no limit.</summary>
    public string? WhyNoMemory(Member node, double? limit)
    {
        var used = seen.TryGetValue(node.Id, out var last) ? last.Min(l => l.Memory) : 0;
        if (limit is null || used <= limit)
        {
            return null;
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"{node.Name} uses {100 * used:0} % of its memory, above the limit of {100 * limit:0} %. Move the segment elsewhere, or free memory first.");
    }

    private (double Cpu, double Other) Lasting(NodeId node) =>
        seen.TryGetValue(node, out var last) && last.Count == looks ? (last.Min(l => l.Cpu), last.Min(l => l.Other)) : (0, 0);

    private static double Part(double use, double capacity) => capacity > 0 ? use / capacity : 0;

    private readonly record struct Look(double Cpu, double Other, double Memory);
}
