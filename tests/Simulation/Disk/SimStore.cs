using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation.Disk;

/// <summary>The store of one simulated node: the one that real nodes have, on a disk that keeps of a death what disks keep.</summary>
internal sealed class SimStore(int seed) : IDisposable
{
    // Of a commit, about: each write and each sync counts twice.
    private const int Operations = 60;

    private readonly Random random = new(seed);
    private readonly SimMachine machine = new(new Random(seed + 1), new StoreOptions { Folder = "", CacheBytes = 1 << 20, MaxLogRowBytes = 4096 });
    private readonly StoreBatch batch = new();
    private NodeStore? store;

    public void Start() => store = machine.TryOpen() ?? throw new InvalidOperationException("Nothing ends the power while a simulated node starts.");

    /// <summary>Writes what a group owes.</summary>
    public void Persist(GroupId group, Ready ready)
    {
        var result = Commit(group, ready);
        if (!result.Succeeded)
        {
            throw new SimulationFailedException(Invariant.StoreHoldsWhatWasAcknowledged, $"It refuses a sound batch: {result.Kind}, {result.Message}");
        }

        machine.NoteMark();
        if (random.Next(200) == 0)
        {
            _ = store!.CheckpointWal();
            machine.NoteMark();
        }
    }

    /// <summary>The node dies in the middle of the transaction; nobody hears how it ended.</summary>
    public void Tear(GroupId group, Ready ready)
    {
        machine.Power.EndAfter(random.Next(Operations));
        _ = Commit(group, ready);
        machine.NoteMark();
    }

    public void Die() => machine.Die();

    /// <summary>A group's log, as a node reads it when it starts.</summary>
    public GroupLog Read(GroupId group)
    {
        var image = store!.LoadGroup(group);
        return image.Damages.Count == 0 ? image.Log
            : throw new SimulationFailedException(Invariant.StoreHoldsWhatWasAcknowledged, image.Damages[0].Message);
    }

    public void Dispose() => machine.Dispose();

    private StoreResult Commit(GroupId group, Ready ready)
    {
        batch.Clear();
        if (ready.HardState is { } hard)
        {
            batch.SetHardState(group, hard);
        }

        batch.Append(group, ready.Entries);
        return store!.Commit(batch);
    }
}
