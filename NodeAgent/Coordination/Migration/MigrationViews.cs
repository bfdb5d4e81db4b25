using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>Projections of a migration record for shard leaders and for the admin API.</summary>
internal static class MigrationViews
{
    /// <summary>The order that a shard's leader receives.</summary>
    public static MigrationOrder ToOrder(this MigrationRecord m) =>
        new(m.Id, m.Segment, m.From, m.To, m.Base, m.Phase, m.Admitted, m.Paused, m.Verified, m.Epoch, m.ActivatedUnixMs != 0,
            m.FromEnded, m.ToEnded);

    /// <summary>The status, with the progress that the source last reported.</summary>
    /// <param name="progress">Null if unknown: the totals recorded at the end of the copy are used.</param>
    /// <param name="retainSeconds">The rollback window in force.</param>
    /// <param name="etaError">Median error of past predictions; null before the first.</param>
    public static MigrationStatus ToStatus(this MigrationRecord m, StreamProgress? progress, long retainSeconds, double? etaError) => new(
        m.Id, m.PlanHash, m.MoveNumber, m.Segment, m.From, m.To, m.Phase, m.Paused,
        progress?.CopiedKeys ?? m.Copied?.Keys ?? 0, progress?.CopiedBytes ?? m.Copied?.Bytes ?? 0,
        progress?.TotalKeys ?? m.Copied?.Keys ?? 0, progress?.TotalBytes ?? m.Copied?.Bytes ?? 0,
        m.IsOpen ? progress?.BytesPerSecond ?? 0 : 0,
        m.IsOpen || m.Phase == MigrationPhase.Retaining ? progress?.LagEntries ?? 0 : 0,
        m.ClosedMicros != 0 ? m.ClosedMicros : progress?.ClosedMicros ?? 0, m.Log)
    {
        Base = m.Base,
        RolledBackBy = m.RolledBackBy,
        Attempt = m.Attempt,
        RetriedBy = m.RetriedBy,
        NotBeforeUnixMs = m.IsOpen && !m.Admitted ? m.NotBeforeMs : 0,
        RetainUntilUnixMs = m.RetainUntil(retainSeconds),
        AllowedBytesPerSecond = m.IsOpen ? progress?.AllowedBytesPerSecond ?? 0 : 0,
        EtaSeconds = m.IsOpen && !m.Verified && !m.Paused ? progress?.EtaSeconds : null,
        EtaError = etaError,
        CopyMs = m.Copied?.Ms ?? 0,
        PredictedCopyMs = m.Copied?.PredictedMs ?? 0,
    };
}
