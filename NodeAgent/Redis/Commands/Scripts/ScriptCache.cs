namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>
/// The scripts that clients have sent to this node, by SHA-1. As in Redis, it is neither replicated nor persisted: clients load a script
/// again on NOSCRIPT. The least recently used ones are evicted beyond a limit. Thread-safe.
/// </summary>
internal sealed class ScriptCache(long maxBytes = 64 << 20)
{
    // The managed objects around a source.
    private const int EntryBytes = 256;

    private readonly Lock gate = new();
    private readonly Dictionary<string, LinkedListNode<Script>> scripts = new(StringComparer.OrdinalIgnoreCase);
    private readonly LinkedList<Script> byLastUse = [];
    private long bytes;

    public int Count => scripts.Count;

    public Script? Find(string sha)
    {
        lock (gate)
        {
            if (!scripts.TryGetValue(sha, out var node))
            {
                return null;
            }

            byLastUse.Remove(node);
            byLastUse.AddLast(node);
            return node.Value;
        }
    }

    public void Add(Script script)
    {
        lock (gate)
        {
            Remove(script.Sha);
            scripts[script.Sha] = byLastUse.AddLast(script);
            bytes += EntryBytes + script.Body.Length;
            while (bytes > maxBytes)
            {
                Remove(byLastUse.First!.Value.Sha);
            }
        }
    }

    public void Remove(string sha)
    {
        lock (gate)
        {
            if (scripts.Remove(sha, out var node))
            {
                byLastUse.Remove(node);
                bytes -= EntryBytes + node.Value.Body.Length;
            }
        }
    }

    public void Clear()
    {
        lock (gate)
        {
            scripts.Clear();
            byLastUse.Clear();
            bytes = 0;
        }
    }
}
