using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Redis.ClientSockets;

/// <summary>Receives bytes together with the time at which the kernel got them (SO_TIMESTAMPNS in socket(7)). 64-bit Linux only.</summary>
internal static unsafe partial class TimedReceive
{
    private const int SocketLevel = 1;
    private const int TimestampNs = 35;

    // MSG_DONTWAIT: whatever mode the socket is in, the call never waits.
    private const int NeverWait = 0x40;

    /// <summary>Turns timestamps on for the sockets that a listener accepts, if the kernel has them.</summary>
    public static void Enable(Socket listener)
    {
        var on = 1;
        _ = setsockopt(listener.SafeHandle, SocketLevel, TimestampNs, &on, sizeof(int));
    }

    /// <summary>Calls recv(2), which is cheaper than asking for the timestamp.</summary>
    public static int Receive(SafeSocketHandle socket, byte[] memory)
    {
        fixed (byte* start = memory)
        {
            return (int)recv(socket, start, memory.Length, NeverWait);
        }
    }

    /// <summary>Returns what recv(2) returns. Without a timestamp, <paramref name="receivedAtNs"/> stays as it is.</summary>
    public static int Receive(SafeSocketHandle socket, byte[] memory, ref long receivedAtNs)
    {
        fixed (byte* start = memory)
        {
            var buffer = new IoVector((nint)start, memory.Length);
            var stamp = default(Timestamp);
            var message = new Message(0, 0, (nint)(&buffer), 1, (nint)(&stamp), sizeof(Timestamp), 0);
            var count = (int)recvmsg(socket, &message, NeverWait);
            if (stamp.Type == TimestampNs)
            {
                receivedAtNs = (stamp.Seconds * 1_000_000_000) + stamp.Nanoseconds;
            }

            return count;
        }
    }

    [LibraryImport("libc")]
    private static partial nint recv(SafeSocketHandle socket, byte* bytes, nint length, int flags);

    [LibraryImport("libc")]
    private static partial nint recvmsg(SafeSocketHandle socket, void* message, int flags);

    [LibraryImport("libc")]
    private static partial int setsockopt(SafeSocketHandle socket, int level, int option, int* value, int length);

    // struct iovec, struct msghdr, and struct cmsghdr followed by a timespec.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct IoVector(nint Start, nint Length);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Message(nint Name, nint NameLength, nint Vectors, nint Count, nint Control, nint ControlSize, int Flags);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Timestamp(nint Length, int Level, int Type, long Seconds, long Nanoseconds);
}
