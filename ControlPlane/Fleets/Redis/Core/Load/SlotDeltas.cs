using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Finds what clients did to each slot between two readings of a server's counters.</summary>
internal static class SlotDeltas
{
    /// <summary>Slots that left with more than this share of a server's traffic make its whole interval a gap.</summary>
    private const double NegligibleShare = 0.02;

    /// <summary>A slot with this share of a counter has a rate of its own. The counts of the others are mostly chance.</summary>
    private const double BusyShare = 0.005;

    /// <summary>A scheduler or a quota holds a process for this long at a time.</summary>
    private const long LeastStallMicros = 2000, MostStallMicros = 200_000;

    /// <summary>A slot whose time per byte jumps by this factor, while the process was held, was hit by a stall.</summary>
    private const double StallFactor = 10;

    /// <summary>The share of a server's traffic in the slots that stalls plausibly hit in one interval.</summary>
    private const double MaxStalledShare = 0.25;

    /// <summary>The share of its CPU that a server spends inside its event loop. Waking up takes the rest.</summary>
    public const double WorkingShare = 0.75;

    /// <summary>Upper bounds for one of ShardConsole's own commands about a key.</summary>
    private const int OwnMicros = 3, OwnReplyBytes = 12;

    /// <summary>The growth of each slot's counters. Null if the interval is a gap.</summary>
    public static SlotCounters[]? Between(NodeSnapshot before, NodeSnapshot after)
    {
        if (before.Counters is not { } old || after.Counters is not { } counters || !IsContinuous(before, after))
        {
            return null;
        }

        var running = WorkingShare * (after.Info.CpuSeconds - before.Info.CpuSeconds) ?? 0;
        var held = 1e6 * (after.Info.BusySeconds - before.Info.BusySeconds - running);
        var (deltas, next, stayed) = (counters.ToArray(), 0, 0.0);
        foreach (ref var slot in deltas.AsSpan())
        {
            while (next < old.Length && old[next].Slot < slot.Slot)
            {
                next++;
            }

            if (next == old.Length || old[next].Slot != slot.Slot)
            {
                continue;
            }

            var was = old[next];
            slot = slot with
            {
                CpuMicros = slot.CpuMicros - was.CpuMicros,
                BytesIn = slot.BytesIn - was.BytesIn,
                BytesOut = slot.BytesOut - was.BytesOut,
                Stretch = slot.ReadAt > was.ReadAt && was.ReadAt != default ? (after.At - before.At) / (slot.ReadAt - was.ReadAt) : 1,
            };
            if (slot.CpuMicros < 0 || slot.BytesIn < 0 || slot.BytesOut < 0)
            {
                return null;
            }

            slot = WithoutStall(Without(slot, after.Footprints.GetValueOrDefault(slot.Slot)), was, held);
            stayed += Traffic(was);
        }

        if (HaveCommandsSlowed(deltas, held))
        {
            deltas = Array.ConvertAll(deltas, slot => slot with { CpuMicros = slot.CpuMicros + slot.StallMicros, StallMicros = 0 });
        }

        // If busy slots left, their part of the server's CPU would be charged to the others.
        return stayed < (1 - NegligibleShare) * old.Sum(Traffic) ? null : deltas;
    }

