using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Which failpoints are reached by applying an entry of a migration. Asked only where rules are set.</summary>
internal static class MigrationPoints
{
    /// <summary>The point that an entry of a shard's log reaches; null: none.</summary>
    public static string? Of(in ApplyResult result) => result switch
    {
        { Outcome: not ApplyOutcome.Applied } => null,
        { Kind: ShardEntryKind.StreamApply, StateChanged: true } => "segment.ready",
        { Kind: >= ShardEntryKind.Importing and <= ShardEntryKind.End } => "segment." + Name(result.Kind),
        _ => null,
    };

    /// <summary>The points that an entry of the meta group's log reaches.</summary>
    /// <param name="migration">What the entry was about. A rollback changes the migration that it undoes in the same entry.</param>
    public static IEnumerable<string> Of(MetaState before, MetaState after, ulong migration)
    {
        foreach (var id in new[] { migration, after.Find(migration)?.Base ?? 0 })
        {
            if (after.Find(id) is { } record && before.Find(id)?.Phase != record.Phase)
            {
                yield return "migration." + Name(record.Phase);
            }
        }

        if (after.Map != before.Map && before.Map.Epoch > 0)
        {
            yield return "map.commit.after";
        }
    }

    private static string Name<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();
}
