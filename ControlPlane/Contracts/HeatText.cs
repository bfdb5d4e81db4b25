using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The sentences about a server's causes that the console, the command line, alerts and plans share.</summary>
internal static class HeatText
{
    public const string MonitorWindow = "a MONITOR window (the Hot keys page, or POST /api/v1/patterns/monitor)";

    /// <summary>The load without a key that is no command.</summary>
    private static readonly Dictionary<string, (string Subject, string Remedy)> Named = new()
    {
        [CommandLoad.Connections] = ("new connections", "No move changes that. Let the clients keep their connections open."),
        [CommandLoad.Scripts] = ("scripts that use no key", "No move changes that. Let the clients spread them over the servers."),
        [CommandLoad.Redirects] = (
            "requests that are redirected with MOVED or ASK", "No move changes that. Turn on cluster mode in the client that sends them."),
        [CommandLoad.Rejected] = ("requests that are refused", "No move changes that. INFO errorstats and ACL LOG say why."),
        [CommandLoad.Expiry] = ("the expiry of keys", "It ends when they are gone. Add jitter to TTLs, so that fewer expire at once."),
        [CommandLoad.Eviction] = ("the eviction of keys", "Raise maxmemory, or find what fills the memory."),
        [CommandLoad.Defrag] = ("active defragmentation", "Lower active-defrag-cycle-max, or raise its thresholds if it never ends."),
        [CommandLoad.PubSub] = ("messages to subscribers", "No move changes that. Spread the subscribers over more servers."),
        [CommandLoad.Fork] = ("a fork for a save or an AOF rewrite", "It ends by itself. Save on a replica, or less often."),
        [CommandLoad.Sync] = ("a full sync or a slot migration", "It ends by itself. If syncs repeat, raise repl-backlog-size."),
        [CommandLoad.ClusterBus] = ("the cluster bus", "No move changes that. PUBLISH reaches every server; SPUBLISH does not."),
        [NodeWork.Raft] = ("Raft heartbeats, gossip and reports", "No move changes that. It grows with the number of shards on the node."),
        [NodeWork.Checkpoints] = ("checkpoints", "They follow the writes, and end when the log is shorter than the data again."),
        [NodeWork.Migrations] = ("migrations", "They end by themselves. Lower the copy rate limit to slow them down."),
        [NodeWork.Compiling] = ("compiling code", "It ends within minutes of the start. The native build does not compile."),
        [CommandLoad.Unexplained] = (
            "unexplained work", "No request or counter accounts for it, so plans leave it here. Check its log, its host and any modules."),
    };

    public static string Subject(HeatCause cause, bool isBrief = false)
    {
        var (command, slot) = (cause.Command?.Replace('|', ' ').ToUpperInvariant(), cause.Slot is { } n ? $" in slot {n}" : "");
        var longest = cause.LongestMs is { } ms && !isBrief ? $", which takes up to {Words.Number(ms)} ms" : "";
        return cause switch
        {
            { Kind: CauseKind.Tenant } => $"{cause.Name ?? "the keys"}{slot}",
            { Kind: CauseKind.HotKey, Name: null } => $"probably one hot key{slot}",
            { Kind: CauseKind.HotKey, Harmless: true } => $"the key {cause.Name}{slot}",
            { Kind: CauseKind.HotKey } => $"the hot key {cause.Name}{slot}",
            { Kind: CauseKind.BigKey } =>
                $"{(command is null ? "" : $"{command} of ")}the big key {cause.Name} ({Words.Bytes(cause.Bytes ?? 0)}){slot}{longest}",
            { Kind: CauseKind.SlowCommand } => $"the slow command {command}{(cause.Name is null ? "" : $" on {cause.Name}")}{longest}",
            { Kind: CauseKind.Unexplained } => Named[CommandLoad.Unexplained].Subject,
            { Command: { } name } when Named.TryGetValue(name, out var text) => text.Subject,
            { Kind: CauseKind.Keyless } when isBrief && command is not null => command,
            { Kind: CauseKind.Keyless } => command is null ? "the server's own work" : $"{command}, which belongs to no key",
            { Kind: CauseKind.CpuLimit } => $"a CPU limit of about {cause.Millicores} millicores",
            { Kind: CauseKind.Replication } => "replication",
            { Kind: CauseKind.Spread } => "load that is spread over many slots",
            _ => "slots whose load is not known one by one",
        };
    }

