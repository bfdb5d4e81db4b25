using System.Collections.Concurrent;
using ShardConsole.NodeAgent.Store.Failpoints;

namespace ShardConsole.Simulation.Disk;

/// <summary>
/// The power of one machine, as the files of its store feel it: it ends at a chosen operation of a file, and nothing is written from then on. Or the disk is full for some
/// operations. Stores in other folders know nothing of it.
/// </summary>
internal sealed class SimPower : IDisposable
{
    private static readonly ConcurrentDictionary<string, SimPower> Machines = new();
    private readonly string folder;
    private long left = long.MaxValue;
    private int full;

    static SimPower() => FaultyFiles.Install(remember: true, static (point, path) => Machines.GetValueOrDefault(Path.GetDirectoryName(path) ?? "")?.Ask(point));

    public SimPower(string folder)
    {
        this.folder = folder;
        Machines[folder] = this;
    }

    public bool IsOff { get; private set; }

    /// <summary>It ends after so many more operations: each write and each sync has a moment before it and one behind it.</summary>
    public void EndAfter(int operations) => left = operations;

    /// <summary>Nothing is known to have been written since the last sync.</summary>
    public void End() => IsOff = true;

    /// <summary>The disk refuses the next writes.</summary>
    public void Fill(int writes) => full = writes;

    /// <summary>Of what was not synced any part is lost.</summary>
    public void LoseUnsynced(int seed) => FaultyFiles.LoseUnsynced(seed, folder + Path.DirectorySeparatorChar);

    public void Dispose() => Machines.TryRemove(folder, out _);

    private FailpointAction? Ask(string point)
    {
        IsOff |= --left < 0;
        if (IsOff)
        {
            return FailpointAction.Error;
        }

        return point == "write.before" && full > 0 && full-- > 0 ? FailpointAction.Full : null;
    }
}
