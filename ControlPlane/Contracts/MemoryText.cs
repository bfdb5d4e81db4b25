using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The sentences about a server's memory that the console, the command line and alerts share.</summary>
internal static class MemoryText
{
    public static string Subject(MemoryCause cause) => cause.Kind switch
    {
        MemoryKind.Prefix => $"keys with the prefix {cause.Name}",
        MemoryKind.BigKey => $"the big key {cause.Name} in slot {cause.Slot}",
        MemoryKind.Data => "other keys, and their tables",
        MemoryKind.ClientBuffers => "client buffers",
        MemoryKind.Replication => "replication and log buffers",
        MemoryKind.Copies => "copies of migrations",
        MemoryKind.Tracking => "the table of CLIENT TRACKING",
        MemoryKind.Scripts => "scripts and functions",
        MemoryKind.Fork => "pages copied for a fork",
        MemoryKind.Fragmentation => "fragmentation",
        _ => "the process itself, and its links to other servers",
    };

    public static string Remedy(MemoryCause cause) => cause.Kind switch
    {
        MemoryKind.Prefix or MemoryKind.Data when cause.BytesPerSecond > 0 =>
            "Check that these keys expire or are deleted. More primaries only delay a leak.",
        MemoryKind.Prefix or MemoryKind.Data => "Shorten their TTLs, raise the limit, or move slots to a primary with room.",
        MemoryKind.BigKey => "More primaries cannot divide one key. Trim it, as XTRIM and LTRIM can, or split it.",
        MemoryKind.ClientBuffers =>
            "No move changes that. CLIENT LIST shows who does not read its replies (omem). Valkey and Redis have maxmemory-clients.",
        MemoryKind.Replication => "Check for a slow replica or disk, and on Valkey or Redis for a large repl-backlog-size.",
        MemoryKind.Copies => "They go when their rollback window ends. Finish the migrations to free them now.",
        MemoryKind.Tracking => "No move changes that. Lower tracking-table-max-keys, or let the clients use BCAST.",
        MemoryKind.Scripts => "Pass values to scripts as arguments, and run SCRIPT FLUSH.",
        MemoryKind.Fork => "It ends with the save or sync. Leave room for it in the container.",
        MemoryKind.Fragmentation => "It counts for the container, not for maxmemory. On Valkey and Redis, turn on activedefrag.",
        _ => "No move changes that.",
    };

    /// <summary>"78 MB", or "about 78 MB" for an estimate.</summary>
    public static string Size(MemoryCause cause) =>
        $"{(cause is { Name: null, Kind: not MemoryKind.Tracking } ? "" : "about ")}{Words.Bytes(cause.Bytes)}";

    /// <summary>"+18 MB/min"; empty unless it grows.</summary>
    public static string Growth(MemoryCause cause) => cause.BytesPerSecond is { } rate ? $"+{Words.Bytes((long)(60 * rate))}/min" : "";

    /// <summary>"45 MB used of 128 MB (maxmemory), 181 MB resident of 200 MB (stated); full at about 31 Dec 14:20 UTC".</summary>
    public static string Totals(MemoryExplanation memory)
    {
        static string Of(long? limit, string source) => limit is { } bytes ? $" of {Words.Bytes(bytes)} ({source})" : "";

        var resident = memory.ResidentBytes is { } held ? $", {Words.Bytes(held)} resident{Of(memory.ContainerBytes, "stated")}" : "";
        var full = memory.FullAt is { } at ? FormattableString.Invariant($"; full at about {at.UtcDateTime:d MMM HH:mm} UTC") : "";
        full = memory.UsedBytes > memory.MaxMemoryBytes ? "; full now" : full;
        return $"{Words.Bytes(memory.UsedBytes)} used{Of(memory.MaxMemoryBytes, "maxmemory")}{resident}{full}";
    }

    /// <summary>The first cause with its remedy, and a space before it; empty if there is none.</summary>
    public static string MainCause(MemoryExplanation? memory) => memory?.Causes is [var cause, ..]
        ? $" Main cause: {cause.Summary}, with {$"{Size(cause)}, {Growth(cause)}".TrimEnd(',', ' ')}. {cause.Remedy}" : "";
}
