using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>A server's cumulative counters of all that changes its number of keys.</summary>
/// <remarks>Persisted as JSON: add fields, never rename one.</remarks>
internal sealed record KeyActivity(string RunId, long Expired, long Evicted)
{
    /// <summary>No server adds or deletes more keys than this in a microsecond.</summary>
    private const long KeysPerMicrosecond = 20;

    /// <summary>It falls when the statistics are reset. Null if the counters below were not stored.</summary>
    public long? Commands { get; init; }

    /// <summary>The calls of commands that are known to write.</summary>
    public long Writes { get; init; }

    public long Scripts { get; init; }

    /// <summary>An upper bound of the keys that commands have added.</summary>
    public long MostAdded { get; init; }

    /// <summary>An upper bound of the keys that commands have removed.</summary>
    public long MostRemoved { get; init; }

    /// <summary>The commands of a migration or of its primary that the server has answered with an error.</summary>
    public long Rejected { get; init; }

    public static KeyActivity Of(ServerInfo info)
    {
        long MostKeys(CommandCalls command) => CommandCatalog.MayChangeManyKeys(command.Name, info)
            ? KeysPerMicrosecond * (command.Micros + command.Calls) : command.Calls;

        var writes = info.Calls.Where(command => !CommandCatalog.IsHarmless(command.Name)).ToList();
        return new KeyActivity(info["run_id"], info.MostExpiredKeys, info.Number("evicted_keys"))
        {
            Commands = info.Number("total_commands_processed"),
            Writes = writes.Where(command => CommandCatalog.ProvenOn(info).Contains(command.Name)).Sum(command => command.Calls),
            Scripts = info.Calls.Where(command => CommandCatalog.Scripts.Contains(command.Name)).Sum(command => command.Calls),
            MostAdded = writes.Sum(MostKeys),
            MostRemoved = writes.Where(command => CommandCatalog.MayRemoveKeys(command.Name)).Sum(MostKeys),
            Rejected = info.Number("unexpected_error_replies"),
        };
    }

    /// <summary>The growth of each counter up to a later reading; null if a restart, a failover or a reset lies between the two.</summary>
    public KeyActivity? Until(KeyActivity? later)
    {
        if (later is null || later.RunId != RunId || !(later.Commands >= Commands))
        {
            return null;
        }

        return new KeyActivity(RunId, later.Expired - Expired, later.Evicted - Evicted)
        {
            Commands = later.Commands - Commands,
            Writes = later.Writes - Writes,
            Scripts = later.Scripts - Scripts,
            MostAdded = later.MostAdded - MostAdded,
            MostRemoved = later.MostRemoved - MostRemoved,
            Rejected = later.Rejected - Rejected,
        };
    }

    public long EvictedSince(Server? server) =>
        server?.Latest?.Info is { } now && now["run_id"] == RunId ? Math.Max(0, now.Number("evicted_keys") - Evicted) : 0;
}

/// <summary>The keys in a job's slots on one server. Persisted as JSON.</summary>
/// <param name="Activity">Read before the count on a source, and after it on a target, so that no change is missed.</param>
internal sealed record KeyCount(long Keys, KeyActivity? Activity)
{
    /// <summary>The slots' own statistics show no request since the server has owned them.</summary>
    public bool AreSlotsIdle { get; init; }

    /// <summary>The count includes other databases than 0.</summary>
    public bool SpansDatabases { get; init; }
}
