using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Where a limit of a server comes from.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<LimitSource>))]
internal enum LimitSource
{
    /// <summary>Nobody has stated it. For memory, the machine's is only an upper bound.</summary>
    [JsonStringEnumMemberName("assumed")]
    Assumed,

    /// <summary>The settings, or the server's pod.</summary>
    [JsonStringEnumMemberName("stated")]
    Stated,

    [JsonStringEnumMemberName("maxmemory")]
    Maxmemory,

    /// <summary>Its part of what the servers on its host share.</summary>
    [JsonStringEnumMemberName("host")]
    Host,

    /// <summary>The server answers slowly at this CPU use, which is below what was stated or assumed.</summary>
    [JsonStringEnumMemberName("measured")]
    Measured,
}

/// <summary>The source of each part of a server's capacity.</summary>
internal sealed record LimitSources(LimitSource Cpu, LimitSource Memory, LimitSource Network)
{
    internal IReadOnlyList<NodeResource> Shared =>
        [.. new[] { NodeResource.Memory, NodeResource.Network }
            .Where(r => (r == NodeResource.Memory ? Memory : Network) == LimitSource.Host)];
}

/// <summary>A server's CPU in millicores. The sum is measured, and its division is estimated.</summary>
/// <param name="Slots">Commands with keys, their round trips and their bytes. It moves with the slots.</param>
/// <param name="Keyless">What belongs to no key, and stays.</param>
/// <param name="Replication">Feeding replicas, or applying the primary's writes. It follows the slots that are written.</param>
internal sealed record CpuParts(double Slots, double Keyless, double Replication)
{
    /// <summary>The part of the keyless CPU that neither requests nor any counter of the server explain.</summary>
    public double Unexplained { get; init; }

    public double Total => Slots + Keyless + Replication;
}

/// <summary>The bounds of an estimated load, as multiples of it.</summary>
internal readonly record struct LoadRange(double Low, double High);

/// <summary>The CPU that one command takes.</summary>
/// <param name="Name">As in INFO commandstats, such as "cluster|nodes".</param>
internal sealed record CommandLoad(string Name, double Millicores)
{
    /// <summary>Stands for opening and closing connections.</summary>
    public const string Connections = NodeWork.Connections;

    /// <summary>Stands for scripts that show in no slot.</summary>
    public const string Scripts = "(scripts)";

    /// <summary>Stand for requests that were answered with MOVED or ASK, and for those that were refused with another error.</summary>
    public const string Redirects = NodeWork.Redirects, Rejected = NodeWork.Rejected;

    /// <summary>Stand for the server's own work.</summary>
    public const string Expiry = NodeWork.Expiry, Eviction = NodeWork.Eviction, Defrag = "(defrag)", Fork = "(fork)", Sync = "(sync)",
        ClusterBus = "(cluster-bus)", PubSub = "(pubsub)";

    /// <summary>Stands for CPU that nothing explains.</summary>
    public const string Unexplained = "(unexplained)";

    /// <summary>It ends by itself, or every server has it, so no client is to blame.</summary>
    public static bool IsUpkeep(string name) =>
        name is Fork or Sync or NodeWork.Raft or NodeWork.Checkpoints or NodeWork.Migrations or NodeWork.Compiling;

    /// <summary>ShardConsole's own polls send it.</summary>
    public static bool IsPoll(string? command) => command is "cluster|slot-stats" or "cluster|countkeysinslot" or "cluster|getkeysinslot"
        or "memory|usage" or "object|idletime" or "object|freq";
}

/// <summary>A key that is large, or whose commands are slow. No value is ever kept.</summary>
/// <param name="Command">Null if it was only found in a sample of the stored keys.</param>
/// <param name="Bytes">Its memory; null if unknown.</param>
/// <param name="Millicores">What its logged commands take; an estimate.</param>
/// <param name="LongestMs">The longest of them; null if only their size was logged.</param>
internal sealed record CostlyKey(KeyName Name, string? Command, long? Bytes, double Millicores, double? LongestMs)
{
    /// <summary>A key of this size holds a server for about a millisecond when it is read whole.</summary>
    public const long BigBytes = 1 << 20;

    /// <summary>One command on it has stalled the server.</summary>
    public bool HasStalled { get; init; }

    public bool IsBig => Bytes >= BigBytes;

