namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>A term and its definition.</summary>
/// <param name="WithPrimaries">The definition on a Valkey or Redis Cluster, where it differs.</param>
public sealed record GlossaryEntry(string Name, string Definition, string? WithPrimaries = null);

/// <summary>The terms that have a tooltip. <c>docs/concepts.md</c> defines them at length.</summary>
public static class Glossary
{
    /// <summary>The unit of placement.</summary>
    public static readonly GlossaryEntry Segment = new(
        "segment", "A group of hash slots: the unit that is measured, forecast and moved.",
        "A few hash slots that are forecast and moved together.");

    /// <summary>The unit of ownership.</summary>
    public static readonly GlossaryEntry Shard = new(
        "shard", "The owner of a set of segments: a leader or primary with its replicas.", "A primary with its replicas.");

    /// <summary>The measure of load.</summary>
    public static readonly GlossaryEntry LoadScore =
        new("load score", "The CPU load of a segment or shard, as a share of one node's CPU: the largest node's, if they differ.",
            "The share of a primary's CPU that is in use.");

    /// <summary>A shard's limit.</summary>
    public static readonly GlossaryEntry ShardingThreshold = new(
        "sharding threshold", "The highest load score that a shard should reach.", "The most CPU that a primary's slots should use.");

    /// <summary>A node's limit.</summary>
    public static readonly GlossaryEntry ComfortZone =
        new("comfort zone", "The share of its CPU, memory, disk I/O and network capacity that a node should stay below.");

    /// <summary>What a rebalance lowers.</summary>
    public static readonly GlossaryEntry Skew =
        new("skew", "How far the CPU or memory utilisation of any server is above or below the mean, as a share of the mean.");

    /// <summary>The copy phase of a migration.</summary>
    public static readonly GlossaryEntry Shadowing =
        new("shadowing", "The target copies the segment and receives every new write, while the source still serves it.",
            "The target copies the slots and receives every new write, while the source still serves them.");

    /// <summary>A violated limit.</summary>
    public static readonly GlossaryEntry HotSpot = new("hot spot", "A shard or node that exceeds its limit, or is predicted to.");

    /// <summary>The change of ownership.</summary>
    public static readonly GlossaryEntry CutOver =
        new("cut-over", "The short pause in which ownership passes to the target. Commands for the segment wait.");

    /// <summary>The phase after the cut-over.</summary>
    public static readonly GlossaryEntry RollbackWindow =
        new("rollback window", "The time after the cut-over in which a move can be undone without copying.");

    /// <summary>The owner of the cluster's metadata.</summary>
    public static readonly GlossaryEntry MetaGroup =
        new("meta group", "The Raft group that stores the shard map, the member list and the state of every migration.");

    /// <summary>Segments that belong in one shard.</summary>
    public static readonly GlossaryEntry CoAccessGroup =
        new("co-access group", "Segments that clients use together. The planner tries to keep them in one shard.");

    internal static GlossaryEntry LimitOf(Contracts.HotSpot spot) => spot.Shard is null ? ComfortZone : ShardingThreshold;
}
