using System.Buffers;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>
/// Replies that have not gone out yet, so that a reply whose lease turned out invalid can be taken back. Small ones lie in one array; what does not fit there follows in blocks of
/// the node's <see cref="ReplyMemory"/> and in stored values that are lent and not copied. Nothing is moved when it grows. Not safe for concurrent use.
/// </summary>
/// <param name="maxBytes">Largest reply that it takes; more is a <see cref="ReplyTooLargeException"/>.</param>
/// <param name="maxBytesBefore">Most that other replies have when the next one begins.</param>
/// <param name="memory">Of the node.</param>
internal sealed class ReplyChain(int maxBytes, int maxBytesBefore, ReplyMemory memory) : IBufferWriter<byte>, IDisposable
{
    /// <summary>Largest array, bytes: what a client may cost beside the node's limit.</summary>
    public const int MaxArrayBytes = 128 * 1024;

    /// <summary>Largest array that is kept from one use to the next, bytes: what a client costs that is owed nothing.</summary>
    private const int KeptBytes = 16 * 1024;

    private const int KeptParts = 64;
    private const int MinBlockBytes = 256 * 1024;
    private const int MaxBlockBytes = 4 * 1024 * 1024;
    private const int SmallBlockBytes = 256;

    /// <summary>What follows the array, in order.</summary>
    private readonly List<Part> parts = [];

    private byte[] array = [];

    /// <summary>Where the array's room ends; 0 while something follows it.</summary>
    private int arrayEnd;

    /// <summary>Bytes that have gone out, and the part that the next ones lie in; -1: the array.</summary>
    private int sent;
    private int sentPart = -1;

    /// <summary>Bytes in it.</summary>
    public int Length { get; private set; }

    /// <summary>Whether it holds more than its array: what counts for the node's limit.</summary>
    public bool HoldsMemory => parts.Count > 0;

    private int ArrayRoom => (int)Math.Min(array.Length, maxBytes + (long)maxBytesBefore);

    /// <inheritdoc/>
    public void Advance(int count) => Length += count;

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        var size = Math.Max(1, sizeHint);
        return arrayEnd - Length >= size ? array.AsSpan(Length) : Extend(size, anyway: false);
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => throw new NotSupportedException("Replies are written through spans.");

    /// <summary>Appends the reply of what has been executed: it is taken whatever the limits say.</summary>
    public void Write(ReadOnlySpan<byte> reply)
    {
        if (reply.Length > 0)
        {
            reply.CopyTo(arrayEnd - Length >= reply.Length ? array.AsSpan(Length) : Extend(reply.Length, anyway: true));
            Length += reply.Length;
        }
    }

    /// <summary>Appends a block that holds the reply of what has been executed, and owns it from now on.</summary>
    public void Append(ReplyBlock block, int length) => Append(new Part(block, Length, 0, block.Length, 0), length);

    /// <summary>Appends a part of a stored value without copying it. It is disposed when it has gone out, or at once where it is refused.</summary>
    /// <exception cref="ReplyTooLargeException">Over a limit.</exception>
    public void Lend(MemoryManager<byte> value, int start, int length)
    {
        try
        {
            CheckLimit(length);
            memory.Hold(length, anyway: false);
        }
        catch (ReplyTooLargeException)
        {
            ((IDisposable)value).Dispose();
            throw;
        }

        Append(new Part(value, Length, start, length, length), length);
    }

    /// <summary>The beginning of the reply that was written at this <see cref="Length"/>: at least its first line, if it has one.</summary>
    public ReadOnlySpan<byte> Peek(int start)
    {
        if (start >= Length)
        {
            return [];
        }

        var part = parts.Count - 1;
        while (part >= 0 && parts[part].Start > start)
        {
            part--;
        }

        return part < 0
            ? array.AsSpan(start, EndOf(part) - start)
            : parts[part].Owner!.GetSpan().Slice(parts[part].Offset + start - parts[part].Start, EndOf(part) - start);
    }

    /// <summary>The first bytes that have not gone out, as many as lie in one piece; empty where all have.</summary>
    public ReadOnlyMemory<byte> Unsent
    {
        get
        {
            var length = EndOf(sentPart) - sent;
            return sentPart < 0 ? array.AsMemory(sent, length) : parts[sentPart].Owner!.Memory.Slice(parts[sentPart].Offset + sent - parts[sentPart].Start, length);
        }
    }

