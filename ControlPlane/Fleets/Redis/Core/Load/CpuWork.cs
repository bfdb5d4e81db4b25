using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>What a slot, or a command without a key, did between two polls.</summary>
/// <param name="InsideMicros">The elapsed time inside its commands.</param>
/// <param name="Signal">An exact count that is proportional to its requests; 0 if they need no round trips of their own.</param>
internal readonly record struct Work((int Slot, string? Command) Id, double InsideMicros, double Requests, double Bytes, double Signal)
{
    /// <summary>A read brings at least one request, and hardly any with a key is shorter than this.</summary>
    public const double LeastRequestBytes = 24;

    public double MostReads { get; init; } = double.MaxValue;

    /// <summary>Elapsed time that was taken for a stall, and is not in <see cref="InsideMicros"/>.</summary>
    public double StallMicros { get; init; }
}

/// <summary>
/// What a server did in one interval. Commands take from 3 % of its CPU under GET to 80 % under LRANGE. The rest is spent per round trip,
/// per request and per byte, and is counted here in round trips; <see cref="RequestPrice"/> prices them. Times are microseconds.
/// </summary>
internal sealed class CpuWork
{
    /// <summary>The costs of a request in a pipeline, of a byte, and of a connection, in round trips.</summary>
    public const double PerRequest = 0.05, PerByte = 1 / 20_000.0, PerConnection = 3;

    private const double PacketBytes = 1400;

    /// <summary>Reading one slot's counters takes no longer, unless the process is held meanwhile.</summary>
    private const int MostMicrosPerSlot = 2;

    private readonly ServerInfo before, after;

    /// <param name="slots">The growth of each slot's counters; null without slot statistics.</param>
    /// <param name="isExact">The slots' counters were read at both ends of the interval, so the fit may learn from it.</param>
    /// <param name="scriptFit">Corrects the division of the scripts' time.</param>
    public CpuWork(
        ServerInfo before, ServerInfo after, double seconds, IReadOnlyList<SlotCounters>? slots, RoundTripFit fit, bool isExact,
        RoundTripFit? scriptFit = null)
    {
        (this.before, this.after, Seconds) = (before, after, seconds);
        Total = 1e6 * (after.CpuSeconds - before.CpuSeconds) ?? 0;
        Busy = (1e6 * (after.BusySeconds - before.BusySeconds)) - (slots?.Sum(slot => slot.StallMicros) ?? 0);
        Own = OwnWork.Between(before, after);

        var commands = after.CallsSince(before).ToLookup(command => CommandKinds.IsKeyless(command.Name));
        Keyed = [.. commands[false]];
        Calls = Math.Max(0, Growth("total_commands_processed") - commands[true].Sum(command => command.Calls));
        List<CommandCalls> keyless = [.. commands[true], .. Refused().Where(refused => refused.Calls > 0)];
        if (Busy > Total && slots is not null && keyless.FindIndex(command => command.Name == "cluster|slot-stats") is >= 0 and var own)
        {
            // Our own poll is the longest command of many a server, so a quota often holds it there.
            var stall = (long)Math.Clamp(keyless[own].Micros - (MostMicrosPerSlot * slots.Count), 0, Busy - Total);
            keyless[own] = keyless[own] with { Micros = keyless[own].Micros - stall };
            Busy -= stall;
        }

        var keylessCalls = keyless.Sum(command => command.Calls);
        var received = Growth("total_net_input_bytes") - Growth("total_net_repl_input_bytes");
        var bytes = Math.Max(0, received + Growth("total_net_output_bytes") - Growth("total_net_repl_output_bytes"));
        var scripts = slots is null ? ScriptWork.None : ScriptWork.Of(Keyed, slots, received, keylessCalls);
        Scripts = scripts = slots is null || scriptFit is null ? scripts : scripts.Fitted(scriptFit, slots, isExact);
        var items = slots is null ? [new Work(default, Keyed.Sum(c => c.Micros), Calls, bytes, Calls)] : OfSlots(slots, scripts);
        SlotCount = items.Count;

        var otherBytes = Math.Max(0, bytes - items.Sum(w => w.Bytes)) / Math.Max(1, keylessCalls);
        items.AddRange(keyless.Select(command => new Work(
            (0, command.Name), command.Micros, command.Calls, otherBytes * command.Calls,
            CommandKinds.IsBatched(command.Name) ? 0 : command.Calls)));
        var unplacedCalls = scripts.Unplaced * scripts.Calls;
        items.Add(new Work((0, CommandLoad.Scripts), scripts.Unplaced * scripts.Micros, unplacedCalls, 0, unplacedCalls));

        // Reads beyond the counted requests are not theirs. Closing a connection is a read too.
        var connections = Growth("total_connections_received") + Growth("rejected_connections");
        var reads = after.Has("total_reads_processed")
            ? Math.Clamp(Growth("total_reads_processed") - connections, 0, Calls + keylessCalls + Math.Max(0, received / PacketBytes))
            : items.Sum(w => w.Requests);
        var divided = fit.Divide(reads, items, isExact);
        Trips = [.. items.Select((w, i) => divided[i] + (PerRequest * w.Requests) + (PerByte * w.Bytes)), PerConnection * connections];
        items.Add(new Work((0, CommandLoad.Connections), 0, 0, 0, 0));
        (Items, Doubts, AllTrips) = (items, fit.Doubts, Trips.Sum() + Own.Sum(work => work.Trips));
        Inside = items.Sum(w => w.InsideMicros) + Own.Sum(work => work.Least);
    }

