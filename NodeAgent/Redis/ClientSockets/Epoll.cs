using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Redis.ClientSockets;

/// <summary>What happened to a socket, as epoll(7) says it.</summary>
[Flags]
internal enum SocketEvents : uint
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>Bytes can be received, or the end of them.</summary>
    Readable = 1,

    /// <summary>The connection failed.</summary>
    Failed = 8,

    /// <summary>Both directions are closed.</summary>
    Closed = 0x10,

    /// <summary>The client sends nothing more.</summary>
    ClientFinished = 0x2000,

    /// <summary>Not an event: told once for each change, not as long as the state lasts.</summary>
    OnceForEachChange = 1u << 31,
}

/// <summary>An epoll instance: which of many sockets have something to read. Linux only.</summary>
internal sealed unsafe partial class Epoll : IDisposable
{
    private const int CloseOnExec = 0x80000;
    private const int Add = 1;

    // The kernel's struct is packed on x86-64 and nowhere else: the events, then 64 bits of the caller's.
    private static readonly int DataAt = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;
    private static readonly int EventBytes = DataAt + 8;
    private readonly int descriptor = epoll_create1(CloseOnExec);
    private readonly byte* events;
    private readonly int maxEvents;

    /// <param name="maxEvents">Most events that one <see cref="Wait"/> brings.</param>
    /// <exception cref="IOException">The system has no descriptor left.</exception>
    public Epoll(int maxEvents)
    {
        if (descriptor < 0)
        {
            throw new IOException("Cannot create an epoll instance: the open file limit is reached (ulimit -n).");
        }

        this.maxEvents = maxEvents;
        events = (byte*)NativeMemory.AllocZeroed((nuint)(maxEvents * EventBytes));
    }

    /// <summary>Watches a socket for as long as it is open; <paramref name="data"/> comes back with its events. False where the system refuses.</summary>
    public bool TryWatch(SafeSocketHandle socket, long data)
    {
        var wanted = stackalloc byte[16];
        *(uint*)wanted = (uint)(SocketEvents.Readable | SocketEvents.ClientFinished | SocketEvents.OnceForEachChange);
        *(long*)(wanted + DataAt) = data;
        return epoll_ctl(descriptor, Add, socket, wanted) == 0;
    }

    /// <summary>Waits until something happened, at most so long, and answers how many events there are; 0 also where a signal came.</summary>
    /// <param name="milliseconds">0: only looks; -1: as long as it takes.</param>
    public int Wait(int milliseconds) => Math.Max(0, epoll_wait(descriptor, events, maxEvents, milliseconds));

    /// <summary>An event of the last <see cref="Wait"/>.</summary>
    public (SocketEvents What, long Data) this[int index] =>
        ((SocketEvents)(*(uint*)(events + (index * EventBytes))), *(long*)(events + (index * EventBytes) + DataAt));

    /// <summary>Nobody may be waiting.</summary>
    public void Dispose()
    {
        _ = close(descriptor);
        NativeMemory.Free(events);
    }

    [LibraryImport("libc")]
    private static partial int epoll_create1(int flags);

    [LibraryImport("libc")]
    private static partial int epoll_ctl(int epoll, int operation, SafeSocketHandle socket, byte* wanted);

    [LibraryImport("libc")]
    private static partial int epoll_wait(int epoll, byte* events, int maxEvents, int milliseconds);

    [LibraryImport("libc")]
    private static partial int close(int descriptor);
}
