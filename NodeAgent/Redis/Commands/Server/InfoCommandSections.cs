using System.Globalization;

namespace ShardConsole.NodeAgent.Redis.Commands.Server;

/// <summary>The sections of INFO that have a line per command or per error.</summary>
internal static class InfoCommandSections
{
    public static IEnumerable<(string Name, string Value)> CommandStats(ClientServices node) =>
        from command in node.Observer.Commands.Read()
        let totals = command.Value
        let calls = totals.Calls
        select ($"cmdstat_{command.Key}", string.Create(
            CultureInfo.InvariantCulture,
            $"calls={calls},usec={totals.Micros:F0},usec_per_call={totals.Micros / Math.Max(1, calls):F2},"
            + $"rejected_calls={totals.Rejected},failed_calls={totals.Failed}"));

    public static IEnumerable<(string Name, string Value)> ErrorStats(ClientServices node) =>
        node.Observer.Errors.Read().Select(error => ($"errorstat_{error.Key}", $"count={error.Value}"));

    public static IEnumerable<(string Name, string Value)> LatencyStats(ClientServices node) =>
        from command in node.Observer.Commands.Read()
        let totals = command.Value
        where totals.Calls > 0
        select ($"latency_percentiles_usec_{command.Key}", string.Create(
            CultureInfo.InvariantCulture,
            $"p50={totals.PercentileMicros(0.5):F3},p99={totals.PercentileMicros(0.99):F3},p99.9={totals.PercentileMicros(0.999):F3}"));
}
