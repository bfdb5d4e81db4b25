namespace ShardConsole.NodeAgent.Redis.Commands.Scripts;

/// <summary>
/// This node's scripts by SHA-1, in memory: those that clients have sent, and those from <see cref="ScriptExchange"/>. The least
/// recently used ones are evicted beyond a limit. Thread-safe.
/// </summary>
internal sealed class ScriptCache(TimeProvider clock, long maxBytes = 64 << 20)
{
    // The managed objects around a source.
    private const int EntryBytes = 256;

    private readonly Lock gate = new();
    private readonly Dictionary<string, LinkedListNode<(Script Script, long LoadedAt)>> scripts = new(StringComparer.OrdinalIgnoreCase);
    private readonly LinkedList<(Script Script, long LoadedAt)> byLastUse = [];
    private long bytes;
    private long flushedAt = long.MinValue;

    public int Count => scripts.Count;

    public Script? Find(string sha) => Find(sha, out _);

    /// <param name="loadedAt">The timestamp at which a client last sent the source, to any node that this one knows of.</param>
    public Script? Find(string sha, out long loadedAt)
    {
        lock (gate)
        {
            if (!scripts.TryGetValue(sha, out var node))
            {
                loadedAt = 0;
                return null;
            }

            byLastUse.Remove(node);
            byLastUse.AddLast(node);
            loadedAt = node.Value.LoadedAt;
            return node.Value.Script;
        }
    }

    /// <summary>A client has sent the source just now.</summary>
    public void Add(Script script)
    {
        lock (gate)
        {
            Put_NeedsGate(script, clock.GetTimestamp());
        }
    }

    /// <summary>Adds another node's script, unless it was loaded there before this cache's last <see cref="Clear"/>.</summary>
    public void AddUnlessFlushed(Script script, long loadedAt)
    {
        lock (gate)
        {
            if (loadedAt > flushedAt)
            {
                Put_NeedsGate(script, loadedAt);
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
                bytes -= SizeOf(node.Value.Script);
            }
        }
    }

    public void Clear()
    {
        lock (gate)
        {
            scripts.Clear();
            byLastUse.Clear();
            (bytes, flushedAt) = (0, clock.GetTimestamp());
        }
    }

    private static int SizeOf(Script script) => EntryBytes + script.Shebang.Length + script.Body.Length;

    private void Put_NeedsGate(Script script, long loadedAt)
    {
        if (Find(script.Sha, out var before) is { } cached)
        {
            scripts[script.Sha].Value = (cached, Math.Max(before, loadedAt));
            return;
        }

        scripts[script.Sha] = byLastUse.AddLast((script, loadedAt));
        bytes += SizeOf(script);
        while (bytes > maxBytes)
        {
            Remove(byLastUse.First!.Value.Script.Sha);
        }
    }
}
