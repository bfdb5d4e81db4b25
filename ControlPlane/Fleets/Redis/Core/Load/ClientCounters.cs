using System.Collections.Frozen;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Derives the clients' figures from two replies to INFO.</summary>
internal static class ClientCounters
{
    /// <summary>Monitoring, replication and migration send these. ShardConsole's own probes among them fail on purpose.</summary>
    private static readonly FrozenSet<string> Administrative = FrozenSet.Create(
        "acl", "auth", "client", "cluster", "command", "commandlog", "config", "function", "hello", "hotkeys", "info", "latency", "memory",
        "object", "ping", "psync", "quit", "readonly", "replconf", "select", "slowlog");

    /// <summary>The commands that the server has run, without those of monitoring and replication.</summary>
    public static List<string> CommandsOfClients(ServerInfo info) =>
        [.. info.Commands.Where(command => !Administrative.Contains(command.Split('|')[0]))];

    /// <summary>The calls of monitoring and replication that the server has refused in between.</summary>
    public static double AdministrativeRejections(ServerInfo before, ServerInfo now) => now.Commands
        .Where(command => Administrative.Contains(command.Split('|')[0])).Select(command => $"cmdstat_{command}")
        .Sum(field => (now.Part(field, "rejected_calls") ?? 0) - (before.Part(field, "rejected_calls") ?? 0));

    /// <summary>Null if the counters were reset in between.</summary>
    public static ClientSample? Between(NodeSnapshot before, NodeSnapshot after)
    {
        var (old, now, seconds) = (before.Info, after.Info, (after.At - before.At).TotalSeconds);
        if (seconds <= 0 || old["run_id"] != now["run_id"] || Growth("total_commands_processed") < 0)
        {
            return null;
        }

        long Growth(string field) => now.Count(field) - old.Count(field);
        double Of(string command, string counter) =>
            Math.Max(0, (now.Part($"cmdstat_{command}", counter) ?? 0) - (old.Part($"cmdstat_{command}", counter) ?? 0));

        var commands = CommandsOfClients(now);
        var calls = commands.Sum(command => Of(command, "calls"));

        // A redirect counts as a rejected call, and only its code tells it from an error.
        var (rejected, redirects) = (commands.Sum(c => Of(c, "rejected_calls")), Growth("errorstat_MOVED") + Growth("errorstat_ASK"));
        double? errors = now.LacksErrorCodes && rejected > 0
            ? null : Math.Max(0, commands.Sum(c => Of(c, "failed_calls")) + rejected - Math.Max(0, redirects));
        var latencies = before.Latency?.Counts is { } earlier ? after.Latency?.Counts?.Since(earlier) : null;

        // Only reads count as hits and misses, so a replica's other commands are its primary's writes.
        var lookups = Growth("keyspace_hits") + Growth("keyspace_misses");
        var ofClients = now["role"] == "slave" ? Math.Clamp(lookups, 0, calls) : calls;

        // The reads of a replica that was promoted in between are those of a primary.
        var wasUnused = old["role"] == "slave" && (lookups == 0 || now["role"] != "slave");
        return new ClientSample(before.At, after.At, new ClientFigures(
            ofClients / seconds, calls > 0 ? commands.Sum(command => Of(command, "usec")) / calls / 1000 : null,
            latencies?.PercentileMs(0.5), latencies?.PercentileMs(0.99), errors / seconds, Growth("evicted_keys") / seconds,
            Growth("rejected_connections") / seconds, now.ReplicationLag)
        {
            RedirectsPerSecond = errors is null ? null : Math.Max(0, redirects) / seconds,
            HitRatio = lookups > 0 ? (double)Growth("keyspace_hits") / lookups : null,
        })
        {
            Lookups = lookups,
            MainError = errors > 0 ? ErrorCount.MainOf(now.ErrorCodes, code => Growth(RecentErrors.FieldOf(code))) : null,
            Evidence = StallCounters.Between(old, now) with { WasUnused = wasUnused },
        };
    }
}
