using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>LATENCY LATEST, HISTORY, RESET, DOCTOR and HISTOGRAM.</summary>
internal sealed class LatencyCommand : ICommandFamily
{
    private const string Since = "2.8.13";

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "latency", Arity = -2, Since = Since, Summary = "A container for latency diagnostics commands.", Group = "server",
            Subcommands =
            [
                NodeRow.Of("latency|latest", 2, NodeRow.ForOperators, Since, "Returns the latest spike of each event.", Latest),
                NodeRow.Of("latency|history", 3, NodeRow.ForOperators, Since, "Returns the recent spikes of an event.", History),
                NodeRow.Of("latency|reset", -2, NodeRow.ForOperators, Since, "Forgets the spikes of some or all events.", Reset),
                NodeRow.Of("latency|doctor", 2, NodeRow.ForOperators, Since, "Summarises the spikes in words.", Doctor),
                NodeRow.Of("latency|histogram", -2, NodeRow.ForOperators, "7.0.0", "Returns the durations of commands.", Histogram),
                Help.Row(
                    "latency", "server", Since,
                    "DOCTOR", "    Return a summary of the recorded spikes.",
                    "HISTOGRAM [<command> ...]", "    Return the cumulative distribution of durations for these commands, or for all.",
                    "HISTORY <event>", "    Return the time and duration of the recent spikes of <event>.",
                    "LATEST", "    Return the latest and the longest spike of each event.",
                    "RESET [<event> ...]", "    Forget the spikes of these events, or of all."),
            ],
        },
    ];

    private static void Latest(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var events = client.Services.Observer.Latency.Read();
        reply.Array(events.Count);
        foreach (var (name, spikes, maxMs) in events)
        {
            reply.Array(4);
            reply.Bulk(name);
            reply.Integer(spikes[^1].UnixSeconds);
            reply.Integer(spikes[^1].Ms);
            reply.Integer(maxMs);
        }
    }

    private static void History(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var name = NodeRow.Word(args[2]);
        var spikes = client.Services.Observer.Latency.Read().Find(e => e.Name == name)?.Spikes ?? [];
        reply.Array(spikes.Count);
        foreach (var (unixSeconds, ms) in spikes)
        {
            reply.Array(2);
            reply.Integer(unixSeconds);
            reply.Integer(ms);
        }
    }

    private static void Reset(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var monitor = client.Services.Observer.Latency;
        var names = args.Count > 2 ? Names(args, StringComparer.Ordinal) : monitor.Read().Select(e => e.Name);
        reply.Integer(names.Count(monitor.Reset));
    }

    private static void Doctor(ClientContext client, CommandArgs args, RespWriter reply)
    {
        static string Line(LatencyEvent e) =>
            $"{e.Name}: {e.Spikes.Count} recent spikes, average {(long)e.Spikes.Average(s => s.Ms)} ms, longest {e.MaxMs} ms.\n";

        var (events, thresholdMs) = (client.Services.Observer.Latency.Read(), client.Services.Config.Number("latency-monitor-threshold"));
        reply.Verbatim("txt", events.Count > 0
            ? string.Concat(events.Select(Line)) + "SLOWLOG GET shows the commands. The time of a write includes replication and fsync.\n"
            : thresholdMs > 0 ? $"No command has taken {thresholdMs} ms or more.\n"
            : "Latency monitoring is disabled. Enable it with CONFIG SET latency-monitor-threshold <milliseconds>.\n");
    }

    private static void Histogram(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var names = Names(args, StringComparer.OrdinalIgnoreCase);
        var commands = client.Services.Observer.Commands.Read()
            .Where(c => c.Value.Calls > 0 && (names.Count == 0 || names.Contains(c.Key) || names.Contains(c.Key.Split('|')[0]))).ToList();
        reply.Map(commands.Count);
        foreach (var (name, totals) in commands)
        {
            var steps = totals.Cumulative();
            reply.Bulk(name);
            reply.Map(2);
            reply.Bulk("calls"u8);
            reply.Integer(totals.Calls);
            reply.Bulk("histogram_usec"u8);
            reply.Map(steps.Count);
            foreach (var (micros, calls) in steps)
            {
                reply.Integer(micros);
                reply.Integer(calls);
            }
        }
    }

    private static HashSet<string> Names(CommandArgs args, StringComparer comparer)
    {
        var names = new HashSet<string>(comparer);
        for (var i = 2; i < args.Count; i++)
        {
            names.Add(NodeRow.Word(args[i]));
        }

        return names;
    }
}
