using System.Runtime.InteropServices;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Collects the writes of one socket read in free slots of the ring, and proposes one batch for each shard.</summary>
internal sealed class WriteStage(ClientServices services, ClientSession session, ReplyRing ring)
{
    /// <summary>Preparing a write costs about as much as copying this many bytes, besides its own.</summary>
    private const int BaseCostBytes = 4096;

    private readonly List<(ReplySlot Slot, IShardReplica? Replica)> staged = [];
    private readonly CommandBuffer commands = new();
    private RingSpace space;
    private long commandBytes;
    private bool repliesLarge;

    // The ring grows when a read brings more writes than it has free slots.
    private int wantedSlots = 1;

    public int Count => staged.Count;

    /// <summary>Adds a write, and returns its slot and the room for its command. Null if it has to wait for room in the ring.</summary>
    /// <param name="hasLargeReply">No write follows such a one until it is answered.</param>
    public ReplySlot? TryAdd(IShardReplica replica, int length, bool hasLargeReply, out Memory<byte> command)
    {
        command = default;
        if (staged.Count == 0 ? !TryBegin() : !HasRoom())
        {
            return null;
        }

        var slot = space.Slots[(space.First + staged.Count) % space.Slots.Length] ??= new ReplySlot(ring, services, session);
        command = commands.Take(length);
        commandBytes += length;
        repliesLarge = hasLargeReply;
        staged.Add((slot, replica));
        return slot;
    }

    /// <summary>Proposes the staged writes, at least one.</summary>
    /// <param name="cpuTicks">The time spent on them so far, which they share by their size.</param>
    public void Submit(long cpuTicks)
    {
        var weight = 0L;
        foreach (var (slot, _) in staged)
        {
            weight += BaseCostBytes + slot.BytesIn;
        }

        var ticksPerByte = (double)cpuTicks / weight;
        foreach (var (slot, _) in staged)
        {
            slot.CpuTicks = (long)Math.Round(ticksPerByte * (BaseCostBytes + slot.BytesIn));
        }

        ring.EndStaging(staged.Count, commandBytes, repliesLarge);
        for (var i = 0; i < staged.Count; i++)
        {
            if (staged[i] is not (var slot, { } replica))
            {
                continue;
            }

            if (slot.Spec.Job is null)
            {
                replica.Propose(TakeWritesFor(replica, i), ring);
            }
            else
            {
                slot.Propose(replica);
            }
        }

        staged.Clear();
        commandBytes = 0;
    }

    private bool TryBegin()
    {
        if (ring.TryBeginStaging(wantedSlots) is not { } free)
        {
            return false;
        }

        (space, wantedSlots) = (free, 1);
        if (free.IsEmpty)
        {
            commands.Reset();
        }

        return true;
    }

    private bool HasRoom()
    {
        wantedSlots = staged.Count == space.Count ? 2 * staged.Count : wantedSlots;
        return staged.Count < space.Count && commandBytes < space.Bytes && !repliesLarge;
    }

    /// <summary>Jobs are never staged together with plain writes, so all of these are plain.</summary>
    private ClientWrite[] TakeWritesFor(IShardReplica replica, int first)
    {
        var rest = CollectionsMarshal.AsSpan(staged)[first..];
        var count = 0;
        foreach (ref var write in rest)
        {
            count += write.Replica == replica ? 1 : 0;
        }

        var (writes, next) = (new ClientWrite[count], 0);
        foreach (ref var write in rest)
        {
            if (write.Replica == replica)
            {
                (writes[next++], write.Replica) = (write.Slot, null);
            }
        }

        return writes;
    }
}