    /// <summary>What is left of a growth after the calm polls at its start, so that a sudden rise is not diluted by them.</summary>
    /// <param name="calm">The growth in an earlier interval, whose rates held during those polls.</param>
    /// <param name="times">Their length as a multiple of that interval's.</param>
    public static SlotCounters[] AfterCalm(SlotCounters[] deltas, SlotCounters[] calm, double times)
    {
        long[] Rest(Func<SlotCounters, long> counter)
        {
            var expected = new float[Slot.Count];
            Array.ForEach(calm, slot => expected[slot.Slot] = (float)(times * counter(slot)));
            var busy = BusyShare * deltas.Sum(counter);
            var quiet = deltas.Where(slot => counter(slot) < busy);
            var share = 1 - (quiet.Sum(slot => expected[slot.Slot]) / Math.Max(1.0, quiet.Sum(counter)));
            return Array.ConvertAll(
                deltas, s => (long)Math.Round(Math.Max(0, counter(s) < busy ? share * counter(s) : counter(s) - expected[s.Slot])));
        }

        var (cpu, received, sent) = (Rest(slot => slot.CpuMicros), Rest(slot => slot.BytesIn), Rest(slot => slot.BytesOut));
        return [.. deltas.Select((slot, i) => slot with { CpuMicros = cpu[i], BytesIn = received[i], BytesOut = sent[i] })];
    }

    /// <summary>Whether a report can cover the time between two polls.</summary>
    public static bool IsReportable(NodeSnapshot before, NodeSnapshot after) =>
        Milliseconds(before, after) is >= 1 and <= LoadReport.LongestBucketMs && IsContinuous(before, after);

    public static long Milliseconds(NodeSnapshot before, NodeSnapshot after) =>
        after.At.ToUnixTimeMilliseconds() - before.At.ToUnixTimeMilliseconds();

    private static double Traffic(SlotCounters slot) => slot.BytesIn + slot.BytesOut;

    private static SlotCounters Without(SlotCounters slot, Footprint own)
    {
        if (own.Calls == 0 || slot.BytesIn == 0)
        {
            return slot;
        }

        var share = Math.Min(1, (double)own.BytesIn / slot.BytesIn);
        return slot with
        {
            CpuMicros = slot.CpuMicros - (long)Math.Min(share * slot.CpuMicros, OwnMicros * own.Calls),
            BytesIn = Math.Max(0, slot.BytesIn - own.BytesIn),
            BytesOut = slot.BytesOut - (long)Math.Min(share * slot.BytesOut, OwnReplyBytes * own.Calls),
        };
    }

    // A command that really is slow raises the slot's mean, and so counts from a later poll on.
    private static SlotCounters WithoutStall(SlotCounters slot, SlotCounters lifetime, double held)
    {
        if (slot.CpuMicros < LeastStallMicros || slot.CpuMicros > Math.Min(held, MostStallMicros) || Traffic(lifetime) == 0)
        {
            return slot;
        }

        var usual = (long)(Traffic(slot) * lifetime.CpuMicros / Traffic(lifetime));
        return slot.CpuMicros > StallFactor * usual ? slot with { CpuMicros = usual, StallMicros = slot.CpuMicros - usual } : slot;
    }

    // As after a bulk load. Real stalls hit few of the requests, and cannot add up to more than the process was held.
    private static bool HaveCommandsSlowed(SlotCounters[] deltas, double held)
    {
        var stalled = Array.FindAll(deltas, slot => slot.StallMicros > 0);
        return stalled.Sum(slot => slot.StallMicros) > Math.Max(0, held)
            || (stalled.Length > 2 && stalled.Sum(Traffic) > MaxStalledShare * deltas.Sum(Traffic));
    }

    // Counters return to 0 on a restart, a change of role and CONFIG RESETSTAT. A server that reports no CPU has only gaps.
    private static bool IsContinuous(NodeSnapshot before, NodeSnapshot after)
    {
        string[] counters = ["total_commands_processed", "total_net_input_bytes", "total_net_output_bytes", "total_connections_received"];
        return before.Info["run_id"] == after.Info["run_id"] && before.Info["master_replid2"] == after.Info["master_replid2"]
            && before.Self.PrimaryId == after.Self.PrimaryId && before.Setup.Stats == after.Setup.Stats
            && before.Info.CountsActiveTime == after.Info.CountsActiveTime && after.Info.CpuSeconds >= before.Info.CpuSeconds
            && counters.All(name => after.Info.Number(name) >= before.Info.Number(name));
    }
}
