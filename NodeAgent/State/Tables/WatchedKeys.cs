using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// Counts the writes to the keys of one table that clients watch. Removals are not counted: a watcher sees them by the key's absence.
/// Thread-safe, so that a client can stop watching without the segment's lock.
/// </summary>
internal sealed class WatchedKeys
{
    private readonly Lock gate = new();
    private readonly Dictionary<byte[], Counter> counters = new(ByteStringComparer.Instance);

    /// <summary>Keys that a client watches.</summary>
    public int Count => counters.Count;

    /// <summary>Adds a watcher. Returns the key's current <see cref="Writes"/>. Needs the segment's lock.</summary>
    public long Add(byte[] key)
    {
        lock (gate)
        {
            var counter = counters.GetValueOrDefault(key) ?? (counters[key] = new Counter());
            counter.Watchers++;
            return counter.Writes;
        }
    }

    public void Remove(byte[] key)
    {
        lock (gate)
        {
            if (--counters[key].Watchers == 0)
            {
                counters.Remove(key);
            }
        }
    }

    /// <summary>How often a key has been written since it got its first watcher.</summary>
    public long Writes(byte[] key)
    {
        lock (gate)
        {
            return counters[key].Writes;
        }
    }

    /// <summary>The table has set a key's value or expiry. Needs the segment's lock.</summary>
    public void OnWritten(ReadOnlySpan<byte> key)
    {
        if (Count == 0)
        {
            return;
        }

        lock (gate)
        {
            if (counters.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out var counter))
            {
                counter.Writes++;
            }
        }
    }

    private sealed class Counter
    {
        public int Watchers { get; set; }

        public long Writes { get; set; }
    }
}
