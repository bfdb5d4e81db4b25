using ShardConsole.NodeAgent.Platform.Probes;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// Keeps the memory that a group's log takes bounded, and reads from the store what a follower needs that is further behind than memory reaches. On the loop's thread; the store is read beside it.
/// </summary>
internal sealed class LogFetcher(GroupReplica replica, RaftLoop loop, NodeStore store, RaftLoopOptions options)
{
    private bool reading;

    /// <summary>To be called after each step of the group.</summary>
    public void Look()
    {
        // No follower needs these, and entries that are released early die before the garbage collector has to copy them.
        replica.Log.Release(Math.Min(replica.Core.Applied, replica.Core.ReplicatedEverywhere()), 0);
        replica.Log.Release(replica.Core.Applied, options.LogBytesInMemory);
        if (replica.Log.Missing is not 0 and var from && !reading)
        {
            // Not those that memory still holds: they may be replaced while, or after, they are read.
            reading = true;
            Probe.Hit(RarePath.LogReadBack);
            var to = replica.Log.FirstInMemory;
            _ = Task.Run(() => Read(from, to));
        }
    }

    private void Read(ulong from, ulong to)
    {
        try
        {
            var read = store.ReadLog(replica.Id, from, to, options.LogReadBytes);
            loop.Post(() => Take(read));
        }
        catch (ObjectDisposedException)
        {
            // The node is stopping.
        }
        catch (Exception e)
        {
            // On the loop, which this ends: a replica that cannot read its own log takes part no more.
            loop.Post(() => throw new IOException($"The log of group {replica.Id} cannot be read: {e.Message}", e));
        }
    }

    private void Take(IReadOnlyList<Entry> read)
    {
        reading = false;
        replica.Log.Lend(read);
        replica.Core.EntriesFetched();
    }
}
