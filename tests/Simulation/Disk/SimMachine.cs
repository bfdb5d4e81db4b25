using System.Buffers.Binary;
using ShardConsole.NodeAgent.Store;

namespace ShardConsole.Simulation.Disk;

/// <summary>A machine with a store on its disk. It dies, by the end of the process or of the power, and what is left of the files is what the next life begins with.</summary>
internal sealed class SimMachine : IDisposable
{
    private const string BootId = "/proc/sys/kernel/random/boot_id";
    private static readonly string Root = Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath();

    private readonly Random random;
    private readonly StoreOptions options;
    private readonly List<byte[]> marks = [];
    private string folder;
    private NodeStore? store;

    // Since it has power a store was opened here to the end: the lock file says so.
    private bool knowsBoot;

    /// <param name="random">Says what is left.</param>
    /// <param name="options">Of the store; the folder is made here.</param>
    public SimMachine(Random random, StoreOptions options)
    {
        (this.random, this.options) = (random, options);
        (folder, Power) = NewDisk();
    }

    public SimPower Power { get; private set; }

    /// <summary>Opens the store; null where the power ended meanwhile.</summary>
    /// <exception cref="SimulationFailedException">It refuses: no death is a reason for that.</exception>
    public NodeStore? TryOpen()
    {
        marks.Clear();
        var opening = NodeStore.Open(options with { Folder = folder }, () => 7);
        if (!opening.Succeeded)
        {
            return Power.IsOff ? null
                : throw new SimulationFailedException(Invariant.StoreHoldsWhatWasAcknowledged, $"It does not open: {opening.Message}");
        }

        knowsBoot = true;
        store = opening.Store;
        NoteMark();
        return store;
    }

    /// <summary>The mark is never synced while a log lasts: power may leave any of those since it was last taken back. Called whenever the store was used.</summary>
    public void NoteMark()
    {
        var mark = OpenFile.Read(Path.Combine(folder, CommitMark.FileName));
        if (mark.Length == 0 || BinaryPrimitives.ReadInt64LittleEndian(mark.AsSpan(12)) == 0)
        {
            marks.Clear();
        }

        marks.Add(mark);
    }

    /// <summary>What the system's memory holds of a file outlives the process, but not the power.</summary>
    public void Die()
    {
        var (onlyProcess, old, power) = (random.Next(2) == 0, folder, Power);
        power.End();
        if (!onlyProcess)
        {
            power.LoseUnsynced(random.Next());
        }

        (folder, Power) = NewDisk();
        foreach (var file in Directory.GetFiles(old).Where(f => Path.GetFileName(f) != NodeStore.LockName))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        knowsBoot &= onlyProcess;
        if (knowsBoot && File.Exists(BootId))
        {
            File.WriteAllText(Path.Combine(folder, NodeStore.LockName), File.ReadAllText(BootId).Trim());
        }

        if (!onlyProcess && marks.Count > 0)
        {
            File.WriteAllBytes(Path.Combine(folder, CommitMark.FileName), marks[random.Next(marks.Count)]);
        }

        Discard(old, power);
    }

    public void Dispose() => Discard(folder, Power);

    private static (string Folder, SimPower Power) NewDisk()
    {
        var made = Directory.CreateDirectory(Path.Combine(Root, "sim-disk-" + Path.GetRandomFileName())).FullName;
        return (made, new SimPower(made));
    }

    private void Discard(string old, SimPower power)
    {
        store?.Dispose();
        store = null;
        power.Dispose();
        Directory.Delete(old, recursive: true);
    }
}
