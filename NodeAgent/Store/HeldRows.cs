using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Store;

/// <summary>
/// Which rows the store holds of a group beside those of its log, as its hard state names them. Every row has a checksum, but a row that a damaged page hides has nothing that
/// could be checked: only who names it can miss it. The groups themselves are named by the node's identity.
/// </summary>
/// <param name="LogStart">Whether the beginning of the log was written.</param>
/// <param name="SnapshotMark">Whether a snapshot mark was.</param>
/// <param name="Record">Whether a group record was.</param>
/// <param name="Checkpoints">Number of checkpoints of segments.</param>
/// <param name="CheckpointSum">Sum of a hash of each checkpoint's key and generation, so that none can stand for another.</param>
internal readonly record struct HeldRows(bool LogStart, bool SnapshotMark, bool Record, int Checkpoints, ulong CheckpointSum)
{
    /// <summary>With one checkpoint more.</summary>
    public HeldRows With(long key, ulong generation) => this with { Checkpoints = Checkpoints + 1, CheckpointSum = CheckpointSum + Hash(key, generation) };

    /// <summary>With one checkpoint less, which is held.</summary>
    public HeldRows Without(long key, ulong generation) => this with { Checkpoints = Checkpoints - 1, CheckpointSum = CheckpointSum - Hash(key, generation) };

    /// <summary>What was named and is not there; the first of several. Null: all is there.</summary>
    /// <param name="found">What was found.</param>
    public (StoreDamageKind Kind, string What)? Missing(in HeldRows found) =>
        LogStart && !found.LogStart ? (StoreDamageKind.HardState, "the beginning of the log is missing")
        : SnapshotMark && !found.SnapshotMark ? (StoreDamageKind.SnapshotMark, "the snapshot mark is missing")
        : Record && !found.Record ? (StoreDamageKind.GroupRecord, "the record is missing")
        : Checkpoints != found.Checkpoints ? (StoreDamageKind.Structure, $"{found.Checkpoints} checkpoints were found, but {Checkpoints} were written")
        : CheckpointSum != found.CheckpointSum ? (StoreDamageKind.Structure, "the checkpoints differ from those that were written")
        : null;

    private static ulong Hash(long key, ulong generation)
    {
        var state = generation ^ ((ulong)key << 32);
        return TableHash.Next(ref state);
    }
}
