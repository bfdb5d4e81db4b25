using ShardConsole.Shared.Cluster;

namespace ShardConsole.Shared.Contracts;

/// <summary>What a node's CPU and memory are spent on, and what its clients see, at the end of one bucket.</summary>
/// <param name="KeylessMicros">The bucket's CPU that belongs to no key, by command or by a name of <see cref="NodeWork"/>.</param>
/// <param name="Slow">The costliest commands with a key that took a millisecond of CPU or more.</param>
public sealed record NodeAccount(
    IReadOnlyDictionary<string, long> KeylessMicros, IReadOnlyList<SlowWork> Slow, NodeMemory Memory, NodeKeys Keys, NodeClients Clients)
{
    /// <summary>Null if it is unknown.</summary>
    public NodeDisk? Disk { get; init; }
}

/// <summary>The file system of a node's data folder.</summary>
public sealed record NodeDisk(long FreeBytes, long SizeBytes);

/// <summary>The names of a node's work that is no command. They are on the wire, so never rename one.</summary>
public static class NodeWork
{
    /// <summary>What a node does without any client: Raft's heartbeats, gossip and reports.</summary>
    public const string Raft = "(raft)";

    /// <summary>Writing segments to disk, copying them to another shard or replica, and compiling portable code.</summary>
    public const string Checkpoints = "(checkpoints)", Migrations = "(migrations)", Compiling = "(compiling)";

    /// <summary>Deleting keys without a request.</summary>
    public const string Expiry = "(expiry)", Eviction = "(eviction)";

    /// <summary>Requests that were answered with MOVED or refused, and new connections.</summary>
    public const string Redirects = "(redirects)", Rejected = "(rejected)", Connections = "(connections)";
}

/// <summary>The slow calls of one command on one key, in one bucket.</summary>
/// <param name="Key">Null for a transaction or a script, and while key names are off.</param>
/// <param name="KeyBytes">The size of the key with its value; null if it is gone.</param>
public sealed record SlowWork(string Command, KeyName? Key, long? KeyBytes, int Calls, long Micros, long LongestMicros);

/// <summary>A node's memory in bytes.</summary>
/// <param name="Used">The keys, values and tables of all its replicas.</param>
/// <param name="Max">The maxmemory, which <paramref name="Used"/> is compared with; 0 for none.</param>
/// <param name="Limit">The memory capacity of the process, which <paramref name="Resident"/> is compared with.</param>
/// <param name="Reserved">What the tables' allocator holds, including <paramref name="Used"/>.</param>
/// <param name="Copies">The part of <paramref name="Used"/> that migrations are copying, or retain for a rollback.</param>
public sealed record NodeMemory(
    long Used, long Max, string Policy, long Resident, long Limit, long Reserved, long Copies, long ClientBuffers, long Log, long Scripts)
{
    /// <summary>Whether maxmemory refuses writes before the process reaches its limit.</summary>
    public bool IsBoundByMax() => Max > 0 && Max <= Limit;

    /// <summary>The node's use, with the memory that counts against the limit that it reaches first.</summary>
    public NodeUse Counted(NodeUse use) => IsBoundByMax() ? use with { MemoryBytes = Used } : use;
}

/// <summary>The keys of all of a node's replicas, and its counters since its start or CONFIG RESETSTAT.</summary>
public sealed record NodeKeys(long Held, long Expiring, long Evicted, long Flushes);

/// <summary>A node's counters since its start or CONFIG RESETSTAT, and what a probe needs to connect.</summary>
/// <param name="Calls">Commands with keys.</param>
/// <param name="Micros">Their time in the node, which includes the wait for Raft.</param>
/// <param name="Errors">Error replies by their first word.</param>
/// <param name="Rejected">Connections that were refused at <paramref name="MaxClients"/>.</param>
public sealed record NodeClients(
    long Calls, long Micros, long Hits, long Misses, IReadOnlyDictionary<string, long> Errors, long Rejected, int MaxClients, bool Tls);
