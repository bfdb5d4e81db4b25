using System.Collections.Concurrent;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>The connected clients. Safe for concurrent use.</summary>
internal sealed class ClientRegistry
{
    private readonly ConcurrentDictionary<long, ClientSession> sessions = new();
    private long lastId;
    private int count;

    /// <summary>Connected clients.</summary>
    public int Count => Volatile.Read(ref count);

    /// <summary>All sessions by id.</summary>
    public IReadOnlyList<ClientSession> All => [.. sessions.Values.OrderBy(s => s.Id)];

    /// <summary>Bytes of commands and replies that are buffered for all clients.</summary>
    public long BufferBytes => sessions.Values.Sum(s => s.InputBytes + s.OutputBytes);

    /// <summary>A new session; null where that many clients are connected already.</summary>
    /// <param name="abort">Closes its transport.</param>
    public ClientSession? TryAdd(string address, string localAddress, DateTimeOffset now, int maxClients, Action? abort = null)
    {
        if (Interlocked.Increment(ref count) > maxClients)
        {
            Interlocked.Decrement(ref count);
            return null;
        }

        var session = new ClientSession(Interlocked.Increment(ref lastId), address, localAddress, now, abort);
        sessions[session.Id] = session;
        return session;
    }

    public ClientSession? Find(long id) => sessions.GetValueOrDefault(id);

    /// <summary>Disconnects another client. It leaves the list at once, before its connection has ended.</summary>
    public void Kill(ClientSession session)
    {
        Forget(session);
        session.Disconnect();
    }

    /// <summary>Called by a connection that has ended.</summary>
    public void Remove(ClientSession session)
    {
        session.StopMonitoring();
        Forget(session);
    }

    private void Forget(ClientSession session)
    {
        if (sessions.TryRemove(session.Id, out _))
        {
            Interlocked.Decrement(ref count);
        }
    }
}
