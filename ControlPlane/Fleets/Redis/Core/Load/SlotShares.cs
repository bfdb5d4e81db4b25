using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>What a slot did between two polls.</summary>
internal readonly record struct SlotUse(int Slot, double CpuMicros, double BytesIn, double BytesOut);

/// <summary>Divides a server's CPU among its slots.</summary>
internal static class SlotShares
{
    /// <summary>No request costs more outside its command. CPU beyond that is the server's own, such as that of an idle one.</summary>
    private const double MostOverheadMicros = 200;

    /// <summary>Reading or writing this many bytes costs about as much as handling one request.</summary>
    private const double BytesPerRequest = 4096;

    /// <summary>
    /// cpu-usec covers only the time inside commands: 6 % of a server's CPU under GET, 80 % under LRANGE. The rest is spent per request
    /// and per byte, so it is divided that way. The result never exceeds the server's CPU.
    /// </summary>
    /// <param name="deltas">The growth of each slot's counters.</param>
    public static SlotUse[] Measured(IReadOnlyList<SlotCounters> deltas, double serverMicros)
    {
        var weights = deltas.Select(Weight).ToArray();
        var (inside, weight) = (deltas.Sum(d => (double)d.CpuMicros), weights.Sum());

        // cpu-usec is elapsed time, so it swells while the process waits for a core.
        var scale = inside > serverMicros ? serverMicros / inside : 1;
        var overhead = weight > 0 ? Math.Min(MostOverheadMicros, Math.Max(0, serverMicros - inside) / weight) : 0;
        return [.. deltas.Select((d, i) => new SlotUse(d.Slot, (scale * d.CpuMicros) + (overhead * weights[i]), d.BytesIn, d.BytesOut))];
    }

    /// <summary>Without slot statistics, the server's totals are divided in proportion to a weight.</summary>
    /// <param name="total">The server's CPU and bytes; the slot is ignored.</param>
    /// <param name="insideMicros">The time inside the clients' commands.</param>
    public static SlotUse[] Estimated(
        IReadOnlyList<SlotCounters> slots, Func<SlotCounters, double> weightOf, SlotUse total, long commands, double insideMicros)
    {
        var (weight, micros) = (slots.Sum(weightOf), Math.Min(total.CpuMicros, insideMicros + (commands * MostOverheadMicros)));
        return
        [
            .. slots.Select(s => (s.Slot, Share: weight > 0 ? weightOf(s) / weight : 0))
                .Select(s => new SlotUse(s.Slot, s.Share * micros, s.Share * total.BytesIn, s.Share * total.BytesOut)),
        ];
    }

    // There is no count of commands per slot, but each counter bounds it: a request has about 32 bytes or more, its reply 4, and it
    // takes a quarter of a microsecond. A script without a shebang counts only bytes out.
    private static double Weight(SlotCounters d)
    {
        var requests = d.BytesIn == 0 ? d.BytesOut / 8.0
            : Math.Min(Math.Min(d.BytesIn / 32.0, 4.0 * (d.CpuMicros + 1)), d.BytesOut > 0 ? d.BytesOut / 4.0 : double.MaxValue);
        return requests + ((d.BytesIn + d.BytesOut) / BytesPerRequest);
    }
}
