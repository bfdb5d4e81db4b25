namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>What eviction needs of a table's buckets. None of it changes the table's content.</summary>
internal sealed unsafe partial class SegmentTable
{
    /// <summary>Null unless this replica leads under an LRU or LFU policy.</summary>
    public KeyUsage? Usage { get; set; }

    /// <summary>Whether rows were removed since the last complete <see cref="Compact"/>.</summary>
    public bool MayCompact { get; private set; }

    /// <summary>A key with an expiry, each equally likely, chosen by the given random bits. False if there is none.</summary>
    public bool TryRandomExpiringKey(ulong random, out ReadOnlySpan<byte> key)
    {
        key = default;
        if (ExpiringCount == 0)
        {
            return false;
        }

        var rank = (long)Math.BigMul(TableHash.Next(ref random), (ulong)ExpiringCount, out _);
        var hash = 0UL;
        ref var bucket = ref BucketOf(hash, out var bucketLevel);
        while (rank >= bucket.Expiring)
        {
            rank -= bucket.Expiring;
            hash = EndOf(hash, bucketLevel) + 1;
            bucket = ref BucketOf(hash, out bucketLevel);
        }

        key = TableItem.Key(bucket.ExpiringAt((int)rank));
        return true;
    }

    /// <summary>
    /// Moves buckets into smaller blocks where they fit. A removal alone frees nothing until three quarters of a block are unused.
    /// </summary>
    /// <param name="budgetBytes">The bytes that may still be copied; it stops once they are spent.</param>
    public void Compact(ref long budgetBytes)
    {
        BeginChange();
        for (var hash = 0UL; current is not null;)
        {
            if (budgetBytes <= 0)
            {
                return;
            }

            ref var bucket = ref BucketOf(hash, out var bucketLevel);
            var before = Account.Of(bucket);
            budgetBytes -= bucket.Compact(arena);
            Settle(before, bucket);
            hash = EndOf(hash, bucketLevel) + 1;
            if (hash == 0)
            {
                break;
            }
        }

        MayCompact = false;
    }

    private void Touch(byte* item)
    {
        if (Usage is { } usage && !TableItem.IsPage(item))
        {
            usage.Touch(TableItem.Key(item), Count);
        }
    }
}

/// <summary>The bucket's part of <see cref="SegmentTable.TryRandomExpiringKey"/> and <see cref="SegmentTable.Compact"/>.</summary>
internal unsafe partial struct TableBucket
{
    /// <summary>The item at a place of the expiry heap.</summary>
    public readonly byte* ExpiringAt(int place) => data + ((long)heap[place].Units << UnitShift);

    /// <summary>Returns the bytes that it copied.</summary>
    public int Compact(NativeArena arena)
    {
        var wanted = DataRoom(LiveBytes);
        var needed = wanted > NativeArena.MaxSlabBlockBytes ? wanted + (wanted / 8) : NativeArena.SizeOf(NativeArena.ClassOf(wanted));
        if (needed >= dataCapacity)
        {
            return 0;
        }

        MoveData(arena, 0).Return(arena);
        return LiveBytes;
    }
}
