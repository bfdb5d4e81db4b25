using System.Collections.Immutable;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>What one server answered in one poll.</summary>
/// <param name="Address">Where it was reached.</param>
/// <param name="View">Its CLUSTER NODES, which includes its own line.</param>
internal sealed record NodeSnapshot(
    ServerAddress Address, DateTimeOffset At, ServerInfo Info, bool IsClusterOk, ImmutableArray<NodeEntry> View, NodeSetup Setup)
{
    public NodeEntry Self { get; } = View.First(line => line.IsSelf);

    /// <summary>The ids of the nodes that it cannot reach on the cluster bus.</summary>
    public IReadOnlySet<string> Suspects { get; } = View.Where(line => line.IsSuspected).Select(line => line.Id).ToHashSet();

    /// <summary>Its answer to PING, which fails exactly when a disk error makes writes fail.</summary>
    public PollError PollError { get; init; }

    public RecentErrors Errors { get; init; } = RecentErrors.None;

    public LatencyReading? Latency { get; init; }

    /// <summary>A digest of the code of each function library, by name; null if they cannot be listed.</summary>
    public IReadOnlyDictionary<string, string>? Libraries { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Null if they cannot be listed.</summary>
    public AclUsers? Users { get; init; } = AclUsers.None;

    /// <summary>Its atomic migrations, ended ones too. Current only in polls that read them.</summary>
    public ImmutableArray<EngineJob> Jobs { get; init; } = [];

    /// <summary>Only the doctor inspects all of a primary's streams.</summary>
    public StreamFindings? Streams { get; init; }

    /// <summary>Its shard's slots, ascending; null in polls without load, and in some while it is calm.</summary>
    public ImmutableArray<SlotCounters>? Counters { get; init; }

    /// <summary>INFO shows the same load as when the counters were last read.</summary>
    public bool IsCalm { get; init; }

    /// <summary>What ShardConsole's own commands have added to the counters since they were last read, by slot.</summary>
    public IReadOnlyDictionary<int, Footprint> Footprints { get; init; } = ImmutableDictionary<int, Footprint>.Empty;

    /// <summary>Its command-line client, with the flags that it needs to connect. No password is printed.</summary>
    public string Program => $"{Info.Cli}{(Setup.UsesTls ? " --tls" : "")}{Setup.TlsFlags}{(Setup.RequiresAuth ? " --askpass" : "")}";

    /// <summary>The command line that runs "--cluster check" or "--cluster fix" through this server.</summary>
    public string Cli(string subcommand) => $"{Program} --cluster {subcommand} {Address.Unbracketed}";
}

/// <summary>What a server supports and how it is configured.</summary>
internal sealed record NodeSetup(MigrationDialect Dialect, SlotStats Stats)
{
    /// <summary>Commands that the server refused with NOPERM, spelled as in an ACL rule: "cluster|slot-stats".</summary>
    public ImmutableArray<string> Denied { get; init; } = [];

    /// <summary>The server has no CONFIG for any user.</summary>
    public bool LacksConfig { get; init; }

    /// <summary>A provider runs it, and forbids CONFIG SET and ACL SETUSER.</summary>
    public bool IsManaged { get; init; }

    /// <summary>The right to list migrations, if the server refused that.</summary>
    public string? DeniedJobList => Denied.FirstOrDefault(right => right is "cluster|getslotmigrations" or "cluster|migration");

    /// <summary>Whether the user may cancel Valkey's migrations; null if that has not been checked.</summary>
    public bool? MayCancel { get; init; }

    /// <summary>Null if CONFIG GET is not available, as for the next three.</summary>
    public long? IoThreads { get; init; }

    public long? MinReplicasToWrite { get; init; }

    public long? Databases { get; init; }

    public long? NodeTimeoutMs { get; init; }

    /// <summary>Null without CONFIG GET.</summary>
    public bool? HasAofPreamble { get; init; }

    /// <summary>Its repl-diskless-load is known to be swapdb.</summary>
    public bool SwapsDatabaseOnSync { get; init; }

    /// <summary>It is known to free the large values of moved keys in the background.</summary>
    public bool FreesLazily { get; init; }

    /// <summary>CLUSTER NODES shows its address for clients, which need not reach its cluster bus. Null without CONFIG GET.</summary>
    public bool? AnnouncesClientAddress { get; init; }

    /// <summary>The server refuses clients that do not authenticate.</summary>
    public bool RequiresAuth { get; init; }

    public bool UsesTls { get; init; }

    /// <summary>The flags that give the command-line client our CA and certificate, each after a space.</summary>
    public string TlsFlags { get; init; } = "";

    /// <summary>Null without CONFIG GET, and while the cluster is only watched. The password itself is never kept.</summary>
    public bool? HasPrimaryAuth { get; init; }

    /// <summary>The server announces a TLS port to other nodes, but replicates without TLS.</summary>
    public bool LacksTlsReplication { get; init; }

    /// <summary>With its last slot it becomes a replica of the receiver. Only checked for scaling.</summary>
    public bool SyncsWhenEmptied { get; init; }

    /// <summary>Null while the cluster is only watched, and without atomic migration.</summary>
    public MoveReadiness? Readiness { get; init; }

    /// <summary>Null without CONFIG GET.</summary>
    public ClientSettings? Settings { get; init; }
}

/// <summary>Whether a server reports CPU and bytes per slot.</summary>
internal enum SlotStats
{
    Enabled,
    Disabled,
    Denied,
    Unsupported,
}

/// <summary>Commands about a slot's keys, with the bytes of their requests.</summary>
internal readonly record struct Footprint(int Calls, long BytesIn);

/// <summary>A slot's key count and cumulative counters. Without slot statistics the counters are 0.</summary>
/// <param name="MemoryBytes">Null unless the server tracks it.</param>
internal readonly record struct SlotCounters(int Slot, long Keys, long CpuMicros, long BytesIn, long BytesOut, long? MemoryBytes = null)
{
    /// <summary>When the counters were requested, which is up to a whole poll before INFO.</summary>
    public DateTimeOffset ReadAt { get; init; }

    /// <summary>In the difference of two readings: the interval of INFO over that of these counters.</summary>
    public double Stretch { get; init; } = 1;

    /// <summary>In the difference of two readings: time that was taken out of its commands, because the process was held.</summary>
    public long StallMicros { get; init; }
}
