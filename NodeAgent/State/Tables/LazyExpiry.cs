namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>Removes the keys that a write finds expired, and counts them per thread.</summary>
internal static class LazyExpiry
{
    [field: ThreadStatic]
    public static long Count { get; private set; }

    public static void Remove(SegmentTable table, ReadOnlySpan<byte> key)
    {
        table.Remove(key);
        Count++;
    }
}
