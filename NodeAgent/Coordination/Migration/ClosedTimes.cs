using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>
/// When a shard's segments were last closed to clients, as the source of a migration. Every replica keeps it from the entries that it applies, so that a new leader can still
/// say how long the pause was; a replica that was restarted in between cannot. Called from the loop thread; times are microseconds of a clock that never goes back.
/// </summary>
internal sealed class ClosedTimes
{
    private readonly Dictionary<SegmentId, (ulong Migration, long Since, long Until)> last = [];

    /// <summary>An entry of the group was applied to the machine.</summary>
    public void OnApplied(in ApplyResult result, ShardMachine machine, long nowMicros)
    {
        if (result.Outcome != ApplyOutcome.Applied)
        {
            return;
        }

        if (result.Kind == ShardEntryKind.Freeze)
        {
            last[result.Segment] = (machine.Segment(result.Segment).Migration, nowMicros, 0);
        }
        else if (result.Kind is ShardEntryKind.Retained or ShardEntryKind.Unfreeze && last.TryGetValue(result.Segment, out var closed))
        {
            last[result.Segment] = closed with { Until = nowMicros };
        }
    }

    /// <summary>How long a migration has closed a segment, microseconds; null where it is not known.</summary>
    /// <param name="segment">The segment.</param>
    /// <param name="migration">The migration.</param>
    /// <param name="nowMicros">Now.</param>
    /// <param name="toNow">Whether clients are served since now; otherwise since the group's own Retained or Unfreeze, where it has applied one.</param>
    public long? Micros(SegmentId segment, ulong migration, long nowMicros, bool toNow) =>
        last.TryGetValue(segment, out var closed) && closed.Migration == migration ? Math.Max(1, (toNow || closed.Until == 0 ? nowMicros : closed.Until) - closed.Since) : null;
}
