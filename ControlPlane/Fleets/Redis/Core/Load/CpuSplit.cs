using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>What a slot, or a command without a key, did between two polls.</summary>
/// <param name="InsideMicros">The elapsed time inside its commands.</param>
/// <param name="Signal">An exact count that is proportional to its requests; 0 if they need no round trips of their own.</param>
internal readonly record struct Work((int Slot, string? Command) Id, double InsideMicros, double Requests, double Bytes, double Signal);

/// <summary>
/// Divides the CPU time of one interval. Commands take from 3 % of it under GET to 80 % under LRANGE. The rest is spent per round trip,
/// per request and per byte, so it is divided that way. All times are microseconds, and the parts never exceed the whole.
/// </summary>
/// <param name="Slots">One for each slot; without slot statistics, one for all of them. They include replication.</param>
/// <param name="Keyless">By command.</param>
internal sealed record CpuSplit(double Total, IReadOnlyList<double> Slots, IReadOnlyDictionary<string, double> Keyless)
{
    /// <summary>No round trip costs more. CPU beyond that is the server's own, such as that of an idle one.</summary>
    private const double MostTripMicros = 200;

    /// <summary>The costs of a request in a pipeline, of a byte, and of a connection, in round trips.</summary>
    private const double PerRequest = 0.05, PerByte = 1 / 20_000.0, PerConnection = 3;

    /// <summary>A replicated write is sent by one server and received by the other, which is half a round trip each.</summary>
    private const double PerReplicated = 0.5;

    /// <summary>A replica spends no more inside a usual write.</summary>
    private const double MostWriteMicros = 5;

    private const double SlowMicros = 1000;

    public double Replication { get; init; }

    /// <summary>Commands with keys that take a millisecond or more on average.</summary>
    public IReadOnlyDictionary<string, double> Slow { get; init; } = new Dictionary<string, double>();

    /// <param name="slots">The growth of each slot's counters; null without slot statistics.</param>
    public static CpuSplit Of(ServerInfo before, ServerInfo after, IReadOnlyList<SlotCounters>? slots, RoundTripFit fit)
    {
        double Growth(string counter) => Math.Max(0, after.Number(counter) - before.Number(counter));

        var total = 1e6 * (after.CpuSeconds - before.CpuSeconds) ?? 0;
        var commands = after.CallsSince(before).ToLookup(command => CommandKinds.IsKeyless(command.Name));
        var (keyless, keyed) = (commands[true].ToList(), commands[false].ToList());
        var calls = Math.Max(0, Growth("total_commands_processed") - keyless.Sum(command => command.Calls));
        var bytes = Growth("total_net_input_bytes") + Growth("total_net_output_bytes");
        var scripts = slots is null ? 0 : Math.Min(total, ScriptTime.Unattributed(keyed, slots));
        var work = slots is null ? [new Work(default, keyed.Sum(command => command.Micros), calls, bytes, calls)] : WorkOf(slots, calls);
        var (count, otherBytes) = (work.Count, Math.Max(0, bytes - work.Sum(w => w.Bytes)) / Math.Max(1, keyless.Sum(c => c.Calls)));
        work.AddRange(keyless.Select(command => new Work(
            (0, command.Name), command.Micros, command.Calls, otherBytes * command.Calls,
            CommandKinds.IsBatched(command.Name) ? 0 : command.Calls)));

        var reads = fit.Divide(after.Has("total_reads_processed") ? Growth("total_reads_processed") : work.Sum(w => w.Requests), work);
        double[] weights = [.. work.Select((w, i) => reads[i] + (PerRequest * w.Requests) + (PerByte * w.Bytes))];
        var (connections, inside) = (PerConnection * Growth("total_connections_received"), work.Sum(w => w.InsideMicros));

        // The time inside commands is elapsed time, so it swells while the process waits for a core.
        var scale = inside > total - scripts ? (total - scripts) / inside : 1;
        var price = Math.Clamp((total - scripts - inside) / Math.Max(1, weights.Sum() + connections), 0, MostTripMicros);
        double[] micros = [.. work.Select((w, i) => (scale * w.InsideMicros) + (price * weights[i]))];

        var byCommand = keyless.Zip(micros.Skip(count), (command, spent) => (command.Name, spent)).ToDictionary();
        (byCommand[CommandLoad.Connections], byCommand[CommandLoad.Scripts]) = (price * connections, scripts);
        var (overhead, all) = (price * weights.Take(count).Sum(), micros.Take(count).Sum());
        return new CpuSplit(total, micros[..count], byCommand)
        {
            Slow = keyed.Where(c => c.Micros >= SlowMicros * c.Calls).ToDictionary(c => c.Name, c => Math.Min(all, scale * c.Micros)),
            Replication = after["role"] == "slave"
                ? Applying(overhead, all - overhead, calls, Growth("keyspace_hits") + Growth("keyspace_misses"))
                : Feeding(
                    overhead, Growth("total_reads_processed"), Growth("total_writes_processed"), Growth("total_net_repl_output_bytes")),
        };
    }

    // Only reads count as hits and misses, so a replica's other commands are its primary's writes.
    private static double Applying(double overhead, double inside, double calls, double reads) =>
        Math.Max(0, calls - reads) is var writes && reads == 0 ? overhead + inside
            : (overhead * PerReplicated * writes / ((PerReplicated * writes) + reads))
                + Math.Min(inside * writes / (writes + reads), MostWriteMicros * writes);

    // A reply answers a read, so the other writes to sockets go to replicas. Each has 32 bytes or more.
    private static double Feeding(double overhead, double reads, double writes, double bytes) =>
        (PerReplicated * Math.Clamp(writes - reads, 0, bytes / 32)) + (PerByte * bytes) is > 0 and var sent
            ? overhead * sent / (sent + reads) : 0;

    // There is no count of commands per slot, but each counter bounds it: a request has about 32 bytes or more, its reply 4, and it
    // takes a quarter of a microsecond. A script without a shebang counts only bytes out.
    private static List<Work> WorkOf(IReadOnlyList<SlotCounters> slots, double calls)
    {
        static double Requests(SlotCounters d) => d.BytesIn == 0 ? d.BytesOut / 8.0
            : Math.Min(Math.Min(d.BytesIn / 32.0, 4.0 * (d.CpuMicros + 1)), d.BytesOut > 0 ? d.BytesOut / 4.0 : double.MaxValue);

        var factor = Math.Clamp(calls / Math.Max(1, slots.Sum(Requests)), 0.25, 2);

        // The fit rests on variations of a per cent, and the delay between a slot's counters and INFO varies by more.
        return
        [
            .. slots.Select(d => new Work(
                (d.Slot, null), d.CpuMicros, factor * Requests(d), d.BytesIn + d.BytesOut,
                d.Stretch * (d.BytesIn > 0 ? d.BytesIn : d.BytesOut))),
        ];
    }
}
