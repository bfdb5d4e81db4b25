using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>What an inspection of streams has found.</summary>
/// <param name="Orphaned">The slots with a pending entry whose message has been deleted or trimmed.</param>
/// <param name="Error">Why not all streams could be inspected; null if they were.</param>
internal sealed record StreamFindings(SlotSet Orphaned, string? Error = null);

/// <summary>Decides when a source's streams are inspected before a job, and what the findings mean for it.</summary>
internal static class PendingEntries
{
    public const string Rights = "+scan '+xinfo|stream' +xpending +xrange";

    /// <summary>Redis copies a stream of up to this many messages with RESTORE, which keeps all its pending entries.</summary>
    private const long MostRestoredMessages = 512;

    public static bool RunsGroups(ServerInfo source) => CommandCatalog.ConsumerGroups.Any(source.HasRun);

    /// <summary>The fewest messages with which a stream can lose pending entries in a move.</summary>
    public static long LeastMessages(ServerInfo source) => source.IsValkey ? 0 : MostRestoredMessages + 1;

    /// <summary>A server can have idle groups that its statistics do not show, if it has loaded or restored keys, or was reset.</summary>
    public static bool NeedsInspection(ServerInfo source, ServerInfo target)
    {
        var mayHaveGroups = RunsGroups(source) || source["rdb_last_load_keys_loaded"] != "0" || source["aof_enabled"] != "0"
            || source.HasRun("restore") || source.HasRun("restore-asking") || source.HasRun("config|resetstat");
        return mayHaveGroups && (DefectOf(source) ?? DefectOf(target)) is not null;
    }

    /// <summary>Why slots cannot move from a source, as sentences about it; null if they can.</summary>
    public static string? WhyRefused(StreamFindings findings, ServerInfo source, ServerInfo target)
    {
        var affected = DefectOf(target) is null ? source : target;
        if (DefectOf(affected) is not { } defect)
        {
            return null;
        }

        var upgrade = defect.UpgradeFor(affected) is { } release ? $", or upgrade to {release}" : "";
        if (findings.Orphaned.Count > 0)
        {
            return $"Streams in slots {findings.Orphaned.Brief()} have pending entries whose messages are deleted, and {affected.Version} "
                + $"{defect.Effect}. Acknowledge those entries, or clear them with XAUTOCLAIM{upgrade}.";
        }

        // Without a sign of consumer groups, the right to inspect streams is optional.
        if (!RunsGroups(source))
        {
            return null;
        }

        if (source.HasOtherDatabases)
        {
            return $"It has consumer groups, and {affected.Version} {defect.Effect}. Streams outside database 0 cannot be inspected. "
                + $"Keep its keys in database 0{upgrade}.";
        }

        return findings.Error is null ? null
            : $"It has consumer groups, and {affected.Version} {defect.Effect}. Its streams cannot be inspected. {findings.Error}";
    }

    private static HeldDefect? DefectOf(ServerInfo server) =>
        EngineDefects.DroppedPendingEntries.FirstOrDefault(defect => defect.Affects(server));
}