    public static string Remedy(HeatCause cause) => Advice(cause) + NamedClient.Sentence("Sent by", cause.Clients);

    private static string Advice(HeatCause cause) => cause switch
    {
        { Kind: CauseKind.Tenant, MoveHelps: false } => "No primary can carry it alone. Spread its keys over several hash tags.",
        { Kind: CauseKind.Tenant } => "A plan can move it, or its neighbours, to another primary.",
        { Kind: CauseKind.HotKey, Name: null } => $"If no name follows within seconds, open {MonitorWindow}.",
        { Kind: CauseKind.HotKey, MoveHelps: true } =>
            "A plan can move it whole, unless it is pinned. Or cache it in the clients, or read it from replicas.",
        { Kind: CauseKind.HotKey } => "No move can split one key. Cache it in the clients, read it from replicas, or split it.",
        { Kind: CauseKind.BigKey } => "The key is slow on any server. Split it, or read it in parts, as HSCAN and LRANGE can.",
        { Kind: CauseKind.SlowCommand } => "The command is slow on any server. Use a cheaper one, or smaller ranges.",
        { Kind: CauseKind.Unexplained } => Named[CommandLoad.Unexplained].Remedy,
        { Command: { } name } when Named.TryGetValue(name, out var text) => text.Remedy,
        { Command: "cluster|nodes" or "cluster|slots" or "cluster|shards" } =>
            "No move changes that. Let the clients refresh the topology less often.",
        _ when CommandLoad.IsPoll(cause.Command) =>
            "ShardConsole's own polls send it. It costs no more under load, and less with a longer Redis:PollMs.",
        { Kind: CauseKind.Keyless, Command: null } => "No move changes that. Timers, rehashing and occasional commands take this.",
        { Kind: CauseKind.Keyless } => "No move changes that. Send it less often.",
        { Kind: CauseKind.CpuLimit } => "Raise the limit of its container. Or state it under Settings, Servers, so that plans can use "
            + "the server up to it.",
        { Kind: CauseKind.Replication } => "It follows the writes. A plan can move the slots that are written.",
        { Kind: CauseKind.Spread } => "A plan can move slots to a primary with room. Without one, add a primary.",
        _ => $"Open {MonitorWindow}, or turn slot statistics on.",
    };

    /// <summary>Of the server's CPU capacity: "64 %", or "about 64 %" or "30 % to 70 %" for an estimate.</summary>
    /// <remarks>A server without a known capacity counts as fully used.</remarks>
    public static string Share(ServerExplanation server, HeatCause cause) => cause switch
    {
        { ShareLow: { } low, ShareHigh: { } high } => $"{OfCapacity(server, low)} to {OfCapacity(server, high)}",
        { Share: { } share } => $"{(cause.Measured ? "" : "about ")}{OfCapacity(server, share)}",
        _ => "",
    };

    /// <summary>"four keys rose from 0 % to 40 % of the capacity at 14:02 UTC"; null if the first cause is as usual.</summary>
    /// <param name="isSeasonal">The seasonal baseline has the same rise.</param>
    public static string? Change(IReadOnlyList<HeatCause> causes, double utilisation, bool isSeasonal = false)
    {
        if (causes is not [{ Since: not null } first, ..])
        {
            return null;
        }

        List<HeatCause> risen = first.Slot is null ? [first] : [.. causes.Where(first.RoseWith)];
        var several = $"{Show.Word(risen.Count)} {(risen.Exists(cause => cause.Kind == CauseKind.Tenant) ? "slots" : "keys")}";
        var (from, to) = (utilisation * risen.Sum(cause => cause.UsualShare ?? 0), utilisation * risen.Sum(cause => cause.Share ?? 0));
        if (Words.Percent(from) == Words.Percent(to))
        {
            return null;
        }

        var subject = risen.Count > 1 ? several : Subject(first, isBrief: true);
        return $"{subject} rose from {Words.Percent(from)} to {Words.Percent(to)} of the capacity at "
            + FormattableString.Invariant($"{risen.Min(cause => cause.Since)?.UtcDateTime:HH:mm} UTC")
            + (isSeasonal ? ", as usual at this time" : "");
    }

