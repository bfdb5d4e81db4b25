using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>The CPU time of one interval, divided. All times are microseconds, and the parts never exceed the whole.</summary>
/// <param name="Slots">One for each slot; without slot statistics, one for all of them. They include replication.</param>
/// <param name="Keyless">By command, or by a name of <see cref="CommandLoad"/>.</param>
internal sealed record CpuSplit(double Total, IReadOnlyList<double> Slots, IReadOnlyDictionary<string, double> Keyless)
{
    /// <summary>What timers and rehashing take of each second at most. It has no name, and is not called unexplained.</summary>
    private const double IdleMicros = 4000;

    /// <summary>A replicated write is sent by one server and received by the other, which is half a round trip each.</summary>
    private const double PerReplicated = 0.5;

    /// <summary>A replica spends no more inside a usual write.</summary>
    private const double MostWriteMicros = 5;

    private const double SlowMicros = 1000;

    /// <summary>The default period of a CPU quota.</summary>
    private const double StallMicros = 100_000;

    public double Replication { get; init; }

    /// <summary>The part of the slots' time that is inside scripts, and is divided among them by an estimate.</summary>
    public double Scripts { get; init; }

    /// <summary>Commands with keys that take a millisecond or more on average.</summary>
    public IReadOnlyDictionary<string, double> Slow { get; init; } = new Dictionary<string, double>();

    /// <inheritdoc cref="ServerAccount.SlotRanges"/>
    public IReadOnlyDictionary<int, LoadRange> Ranges { get; init; } = new Dictionary<int, LoadRange>();

    public CpuInterval Interval => new(Total, Slots.Sum(), Replication, Keyless, Slow) { Ranges = Ranges, Scripts = Scripts };

    /// <param name="price">Of a round trip.</param>
    public static CpuSplit Of(CpuWork work, double price)
    {
        var (count, available) = (work.SlotCount, Math.Max(0, work.Total - (price * work.AllTrips)));
        var scale = work.Inside > available ? available / work.Inside : 1;
        double[] micros = [.. WithoutStalls(work).Select((inside, i) => (scale * inside) + (price * work.Trips[i]))];
        var keyless = work.Items.Skip(count).Zip(micros.Skip(count), (w, spent) => (w.Id.Command!, spent)).ToDictionary();

        var rest = Math.Max(0, available - work.Inside - (IdleMicros * work.Seconds));
        foreach (var own in work.Own)
        {
            var claimed = Math.Min(rest, own.Most - own.Least);
            keyless[own.Name] = (scale * own.Least) + (price * own.Trips) + claimed;
            rest -= claimed;
        }

        keyless[CommandLoad.Unexplained] = rest;
        var (overhead, all) = (price * work.Trips.Take(count).Sum(), micros.Take(count).Sum());
        return new CpuSplit(work.Total, micros[..count], keyless)
        {
            Scripts = scale * (1 - work.Scripts.Unplaced) * work.Scripts.Micros,
            Slow = work.Keyed.Where(c => scale * c.Micros >= SlowMicros * c.Calls)
                .ToDictionary(c => c.Name, c => Math.Min(all, scale * c.Micros)),
            Ranges = work.Doubts.Where(doubt => doubt.Key < count && micros[doubt.Key] > 0).ToDictionary(
                doubt => work.Items[doubt.Key].Id.Slot,
                doubt => new LoadRange(
                    1 - (price * doubt.Value.Fewer / micros[doubt.Key]), 1 + (price * doubt.Value.More / micros[doubt.Key]))),
            Replication = work.IsReplica
                ? Applying(overhead, all - overhead, work.Calls, work.Growth("keyspace_hits") + work.Growth("keyspace_misses"))
                : Feeding(
                    overhead, work.Growth("total_reads_processed"), work.Growth("total_writes_processed"),
                    work.Growth("total_net_repl_output_bytes")),
        };
    }

    // A throttled server charges each stall to whichever command was running, so equal slots can differ threefold. A plan would move the
    // unlucky ones, and too few. If chance explains the differences (a chi-squared test), the requests divide the time instead.
    private static double[] WithoutStalls(CpuWork work)
    {
        double[] inside = [.. work.Items.Select(item => item.InsideMicros)];
        if (work.Inside < (2 * work.Total) + StallMicros)
        {
            return inside;
        }

        static double Elapsed(Work slot) => slot.InsideMicros + slot.StallMicros;
        var busy = work.Items.Take(work.SlotCount).Index().Where(slot => slot.Item.Signal > 0).ToList();
        var (requests, elapsed) = (busy.Sum(slot => slot.Item.Signal), busy.Sum(slot => Elapsed(slot.Item)));
        double Expected(Work slot) => elapsed * slot.Signal / requests;
        var deviation = busy.Sum(slot => Math.Pow(Elapsed(slot.Item) - Expected(slot.Item), 2) / (Expected(slot.Item) * StallMicros));
        if (deviation <= busy.Count + (3 * Math.Sqrt(2 * busy.Count)))
        {
            var perRequest = busy.Sum(slot => slot.Item.InsideMicros) / requests;
            busy.ForEach(slot => inside[slot.Index] = perRequest * slot.Item.Signal);
        }

        return inside;
    }

    // Only reads count as hits and misses, so a replica's other commands are its primary's writes.
    private static double Applying(double overhead, double inside, double calls, double reads) =>
        Math.Max(0, calls - reads) is var writes && reads == 0 ? overhead + inside
            : (overhead * PerReplicated * writes / ((PerReplicated * writes) + reads))
                + Math.Min(inside * writes / (writes + reads), MostWriteMicros * writes);

    // A reply answers a read, so the other writes to sockets go to replicas. Each has 32 bytes or more.
    private static double Feeding(double overhead, double reads, double writes, double bytes) =>
        (PerReplicated * Math.Clamp(writes - reads, 0, bytes / 32)) + (CpuWork.PerByte * bytes) is > 0 and var sent
            ? overhead * sent / (sent + reads) : 0;
}
