namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// A value over <see cref="SegmentTable.LargeValueBytes"/> in a block of its own, counted, so that it can be sent without holding the segment's lock.
/// The table holds one reference, each <see cref="LargeValueLease"/> one; its bytes change only while the table's is the only one.
/// </summary>
internal unsafe struct LargeValue
{
    private long capacity;
    private long length;
    private UInt128 hash;
    private int references;
    private bool isHashStale;

    /// <summary>Where the bytes begin.</summary>
    private const int HeaderBytes = 64;

    /// <summary>Hash of the bytes, kept so that they need not be read again; that of earlier ones where <see cref="IsHashStale"/>.</summary>
    public readonly UInt128 Hash => hash;

    /// <summary>Bytes were changed since they were hashed.</summary>
    public readonly bool IsHashStale => isHashStale;

    /// <summary>Bytes rented for it.</summary>
    public readonly long Capacity => capacity;

    public readonly ReadOnlySpan<byte> Bytes
    {
        get
        {
            fixed (LargeValue* self = &this)
            {
                return new ReadOnlySpan<byte>((byte*)self + HeaderBytes, (int)length);
            }
        }
    }

    /// <summary>Copies a value into a block of its own, with one reference.</summary>
    /// <param name="room">Bytes that it may grow by without being copied. The system gives no memory for what is never written.</param>
    public static LargeValue* Create(NativeArena arena, ReadOnlySpan<byte> bytes, int room)
    {
        var block = arena.Rent(HeaderBytes + (long)bytes.Length + room, out var capacity);
        var large = (LargeValue*)block;
        *large = new LargeValue { capacity = capacity, length = bytes.Length, hash = TableHash.OfValue(bytes), references = 1 };
        bytes.CopyTo(new Span<byte>(block + HeaderBytes, bytes.Length));
        return large;
    }

    /// <summary>Overwrites a part, with zeros between the end and the part where it begins behind that. False, and nothing is changed: no room for it, or somebody else reads the value. Under the segment's lock.</summary>
    public static bool TryOverwrite(LargeValue* large, int offset, ReadOnlySpan<byte> part)
    {
        // Others come to a reference only under the lock that is held now.
        if (Volatile.Read(ref large->references) != 1 || HeaderBytes + (long)offset + part.Length > large->capacity)
        {
            return false;
        }

        var start = (byte*)large + HeaderBytes;
        if (offset > large->length)
        {
            new Span<byte>(start + large->length, (int)(offset - large->length)).Clear();
        }

        part.CopyTo(new Span<byte>(start + offset, part.Length));
        large->length = Math.Max(large->length, offset + part.Length);
        large->isHashStale = true;
        return true;
    }

    /// <summary>Hashes the bytes as they are now.</summary>
    public void Rehash() => (hash, isHashStale) = (TableHash.OfValue(Bytes), false);

    /// <summary>Takes one more reference; the caller knows that one is held.</summary>
    public static void AddReference(LargeValue* large) => Interlocked.Increment(ref large->references);

    /// <summary>Gives one reference back; the last one frees the block. Any thread.</summary>
    public static void Release(NativeArena arena, LargeValue* large)
    {
        if (Interlocked.Decrement(ref large->references) == 0)
        {
            arena.Return((byte*)large, large->capacity);
        }
    }
}
