using ShardConsole.Shared.Plans;

namespace ShardConsole.NodeAgent.State.Machines.Meta;

/// <summary>
/// The conditions under which the meta group M takes a migration to its next phase. The safety argument of migrations rests on them. S is the source shard, T the target, m the
/// migration. Virtual so that the simulator can plant a broken rule and see it found; the product uses this class.
/// </summary>
internal class MetaRules
{
    /// <summary>The rules.</summary>
    public static readonly MetaRules Standard = new();

    /// <summary>Commit(m) needs T's committed Ready, which needs S's Freeze, which needs CutOver.</summary>
    public virtual bool MayCommit(MigrationRecord record, ulong readyIndex) => record.Phase == MigrationPhase.CuttingOver && readyIndex != 0;

    /// <summary>Done(m) needs T's committed Activate.</summary>
    public virtual bool MayFinish(MigrationRecord record) => record.Phase == MigrationPhase.Retaining && record.ActivatedUnixMs != 0;

    /// <summary>The rollback of m needs T's committed Activate, and only works while S still retains its copy. So either Done(m) or the rollback comes first, never both.</summary>
    public virtual bool MayRollBack(MigrationRecord record) => record.Phase == MigrationPhase.Retaining && record.ActivatedUnixMs != 0;

    /// <summary>CutOver(m) needs a verified copy and no pause.</summary>
    public virtual bool MayCutOver(MigrationRecord record) => record.Phase == MigrationPhase.Verifying && record.Verified && !record.Paused;
}
