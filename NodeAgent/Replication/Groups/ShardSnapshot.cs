using System.Buffers;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// A shard's keys as of one log index, for a backup. One thread reads it, in short steps under each segment's lock. It stays valid
/// when the replica stops leading, or a segment is flushed or migrated away.
/// </summary>
internal sealed class ShardSnapshot : IDisposable
{
    /// <summary>Memory for the keys that change before they are read.</summary>
    public const long DefaultBudgetBytes = 256 << 20;

    private const int BytesPerLock = 32 << 10;

    private readonly List<(Lock Gate, TableSnapshot Keys, BackupValues Encoder)> tables = [];
    private readonly SnapshotBudget budget;
    private int scanning;

    private ShardSnapshot(ShardMachine machine, List<SegmentReplica> segments, Func<SegmentId, Lock> gateOf, long budgetBytes)
    {
        budget = new SnapshotBudget(budgetBytes);
        foreach (var segment in segments)
        {
            lock (gateOf(segment.Id))
            {
                var keys = new TableSnapshot(segment.Table!, budget);
                tables.Add((gateOf(segment.Id), keys, new BackupValues(keys)));
            }
        }

        Part = new ShardPart(
            machine.Shard.ToString(), machine.AppliedIndex, [.. segments.Select(s => (int)s.Id.Value)], tables.Sum(t => t.Keys.Count));
    }

    public ShardPart Part { get; }

    /// <summary>
    /// Takes the wanted segments that are Owned. A Frozen one is left out, because its target may already have accepted writes.
    /// Call it on the thread that applies, between two entries. Null while another snapshot reads one of the segments.
    /// </summary>
    public static ShardSnapshot? TryBegin(
        ShardMachine machine, Func<SegmentId, Lock> gateOf, IReadOnlySet<int> wanted, long budgetBytes = DefaultBudgetBytes)
    {
        var segments = machine.Owned.Where(s => wanted.Contains(s.Id.Value)).ToList();
        return segments.Exists(s => s.Table!.Snapshot is not null) ? null : new ShardSnapshot(machine, segments, gateOf, budgetBytes);
    }

    /// <summary>Replaces the content of <paramref name="frame"/> with the next keys. False when all have been read.</summary>
    /// <exception cref="BackupException">The snapshot has run out of memory.</exception>
    public bool TryRead(ArrayBufferWriter<byte> frame)
    {
        frame.ResetWrittenCount();

        // Old values go first, because they hold memory.
        tables.ForEach(table => Fill(frame, table.Gate, () => table.Keys.TryReadQueued(table.Encoder.WriterTo(frame))));
        while (scanning < tables.Count && tables[scanning] is var (gate, keys, encoder)
            && Fill(frame, gate, () => TryStep(keys, encoder, frame)))
        {
            scanning++;
        }

        return budget.IsExceeded
            ? throw new BackupException(
                $"Writes to {Part.Shard} outpaced the backup by more than {budget.MaxBytes >> 20} MiB. "
                + "Back up to a faster destination, or at a quieter time.")
            : frame.WrittenCount > 0;
    }

    public void Dispose()
    {
        foreach (var (gate, keys, _) in tables)
        {
            lock (gate)
            {
                keys.Dispose();
            }
        }
    }

    /// <summary>False once the table is read, or the budget is exceeded: pages may then have changed without being saved.</summary>
    private bool TryStep(TableSnapshot keys, BackupValues encoder, ArrayBufferWriter<byte> frame)
    {
        var write = encoder.WriterTo(frame);
        if (!budget.IsExceeded && (keys.TryReadQueued(write) || encoder.TryWriteLarge(frame) || keys.TryScan(BytesPerLock, write)))
        {
            return true;
        }

        keys.Dispose();
        return false;
    }

    /// <summary>Repeats a step until it has nothing left (true) or the frame is full (false).</summary>
    private static bool Fill(ArrayBufferWriter<byte> frame, Lock gate, Func<bool> step)
    {
        while (frame.WrittenCount < BackupFormat.TargetFrameBytes)
        {
            lock (gate)
            {
                if (!step())
                {
                    return true;
                }
            }
        }

        return false;
    }
}
