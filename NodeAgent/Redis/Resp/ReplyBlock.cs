using System.Buffers;
using System.Runtime.InteropServices;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>
/// A block of <see cref="ReplyMemory"/>. A large one is asked of the system by itself and not of the C library, which keeps most of what is freed. Disposed once; its memory must
/// not be used after that.
/// </summary>
internal sealed unsafe partial class ReplyBlock : MemoryManager<byte>
{
    private const int MappedBytes = 64 * 1024;

    // PROT_READ and PROT_WRITE; MAP_PRIVATE, MAP_ANONYMOUS and MAP_POPULATE: all pages at once cost less than each when it is written.
    private const int ReadWrite = 0x1 | 0x2;
    private const int PrivateAndPresent = 0x2 | 0x20 | 0x8000;

    private readonly ReplyMemory memory;
    private readonly bool isMapped;
    private byte* start;

    /// <inheritdoc cref="ReplyMemory.Rent"/>
    internal ReplyBlock(ReplyMemory memory, int bytes, bool anyway)
    {
        memory.Hold(bytes, anyway);
        (this.memory, Length) = (memory, bytes);
        isMapped = bytes >= MappedBytes && HostSystem.IsLinux;
        start = isMapped ? mmap(null, (nuint)bytes, ReadWrite, PrivateAndPresent, -1, 0) : (byte*)NativeMemory.Alloc((nuint)bytes);
        if ((nint)start == -1)
        {
            start = null;
            memory.Release(bytes);
            throw new ReplyTooLargeException($"OOM cannot allocate {bytes} bytes for the reply");
        }
    }

    /// <summary>Bytes that it has room for.</summary>
    public int Length { get; }

    /// <inheritdoc/>
    public override Span<byte> GetSpan()
    {
        ObjectDisposedException.ThrowIf(start is null, this);
        return new Span<byte>(start, Length);
    }

    /// <inheritdoc/>
    public override MemoryHandle Pin(int elementIndex = 0) => new(start + elementIndex, default, this);

    /// <inheritdoc/>
    public override void Unpin()
    {
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (start is null)
        {
            return;
        }

        if (isMapped)
        {
            _ = munmap(start, (nuint)Length);
        }
        else
        {
            NativeMemory.Free(start);
        }

        start = null;
        memory.Release(Length);
    }

    [LibraryImport("libc")]
    private static partial byte* mmap(byte* address, nuint length, int protection, int flags, int file, nint offset);

    [LibraryImport("libc")]
    private static partial int munmap(byte* address, nuint length);
}
