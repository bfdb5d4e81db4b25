using System.Globalization;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>Completes the nodes' configured capacity with what they have measured, so that scores, plans and pages agree on it.</summary>
internal static class EffectiveCapacity
{
    /// <param name="measuredOf">Returns null for a node that has not reported, or whose version measures nothing.</param>
    public static List<FleetNode> Apply(List<FleetNode> nodes, Func<FleetNode, MeasuredCapacity?> measuredOf)
    {
        // A node without load cannot measure its threads. It must not look larger than the others, whose load it may be given.
        int[] known = [.. nodes.Select(node => measuredOf(node)?.CpuMillicores ?? 0).Where(cpu => cpu > 0).Order()];
        var typicalCpu = known.Length == 0 ? 0 : known[(known.Length - 1) / 2];

        // A disk that has not been written to counts as the fastest one, which can raise no false hot spot.
        var fastestDisk = nodes.Select(node => measuredOf(node)?.DiskBytesPerSecond ?? 0).DefaultIfEmpty().Max();
        return nodes.ConvertAll(node => Apply(node, measuredOf(node), typicalCpu, fastestDisk));
    }

    private static FleetNode Apply(FleetNode node, MeasuredCapacity? measured, int typicalCpu, long fastestDisk)
    {
        var (capacity, notes) = (node.Member.Capacity, new List<string>());
        var cpu = measured is { CpuMillicores: > 0 } ? measured.CpuMillicores : typicalCpu;
        if (cpu > 0 && cpu < capacity.CpuMillicores)
        {
            notes.Add(string.Create(
                CultureInfo.InvariantCulture, $"CPU: the busiest thread saturates at {cpu} of {capacity.CpuMillicores} millicores."));
            capacity = capacity with { CpuMillicores = cpu };
        }

        if (capacity.DiskBytesPerSecond == 0 && fastestDisk > 0)
        {
            var own = measured is { DiskBytesPerSecond: > 0 } ? measured : null;
            notes.Add(own is null ? "Disk I/O: estimated from other nodes."
                : own.IsDiskEstimated ? "Disk I/O: estimated from sync latency."
                : "Disk I/O: measured under load.");
            capacity = capacity with { DiskBytesPerSecond = own?.DiskBytesPerSecond ?? fastestDisk };
        }

        return notes.Count == 0 ? node : node with
        {
            Member = node.Member with { Capacity = capacity },
            ConfiguredCapacity = node.Member.Capacity,
            CapacityNote = string.Join(' ', notes),
        };
    }
}