    /// <summary>When <see cref="LongestMs"/> was reported, in real time.</summary>
    internal DateTimeOffset? SlowAt { get; init; }
}

/// <summary>The round trip of ShardConsole's own PING, which waits wherever a client's request would.</summary>
internal sealed record RoundTrip(double MeanMs, double MaxMs);

/// <summary>What a server's CPU is spent on, and what limits it. Plans, capacity and pages all read this.</summary>
/// <param name="Host">The machine on which it runs, as far as that is known.</param>
internal sealed record ServerAccount(string Host, LimitSources Limits)
{
    /// <summary>A moving mean; null until it was measured, and if the server does not report its CPU.</summary>
    public CpuParts? Cpu { get; init; }

    /// <summary>The part of the keyless CPU that is expected to last. Another tool's migration is not.</summary>
    public double LastingKeyless { get; init; }

    public LoadSplit Split { get; init; }

    /// <summary>It also follows shards that others lead, so its replication is no part of its own slots' load.</summary>
    public bool LeadsAndFollows { get; init; }

    /// <summary>The costliest first.</summary>
    public IReadOnlyList<CommandLoad> KeylessCommands { get; init; } = [];

    /// <summary>Commands with keys that take a millisecond or more on average, the costliest first.</summary>
    public IReadOnlyList<CommandLoad> SlowCommands { get; init; } = [];

    public IReadOnlyList<CostlyKey> CostlyKeys { get; init; } = [];

    /// <summary>The millicores of a replica's busiest slots.</summary>
    public IReadOnlyDictionary<int, double> ReadSlots { get; init; } = new Dictionary<int, double>();

    /// <summary>The slots whose load is uncertain, because it is not known which clients pipeline.</summary>
    public IReadOnlyDictionary<int, LoadRange> SlotRanges { get; init; } = new Dictionary<int, LoadRange>();

    /// <summary>Much of its slots' load is scripts without a shebang, whose division among the slots is an estimate.</summary>
    public bool EstimatesScripts { get; init; }

    /// <summary>The clients behind its present causes, as far as they are known.</summary>
    public IReadOnlyList<BlamedClients> Clients { get; init; } = [];

    /// <summary>Why those clients cannot be named; null if nothing is known against it.</summary>
    public string? NoClientList { get; init; }

    /// <summary>For how long the baselines have been measured; null without any.</summary>
    public double? BaselineSeconds { get; init; }

    /// <summary>Of all slots together, with their replication.</summary>
    public Baseline? UsualSlots { get; init; }

    /// <summary>By the name of the command.</summary>
    public IReadOnlyDictionary<string, Baseline> UsualKeyless { get; init; } = new Dictionary<string, Baseline>();

    /// <summary>Null if the server does not report its memory.</summary>
    public MemoryExplanation? Memory { get; init; }

    /// <summary>Why its hot keys cannot be named; null if nothing is known against it.</summary>
    public string? NoHotKeys { get; init; }

    /// <summary>Why the slow log is not read; null if it is.</summary>
    public string? NoSlowLog { get; init; }

    /// <summary>Its main thread spins while it waits for I/O threads, and it does not say for how long.</summary>
    public bool Spins { get; init; }

    /// <summary>Of the last minute; null if unknown.</summary>
    public RoundTrip? RoundTrip { get; init; }

    /// <summary>The most memory that it has held since its start.</summary>
    public long PeakBytes { get; init; }

    /// <summary>Null if it or its limit is unknown.</summary>
    public ResidentMemory? Resident { get; init; }

    /// <param name="cause">See <see cref="BlamedClients.Cause"/>.</param>
    public IReadOnlyList<NamedClient>? ClientsOf(string cause) => Clients.FirstOrDefault(blamed => blamed.Cause == cause)?.Clients;

    /// <summary>Commands without a key take much of its capacity. On an idle server they are all there is, and do not matter.</summary>
    public bool HasKeylessLoad(NodeCapacity capacity) => LastingKeyless >= 0.3 * capacity.CpuMillicores;

    /// <summary>They take more than its slots do, so moving slots is no remedy.</summary>
    public bool IsMostlyKeyless(NodeCapacity capacity) => HasKeylessLoad(capacity) && LastingKeyless > Cpu?.Total / 2;
}
