using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The sentences about a server's causes that the console, the command line, alerts and plans share.</summary>
internal static class HeatText
{
    public const string MonitorWindow = "a MONITOR window (the Hot keys page, or POST /api/v1/patterns/monitor)";

    public static string Subject(HeatCause cause)
    {
        var (command, slot) = (cause.Command?.Replace('|', ' ').ToUpperInvariant(), cause.Slot is { } n ? $" in slot {n}" : "");
        var longest = cause.LongestMs is { } ms ? $", which takes up to {Words.Number(ms)} ms" : "";
        return cause switch
        {
            { Kind: CauseKind.Tenant } => $"{cause.Name ?? "the keys"}{slot}",
            { Kind: CauseKind.HotKey, Name: null } => $"probably one hot key{slot}",
            { Kind: CauseKind.HotKey } => $"the hot key {cause.Name}{slot}",
            { Kind: CauseKind.BigKey } =>
                $"{(command is null ? "" : $"{command} of ")}the big key {cause.Name} ({Words.Bytes(cause.Bytes ?? 0)}){slot}{longest}",
            { Kind: CauseKind.SlowCommand } => $"the slow command {command}{(cause.Name is null ? "" : $" on {cause.Name}")}{longest}",
            { Command: CommandLoad.Connections } => "new connections",
            { Command: CommandLoad.Scripts } => "scripts without a shebang",
            { Kind: CauseKind.Keyless } => command is null ? "the server's own work" : $"{command}, which belongs to no key",
            { Kind: CauseKind.CpuLimit } => $"a CPU limit of about {cause.Millicores} millicores",
            { Kind: CauseKind.Replication } => "replication",
            { Kind: CauseKind.Spread } => "load that is spread over many slots",
            _ => "slots whose load is not known one by one",
        };
    }

    public static string Remedy(HeatCause cause) => cause switch
    {
        { Kind: CauseKind.Tenant, MoveHelps: false } => "No primary can carry it alone. Spread its keys over several hash tags.",
        { Kind: CauseKind.Tenant } => "A plan can move it, or its neighbours, to another primary.",
        { Kind: CauseKind.HotKey, Name: null } => $"Open {MonitorWindow} to name it.",
        { Kind: CauseKind.HotKey } => "No move can split one key. Cache it in the clients, read it from replicas, or split it.",
        { Kind: CauseKind.BigKey } => "It stalls whichever server holds it. Split the key, or read it in parts, as HSCAN and LRANGE can.",
        { Kind: CauseKind.SlowCommand } => "It stalls whichever server runs it. Use a cheaper command, or smaller ranges.",
        { Command: CommandLoad.Connections } => "No move changes that. Let the clients keep their connections open.",
        { Command: CommandLoad.Scripts } => "The server does not say which slots they use. Begin each script with #!lua.",
        { Command: "cluster|nodes" or "cluster|slots" or "cluster|shards" } =>
            "No move changes that. Let the clients refresh the topology less often; CLIENT LIST shows who sends it.",
        { Command: "cluster|slot-stats" or "cluster|countkeysinslot" or "cluster|getkeysinslot" or "memory|usage" } =>
            "ShardConsole's own polls send it. It costs no more under load, and less with a longer Redis:PollMs.",
        { Kind: CauseKind.Keyless, Command: null } => "No move changes that. Timers, expiry and the cluster bus take this.",
        { Kind: CauseKind.Keyless } => "No move changes that. Send it less often; CLIENT LIST shows who sends it.",
        { Kind: CauseKind.CpuLimit } => "Raise the limit of its container. Or state it under Settings, Servers, so that plans can use "
            + "the server up to it.",
        { Kind: CauseKind.Replication } => "It follows the writes. A plan can move the slots that are written.",
        { Kind: CauseKind.Spread } => "A plan can move slots to a primary with room. Without one, add a primary.",
        _ => $"Open {MonitorWindow}, or turn slot statistics on.",
    };

    /// <summary>"64 %", or "about 64 %" for an estimate.</summary>
    public static string Share(HeatCause cause) =>
        cause.Share is { } share ? $"{(cause.Measured ? "" : "about ")}{Words.Percent(share)}" : "";

    /// <summary>The first cause for an alert or a plan, with a space before it; empty if there is none.</summary>
    /// <param name="withRemedy">No plan helps, so the text says what does.</param>
    public static string MainCause(ServerExplanation? server, bool withRemedy) => server?.Causes is not [var cause, ..] ? ""
        : $" Main cause: {cause.Summary}{(cause.Share is null ? "" : $", with {Share(cause)} of the server's CPU")}."
            + (withRemedy && (!cause.MoveHelps || cause.Kind == CauseKind.CpuLimit) ? $" {cause.Remedy}" : "");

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

    /// <summary>"slots 31 %, without a key 64 %, replication 1 %" of its capacity.</summary>
    public static string? Parts(ServerExplanation server) =>
        (server.Cpu, (double)server.Capacity.CpuMillicores) is ({ } cpu, > 0 and var all)
        ? $"slots {Words.Percent(cpu.Slots / all)}, without a key {Words.Percent(cpu.Keyless / all)}, "
            + $"replication {Words.Percent(cpu.Replication / all)}" : null;

    public static string? Of(RoundTrip? trip) =>
        trip is null ? null : $"{Words.Number(trip.MeanMs)} ms on average, {Words.Number(trip.MaxMs)} ms at most, in the last minute";
}
