namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>Holds the encoded commands of a connection's writes in flight, so that a write allocates nothing of its own.</summary>
internal sealed class CommandBuffer
{
    /// <summary>The most that an idle connection keeps.</summary>
    private const int MaxBytes = 16 << 10;

    private const int MinBytes = 256;

    private byte[] bytes = [];
    private int used;

    /// <summary>Room for one command, with undefined content. It stays untouched until <see cref="Reset"/>.</summary>
    public Memory<byte> Take(int length)
    {
        if (length > MaxBytes / 4)
        {
            return GC.AllocateUninitializedArray<byte>(length);
        }

        if (bytes.Length - used < length)
        {
            // Earlier commands keep the old array alive for as long as they need it.
            bytes = GC.AllocateUninitializedArray<byte>(Math.Clamp(Math.Max(bytes.Length * 2, length), MinBytes, MaxBytes));
            used = 0;
        }

        used += length;
        return bytes.AsMemory(used - length, length);
    }

    /// <summary>No command is in use any more.</summary>
    public void Reset() => used = 0;
}
