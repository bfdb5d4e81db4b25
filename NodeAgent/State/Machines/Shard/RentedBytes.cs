using System.Buffers;

namespace ShardConsole.NodeAgent.State.Machines.Shard;

/// <summary>
/// What is written once and sent once, in memory that is used again: a bucket in fresh memory costs the system as much for clearing it as copying does. Who has sent it returns it; where
/// nobody does, it is garbage like any other.
/// </summary>
/// <param name="capacity">Bytes that will be enough, most of the time.</param>
internal sealed class RentedBytes(int capacity) : IBufferWriter<byte>
{
    private byte[] bytes = ArrayPool<byte>.Shared.Rent(capacity);
    private int used;

    /// <summary>What was written. Not to be read after <see cref="Return"/>.</summary>
    public ReadOnlyMemory<byte> Written => bytes.AsMemory(0, used);

    public static RentedBytes CopyOf(ReadOnlySpan<byte> content)
    {
        var copy = new RentedBytes(content.Length);
        copy.Write(content);
        return copy;
    }

    /// <inheritdoc/>
    public void Advance(int count) => used += count;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        var wanted = used + Math.Max(1, sizeHint);
        if (wanted > bytes.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(wanted, (int)Math.Min(2L * bytes.Length, Array.MaxLength)));
            bytes.AsSpan(0, used).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(bytes);
            bytes = larger;
        }

        return bytes.AsMemory(used);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    /// <summary>Gives the memory back. Once at most.</summary>
    public void Return()
    {
        ArrayPool<byte>.Shared.Return(bytes);
        (bytes, used) = ([], 0);
    }
}