    /// <summary>The first cause for an alert or a plan, with a space before it; empty if there is none.</summary>
    /// <param name="withRemedy">No plan helps, so the text says what does.</param>
    public static string MainCause(ServerExplanation? server, bool withRemedy)
    {
        if (server is not { Undecided: false, Causes: [var cause, ..] })
        {
            return "";
        }

        if (cause.Tied)
        {
            var tied = server.Causes.Where(other => other.Tied).Take(3).Select(other => $"{other.Summary} ({Share(server, other)})");
            return $" Main cause: {string.Join(" or ", tied)}.";
        }

        var share = cause.Share is null ? "" : $", with {Share(server, cause)} of the server's CPU";
        var change = server.Change is null ? "" : $" What changed: {server.Change}.";
        var remedy = withRemedy && (!cause.MoveHelps || cause.Kind == CauseKind.CpuLimit) ? $" {Remedy(cause)}" : "";
        return $" Main cause: {cause.Summary}{share}{Similar(server, cause)}.{change}{remedy}";
    }

    // Alone, the first of several equal keys would seem to be the whole cause.
    private static string Similar(ServerExplanation server, HeatCause first)
    {
        var similar = server.Causes.Skip(1)
            .Where(other => other.Kind == first.Kind && other.Slot is not null && 2 * other.Share >= first.Share)
            .Where(other => first.Since is null || first.RoseWith(other)).ToList();
        if (similar.Count == 0)
        {
            return "";
        }

        var noun = (first.Kind == CauseKind.Tenant ? "slot" : "key") + (similar.Count > 1 ? "s" : "");
        return $", and {Show.Word(similar.Count)} similar {noun} with about {OfCapacity(server, similar.Sum(other => other.Share ?? 0))}";
    }

    private static string OfCapacity(ServerExplanation server, double share) => Words.Percent(share * (server.Utilisation ?? 1));

    /// <summary>"CPU 100 millicores (stated), memory 4 GB (maxmemory), network 1.3 GB/s (assumed)".</summary>
    public static string Limits(ServerExplanation server)
    {
        static string Of(LimitSource? source) =>
            source is null ? "" : source == LimitSource.Host ? " (its part of the host's)" : $" ({Show.Word(source.Value)})";

        var (has, from) = (server.Capacity, server.Limits);
        var memory = has.MemoryBytes <= 0 ? "unknown" : $"{Words.Bytes(has.MemoryBytes)}{Of(from?.Memory)}";
        var network = has.NetworkBytesPerSecond <= 0 ? "unlimited" : $"{Words.Bytes(has.NetworkBytesPerSecond)}/s{Of(from?.Network)}";
        return $"CPU {has.CpuMillicores} millicores{Of(from?.Cpu)}, memory {memory}, network {network}";
    }

    /// <summary>"slots 31 %, without a key 64 %, replication 1 %, unexplained 0 %" of its capacity.</summary>
    public static string? Parts(ServerExplanation server) =>
        (server.Cpu, (double)server.Capacity.CpuMillicores) is ({ } cpu, > 0 and var all)
        ? $"slots {Words.Percent(cpu.Slots / all)}, without a key {Words.Percent((cpu.Keyless - cpu.Unexplained) / all)}, "
            + $"replication {Words.Percent(cpu.Replication / all)}, unexplained {Words.Percent(cpu.Unexplained / all)}" : null;

    public static string? Of(RoundTrip? trip) =>
        trip is null ? null : $"{Words.Number(trip.MeanMs)} ms on average, {Words.Number(trip.MaxMs)} ms at most, in the last minute";
}