    /// <summary>So many bytes of <see cref="Unsent"/> have gone out: their memory is given back as soon as it can be. Nothing is appended or taken back before <see cref="Clear"/>.</summary>
    public void MarkSent(int bytes)
    {
        sent += bytes;
        while (sentPart + 1 < parts.Count && EndOf(sentPart) == sent)
        {
            ReleaseSent();
            sentPart++;
        }
    }

    /// <summary>Takes back all that was written after <see cref="Length"/> was <paramref name="length"/>, between two replies.</summary>
    public void Truncate(int length)
    {
        Length = length;
        if (parts.Count == 0)
        {
            return;
        }

        while (parts.Count > 0 && parts[^1].Start >= length)
        {
            Release(parts[^1]);
            parts.RemoveAt(parts.Count - 1);
        }

        arrayEnd = parts.Count == 0 ? ArrayRoom : 0;
    }

    /// <summary>Forgets everything written, and gives back the memory.</summary>
    public void Clear()
    {
        (sent, sentPart) = (0, -1);
        Truncate(0);
        if (parts.Capacity > KeptParts)
        {
            parts.Capacity = 0;
        }

        if (array.Length > KeptBytes)
        {
            Dispose();
        }
    }

    /// <summary>Gives all memory back. It can be used again.</summary>
    public void Dispose()
    {
        (sent, sentPart) = (0, -1);
        Truncate(0);
        if (array.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(array);
        }

        array = [];
        arrayEnd = 0;
    }

    private Span<byte> Extend(int size, bool anyway)
    {
        if (!anyway)
        {
            CheckLimit(size);
        }

        if (parts.Count == 0 && Length + (long)size <= MaxArrayBytes)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(Length + size, Math.Min(MaxArrayBytes, Math.Max(1024, array.Length * 2))));
            array.AsSpan(0, Length).CopyTo(larger);
            if (array.Length > 0)
            {
                ArrayPool<byte>.Shared.Return(array);
            }

            array = larger;
            arrayEnd = ArrayRoom;
            return array.AsSpan(Length);
        }

        var last = parts.Count > 0 ? parts[^1] : default;
        if (last.Start + last.Room - Length < size)
        {
            // Behind a lent value come a few bytes, and often another one.
            var block = memory.Rent(Math.Max(size, last.LentBytes > 0 ? SmallBlockBytes : Math.Clamp(Length / 2, MinBlockBytes, MaxBlockBytes)), anyway);
            last = new Part(block, Length, 0, block.Length, 0);
            Append(last, 0);
        }

        return last.Owner!.GetSpan()[(Length - last.Start)..];
    }

    private void Append(in Part part, int length)
    {
        parts.Add(part);
        arrayEnd = 0;
        Length += length;
    }

    private void CheckLimit(int size)
    {
        if (Length + (long)size > maxBytes + (long)maxBytesBefore)
        {
            throw new ReplyTooLargeException(
                $"ERR reply exceeds the limit of {maxBytes} bytes ({ClientProtocolOptions.Section}:{nameof(ClientProtocolOptions.HardOutputBytes)}); request less data at once");
        }
    }

    private void ReleaseSent()
    {
        if (sentPart >= 0)
        {
            Release(parts[sentPart]);
            parts[sentPart] = parts[sentPart] with { Owner = null };
        }
    }

    /// <summary>Where a part's bytes end; of part -1, the array's.</summary>
    private int EndOf(int part) => part + 1 < parts.Count ? parts[part + 1].Start : Length;

    private void Release(in Part part)
    {
        if (part.Owner is not null)
        {
            ((IDisposable)part.Owner).Dispose();
            memory.Release(part.LentBytes);
        }
    }

    /// <param name="Owner">Its memory; null when that was given back.</param>
    /// <param name="Start">Bytes of the chain before it.</param>
    /// <param name="Offset">Where it begins in its memory.</param>
    /// <param name="Room">Bytes it may have.</param>
    /// <param name="LentBytes">Bytes counted for a lent value; a block counts itself.</param>
    private readonly record struct Part(MemoryManager<byte>? Owner, int Start, int Offset, int Room, int LentBytes);
}
