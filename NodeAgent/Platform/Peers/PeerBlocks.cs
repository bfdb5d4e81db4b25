using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.AspNetCore.Connections;

namespace ShardConsole.NodeAgent.Platform.Peers;

/// <summary>
/// Gives the web server's connections blocks of 32 KiB instead of 4: what a peer copies arrives a block at a time, each with calls into the kernel and a look at what has come.
/// </summary>
internal sealed class PeerBlocks : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    private const int BlockBytes = 32 << 10;

    // 8 MiB: beyond that blocks are left to the garbage collector.
    private const int MaxKept = 256;

    private readonly ConcurrentQueue<Block> free = new();

    /// <inheritdoc/>
    public override int MaxBufferSize => BlockBytes;

    /// <inheritdoc/>
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    /// <inheritdoc/>
    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(minBufferSize, BlockBytes);
        return free.TryDequeue(out var block) ? block : new Block(this);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        // The server disposes what it was given; its other connections go on with it.
    }

    private sealed class Block(PeerBlocks pool) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory { get; } = GC.AllocateUninitializedArray<byte>(BlockBytes, pinned: true);

        public void Dispose()
        {
            if (pool.free.Count < MaxKept)
            {
                pool.free.Enqueue(this);
            }
        }
    }
}
