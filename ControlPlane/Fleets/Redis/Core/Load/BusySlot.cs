using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>A slot whose load stands out on its server.</summary>
/// <param name="Rate">Its requests a second; an estimate.</param>
internal sealed record BusySlot(int Slot, long Keys, double Rate)
{
    private const int Most = 8;
    private const double LeastShare = 0.025;

    /// <summary>Access times have a resolution of a second, so they cannot show a key with fewer requests.</summary>
    private const double LeastRate = 5;

    /// <summary>The hottest first.</summary>
    public static List<BusySlot> Of(SlotCounters[] deltas, CpuWork work, CpuSplit cpu) =>
    [
        .. Enumerable.Range(0, deltas.Length).Where(i => cpu.Slots[i] > LeastShare * cpu.Total).OrderByDescending(i => cpu.Slots[i])
            .Select(i => new BusySlot(deltas[i].Slot, deltas[i].Keys, work.Items[i].Requests / work.Seconds))
            .Where(slot => slot.Rate >= LeastRate).Take(Most),
    ];
}
