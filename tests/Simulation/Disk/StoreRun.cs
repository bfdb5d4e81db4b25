using System.Collections.Immutable;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation.Disk;

/// <summary>
/// One life of a node's store after the other, on a disk that can fail, from one seed: it writes what nodes write, and the process is killed or the power ends at any operation of
/// any file. Each life must begin with what was acknowledged in those before it.
/// </summary>
internal sealed class StoreRun : IDisposable
{
    private const int Groups = 3;

    private readonly Random random;
    private readonly StoreChanges changes;
    private readonly SimMachine machine;
    private ImmutableDictionary<GroupId, GroupModel> held = Enumerable.Range(1, Groups).ToImmutableDictionary(g => new GroupId((ushort)g), _ => GroupModel.Empty);

    // What the transaction under way would have made of it.
    private ImmutableDictionary<GroupId, GroupModel>? underWay;

    public StoreRun(int seed)
    {
        random = new Random(seed);
        changes = new StoreChanges(random);

        // Small, so that little data meets every limit.
        machine = new SimMachine(random, new StoreOptions
        {
            Folder = "", PageSizeBytes = random.Next(2) == 0 ? 4096 : 512, CacheBytes = 1 << 20, MaxChunkBytes = 8192, MaxLogRowBytes = 4096,
            GarbageBytesAtOnce = 8192, MaxFreeLogBytes = 32 << 10, LogBytesDeletedPerCommit = 8192, WalPagesMovedAtOnce = random.Next(1, 30),
        });
    }

    /// <summary>Transactions that were acknowledged.</summary>
    public int Acknowledged { get; private set; }

    /// <summary>Transactions under way at a death that were whole afterwards.</summary>
    public int WholeAfterDeath { get; private set; }

    /// <summary>Transactions that found the disk full.</summary>
    public int FoundFull { get; private set; }

    /// <summary>Lives so many times, and dies between them.</summary>
    public void Live(int times)
    {
        for (var i = 0; i < times; i++)
        {
            // The first operations of a life are those of its opening.
            machine.Power.EndAfter(random.Next(3) == 0 ? random.Next(60) : random.Next(3000));
            if (machine.TryOpen() is { } store)
            {
                Check(store);
                Write(store);
            }

            machine.Die();
            changes.Forget();
        }

        Check(machine.TryOpen()!);
    }

    public void Dispose() => machine.Dispose();

    private void Check(NodeStore store)
    {
        var found = held.Keys.ToImmutableDictionary(g => g, g => GroupModel.Read(store, g));
        if (underWay is not null && Text(found) == Text(underWay) && Text(found) != Text(held))
        {
            (held, WholeAfterDeath) = (underWay, WholeAfterDeath + 1);
        }
        else if (Text(found) != Text(held))
        {
            throw Broken($"It holds\n{Text(found)}\nwhere this was acknowledged:\n{Text(held)}\nand this was under way:\n{(underWay is null ? "nothing" : Text(underWay))}");
        }

        underWay = null;
    }

    private void Write(NodeStore store)
    {
        var isMovingEarly = random.Next(2) == 0;
        for (var steps = random.Next(1, 150); steps > 0 && !machine.Power.IsOff; steps--)
        {
            var kind = random.Next(40);
            if (kind == 0)
            {
                _ = store.CheckpointWal();
            }
            else if (kind < 10 && isMovingEarly)
            {
                _ = store.MoveWalEarly();
            }
            else if (kind == 1)
            {
                _ = store.CollectGarbage(random.Next(1, 30), out _);
            }
            else
            {
                Commit(store, isFull: kind == 2);
            }

            machine.NoteMark();
        }
    }

    private void Commit(NodeStore store, bool isFull)
    {
        var (batch, next) = (new StoreBatch(), held);
        foreach (var group in held.Keys.OrderBy(_ => random.Next()).Take(random.Next(1, Groups + 1)))
        {
            next = next.SetItem(group, changes.Draw(store, batch, group, next[group]));
        }

        machine.Power.Fill(isFull ? random.Next(1, 12) : 0);
        var result = store.Commit(batch);
        while (result.Kind == StoreErrorKind.Full && !machine.Power.IsOff)
        {
            // As the node does: nothing was written, and it is tried again until there is room.
            FoundFull++;
            result = store.Commit(batch);
        }

        if (result.Succeeded)
        {
            (held, Acknowledged) = (next, Acknowledged + 1);
        }
        else if (machine.Power.IsOff)
        {
            underWay = next;
        }
        else
        {
            throw Broken($"It refuses a sound batch: {result.Kind}, {result.Message}");
        }
    }

    private static string Text(ImmutableDictionary<GroupId, GroupModel> groups) => string.Join('\n', groups.OrderBy(g => g.Key.Value).Select(g => $"{g.Key}: {g.Value}"));

    private static SimulationFailedException Broken(string message) => new(Invariant.StoreHoldsWhatWasAcknowledged, message);
}
