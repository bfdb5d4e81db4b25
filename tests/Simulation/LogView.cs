using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using ShardConsole.RaftConsole;

namespace ShardConsole.Simulation;

/// <summary>
/// A log as a node shows it to its core: hardly anything that was applied is in memory, and what a follower needs of it has to be read from the disk first, which takes time.
/// </summary>
internal sealed class LogView
{
    private const long KeptBytes = 200;
    private const int MostReadMs = 7;

    private readonly MemoryLog disk;
    private long readAt = -1;
    private IReadOnlyList<Entry> read = [];

    /// <summary>A core is started on what its disk holds.</summary>
    public LogView(MemoryLog disk)
    {
        this.disk = disk;
        Log = new GroupLog(disk.InitialHardState, disk.Snapshot with { Configuration = disk.InitialConfiguration });
        Log.StartAt(disk.FirstIndex, disk.TermOf(disk.FirstIndex - 1)!.Value);
        Log.Append(disk.Read(disk.FirstIndex, disk.LastIndex + 1, long.MaxValue));
    }

    /// <summary>What the core reads.</summary>
    public GroupLog Log { get; }

    /// <summary>How often entries were read from the disk.</summary>
    public int Fetches { get; private set; }

    /// <summary>The work is durable.</summary>
    public void Persisted(Ready ready)
    {
        if (ready.HardState is { } hard)
        {
            Log.SetHardState(hard);
        }

        if (ready.Snapshot is { } mark)
        {
            Log.Install(mark);
        }

        Log.Append(ready.Entries);
    }

    /// <summary>To be called with each step of the core.</summary>
    public void Follow(RaftCore core, long now)
    {
        Log.Release(core.Applied, KeptBytes);
        if (Log.Missing == 0)
        {
            return;
        }

        if (readAt < 0)
        {
            readAt = now + (now % MostReadMs);
            read = disk.Read(Math.Max(Log.Missing, disk.FirstIndex), Log.FirstInMemory, KeptBytes);
        }

        if (now >= readAt)
        {
            readAt = -1;
            Fetches++;
            Log.Lend(read);
            core.EntriesFetched();
        }
    }
}
