using System.Collections.Concurrent;
using System.Net.Sockets;

namespace ShardConsole.NodeAgent.Redis.ClientSockets;

/// <summary>
/// A thread that waits for many clients at once and runs what their bytes ask for, so nothing that it runs may block. It ends with the process.
/// </summary>
internal sealed class SocketPoller
{
    private const int MaxEvents = 512;

    private readonly Epoll epoll = new(MaxEvents);
    private readonly ConcurrentDictionary<long, SocketReader> readers = new();
    private readonly Queue<SocketReader> again = new();
    private readonly Thread thread;
    private long lastKey;

    /// <param name="name">Of the thread.</param>
    public SocketPoller(string name)
    {
        thread = new Thread(Run) { IsBackground = true, Name = name };
        thread.Start();
    }

    /// <summary>Whether the caller is on the thread.</summary>
    public bool IsHere => Thread.CurrentThread == thread;

    /// <summary>Tells a reader from now on what happens to its socket.</summary>
    /// <returns>Its key, for <see cref="Forget"/>.</returns>
    /// <exception cref="IOException">The system watches no further socket.</exception>
    public long Watch(SafeSocketHandle socket, SocketReader reader)
    {
        var key = Interlocked.Increment(ref lastKey);
        readers[key] = reader;
        if (epoll.TryWatch(socket, key))
        {
            return key;
        }

        Forget(key);
        throw new IOException("Cannot watch another socket: the epoll limit is reached (fs.epoll.max_user_watches).");
    }

    /// <summary>Tells a reader nothing more. The system stops to watch when the socket is closed.</summary>
    public void Forget(long key) => readers.TryRemove(key, out _);

    /// <summary>Asks a reader again behind the others that have something. Only <see cref="IsHere"/>.</summary>
    public void AskAgain(SocketReader reader) => again.Enqueue(reader);

    private void Run()
    {
        while (true)
        {
            var count = epoll.Wait(again.Count > 0 ? 0 : -1);
            for (var i = 0; i < count; i++)
            {
                var (what, key) = epoll[i];
                if (readers.TryGetValue(key, out var reader))
                {
                    reader.OnEvents(what);
                }
            }

            for (var i = again.Count; i > 0; i--)
            {
                again.Dequeue().OnEvents(SocketEvents.None);
            }
        }
    }
}