    public double Seconds { get; }

    /// <summary>The CPU time of the main thread.</summary>
    public double Total { get; }

    /// <summary>The part of it in the kernel; 0 if unknown.</summary>
    public double Kernel => 1e6 * Math.Max(0, KernelSeconds(after) - KernelSeconds(before));

    /// <summary>The elapsed time in which that thread had work.</summary>
    public double Busy { get; }

    /// <summary>The elapsed time that the server has measured inside commands and its own work.</summary>
    public double Inside { get; }

    /// <summary>The slots come first; without slot statistics, one item stands for all of them.</summary>
    public IReadOnlyList<Work> Items { get; }

    public int SlotCount { get; }

    /// <summary>The round trips of each item.</summary>
    public IReadOnlyList<double> Trips { get; }

    public double AllTrips { get; }

    /// <inheritdoc cref="RoundTripFit.Doubts"/>
    public IReadOnlyDictionary<int, (double Fewer, double More)> Doubts { get; }

    public IReadOnlyList<OwnWork> Own { get; }

    public ScriptWork Scripts { get; }

    public IReadOnlyList<CommandCalls> Keyed { get; }

    /// <summary>The number of commands with keys.</summary>
    public double Calls { get; }

    public bool IsReplica => after["role"] == "slave";

    public double Growth(string counter) => Math.Max(0, after.Count(counter) - before.Count(counter));

    private static double KernelSeconds(ServerInfo info) =>
        double.TryParse(info["used_cpu_sys_main_thread"], CultureInfo.InvariantCulture, out var time) && double.IsFinite(time) ? time : 0;

    // A refused request costs a round trip, but counts neither as a call nor for a slot.
    private CommandCalls[] Refused()
    {
        double All(string part) => after.Commands.Select(command => $"cmdstat_{command}").Where(field => after[field] != before[field])
            .Sum(field => Math.Max(0, (after.Part(field, part) ?? 0) - (before.Part(field, part) ?? 0)));

        var redirects = Growth("errorstat_MOVED") + Growth("errorstat_ASK");
        var refused = Math.Max(All("rejected_calls"), Growth("total_error_replies") - All("failed_calls"));
        return [new(CommandLoad.Redirects, (long)redirects, 0), new(CommandLoad.Rejected, (long)(refused - redirects), 0)];
    }

    // There is no count of commands per slot, but each counter bounds it: a request has about 32 bytes or more, its reply 4, and it
    // takes a quarter of a microsecond. A script without a shebang counts only bytes out.
    private List<Work> OfSlots(IReadOnlyList<SlotCounters> slots, ScriptWork scripts)
    {
        double Requests(SlotCounters d)
        {
            if (d.BytesIn == 0)
            {
                return scripts.Calls > 0 ? 0 : d.BytesOut / 8.0;
            }

            return Math.Min(Math.Min(d.BytesIn / 32.0, 4.0 * (d.CpuMicros + 1)), d.BytesOut > 0 ? d.BytesOut / 4.0 : double.MaxValue);
        }

        // Each such script calls at least one command, which counts beside it.
        var factor = Math.Clamp((Calls - (2 * scripts.Calls)) / Math.Max(1, slots.Sum(Requests)), 0.25, scripts.Calls > 0 ? 1 : 2);

        // The fit rests on variations of a per cent, and the delay between a slot's counters and INFO varies by more.
        Work WorkOf(SlotCounters d, int index)
        {
            var (counted, share) = (factor * Requests(d), scripts.ShareOf(index));
            var isCounted = d.BytesIn > 0 && share * scripts.Calls <= counted;
            return new Work(
                (d.Slot, null), d.CpuMicros + (share * scripts.Micros), counted + (share * scripts.Calls), d.BytesIn + d.BytesOut,
                d.Stretch * (isCounted ? d.BytesIn : d.BytesOut))
            {
                StallMicros = d.StallMicros,
                MostReads = d.BytesIn > 0 ? (d.Stretch * d.BytesIn / Work.LeastRequestBytes) + (share * scripts.Calls) : double.MaxValue,
            };
        }

        var items = new List<Work>(slots.Count + after.Commands.Count());
        items.AddRange(slots.Select(WorkOf));
        return items;
    }
}
