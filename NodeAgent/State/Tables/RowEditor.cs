namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// Changes one row of a table, and keeps its bucket's index, expiry heap, digest and large values in step. Make at most one change, then
/// dispose it: that updates the directory's sums and frees the memory that the change's arguments may have pointed into.
/// </summary>
internal unsafe ref struct RowEditor
{
    private readonly ref BucketDirectory directory;
    private readonly ref TableBucket bucket;
    private readonly ReadOnlySpan<byte> key;
    private readonly BucketSums before;
    private readonly ulong hash;
    private readonly int level;
    private readonly int place;
    private TableBucket.Block left;

    /// <param name="directory">Must be allocated.</param>
    public RowEditor(ref BucketDirectory directory, ReadOnlySpan<byte> key, bool isPage)
    {
        this.directory = ref directory;
        this.key = key;
        hash = TableHash.OfKey(key);
        bucket = ref directory.Of(hash, out level);
        before = BucketSums.Of(bucket);
        place = bucket.Find(hash, key, level, isPage);
        Item = place < 0 ? null : bucket.At(place);
    }

    /// <summary>The row as it is now; null if there is none.</summary>
    public byte* Item { get; private set; }

    private readonly NativeArena Arena => directory.Arena;

    /// <summary>Removes the item at a place of the index. The caller shrinks the bucket and settles the sums.</summary>
    public static void RemoveAt(NativeArena arena, ref TableBucket bucket, int place, ulong hash, int level)
    {
        var item = bucket.At(place);
        bucket.Digest -= TableItem.Digest(item, hash);
        if (TableItem.Expires(item))
        {
            bucket.RemoveExpiry(item);
        }

        var large = LargeOf(item);
        bucket.Unlink(place, level);
        Release(arena, ref bucket, large);
    }

    /// <param name="room">The bytes by which a large value may later grow in place.</param>
    public void Set(in StoredValue value, int room)
    {
        var large = value.Bytes.Length > SegmentTable.LargeValueBytes ? LargeValue.Create(Arena, value.Bytes, room) : null;
        var valueHash = large is not null ? large->Hash : TableHash.OfValue(value.Bytes);
        bucket.Digest += TableHash.OfItem(hash, value.Kind, valueHash, value.Bytes.Length, value.ExpiresAtMs)
            - (Item is null ? UInt128.Zero : TableItem.Digest(Item, hash));
        bucket.LargeBytes += large is not null ? large->Capacity : 0;
        var size = TableItem.Size(key.Length, value.Bytes.Length, value.ExpiresAtMs != 0, large is not null);
        if (Item is not null && TableItem.Expires(Item) == (value.ExpiresAtMs != 0) && TableItem.IsLarge(Item) == (large is not null)
            && size <= TableItem.Size(Item))
        {
            Overwrite(value, large);
        }
        else
        {
            Append(value, large);
        }
    }

    /// <summary>Changes only the expiry of an existing row; 0 removes it.</summary>
    public void SetExpiry(long expiresAtMs)
    {
        var old = TableItem.Stored(Item);
        var valueHash = TableItem.ValueHash(Item);
        bucket.Digest += TableHash.OfItem(hash, old.Kind, valueHash, old.Bytes.Length, expiresAtMs)
            - TableHash.OfItem(hash, old.Kind, valueHash, old.Bytes.Length, old.ExpiresAtMs);
        if (TableItem.Expires(Item) && expiresAtMs != 0)
        {
            TableItem.SetExpiresAt(Item, expiresAtMs);
            bucket.MoveExpiry(Item);
        }
        else if (TableItem.Expires(Item) || expiresAtMs != 0)
        {
            var large = LargeOf(Item);
            if (large is not null)
            {
                // Append releases the old item's reference; this one is the new item's.
                LargeValue.AddReference(large);
                bucket.LargeBytes += large->Capacity;
            }

            Append(new StoredValue(old.Kind, old.Bytes, expiresAtMs), large);
        }
    }

    /// <summary>Changes part of a large value in place. Its hash is recomputed lazily, when the digest is read.</summary>
    public readonly bool TryOverwritePart(int offset, ReadOnlySpan<byte> part)
    {
        var large = Item is null ? null : LargeOf(Item);
        if (large is null)
        {
            return false;
        }

        var digest = TableItem.Digest(Item, hash);
        if (!LargeValue.TryOverwrite(large, offset, part))
        {
            return false;
        }

        TableItem.SetValueLength(Item, large->Bytes.Length);
        bucket.Digest += TableItem.Digest(Item, hash) - digest;
        bucket.HasStaleHashes = true;
        return true;
    }

    /// <summary>Removes an existing row.</summary>
    public void Remove()
    {
        RemoveAt(Arena, ref bucket, place, hash, level);
        bucket.MaybeShrink(Arena, level);
        Item = null;
    }

    public readonly void Dispose()
    {
        directory.Settle(before, bucket);
        left.Return(Arena);
    }

    private static LargeValue* LargeOf(byte* item) => TableItem.IsLarge(item) ? TableItem.Large(item) : null;

    private static void Release(NativeArena arena, ref TableBucket bucket, LargeValue* large)
    {
        if (large is not null)
        {
            bucket.LargeBytes -= large->Capacity;
            LargeValue.Release(arena, large);
        }
    }

    private readonly void Overwrite(in StoredValue value, LargeValue* large)
    {
        var old = LargeOf(Item);
        bucket.LiveBytes -= TableItem.Size(Item);
        TableItem.Overwrite(Item, value.Kind, value.Bytes, large);
        bucket.LiveBytes += TableItem.Size(Item);
        if (value.ExpiresAtMs != 0)
        {
            TableItem.SetExpiresAt(Item, value.ExpiresAtMs);
            bucket.MoveExpiry(Item);
        }

        Release(Arena, ref bucket, old);
    }

    /// <summary>Writes a new item at the end of the bucket's data, in place of the old one if there is any.</summary>
    private void Append(scoped in StoredValue value, LargeValue* large)
    {
        Item = bucket.Reserve(Arena, TableItem.Size(key.Length, value.Bytes.Length, value.ExpiresAtMs != 0, large is not null), out left);
        TableItem.Write(Item, hash, key, value.Kind, value.Bytes, large, value.ExpiresAtMs);
        if (place < 0)
        {
            bucket.Link(Arena, Item, hash, level);
        }
        else
        {
            var old = bucket.At(place);
            bucket.LiveBytes -= TableItem.Size(old);
            if (TableItem.Expires(old))
            {
                bucket.RemoveExpiry(old);
            }

            bucket.Relink(place, Item);
            Release(Arena, ref bucket, LargeOf(old));
        }

        if (value.ExpiresAtMs != 0)
        {
            bucket.PushExpiry(Arena, Item);
        }
    }
}
