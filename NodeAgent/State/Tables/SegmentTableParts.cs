namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// Changes of a part of a large value where it lies: a bit of a bitmap costs no copy of all of it. Its hash, and with it the digest of its bucket, is that of before until somebody asks for the digest.
/// </summary>
internal sealed unsafe partial class SegmentTable
{
    /// <summary>
    /// Overwrites a part of a large value, whose expiry stays; what lies between its end and the part becomes zeros. Costs what the part is long, or the gap.
    /// </summary>
    /// <returns>False where nothing was changed and the value has to be set whole: it is missing or not large, its block has no room for the part, or a lease holds it.</returns>
    public bool TryOverwrite(ReadOnlySpan<byte> key, int offset, ReadOnlySpan<byte> part)
    {
        BeginChange(key);
        var hash = TableHash.OfKey(key);
        var place = FindPlace(hash, key, out var bucket);
        if (place < 0 || !TableItem.IsLarge(bucket->At(place)))
        {
            return false;
        }

        var item = bucket->At(place);
        var large = TableItem.Large(item);
        var (digest, length) = (TableItem.Digest(item, hash), TableItem.ValueLength(item));
        if (!LargeValue.TryOverwrite(large, offset, part))
        {
            return false;
        }

        TableItem.SetValueLength(item, large->Bytes.Length);
        DataBytes += large->Bytes.Length - length;
        bucket->Digest += TableItem.Digest(item, hash) - digest;
        bucket->HasStaleHashes = true;
        Tell(item);
        return true;
    }

    /// <summary>Hashes what was changed in part since the bucket's digest was last asked for.</summary>
    private static void Refresh(ref TableBucket bucket)
    {
        for (var place = 0; bucket.HasStaleHashes && place < bucket.Places; place++)
        {
            var item = bucket.At(place);
            if (item is not null && TableItem.IsLarge(item) && TableItem.Large(item)->IsHashStale)
            {
                var hash = TableHash.OfKey(TableItem.Key(item));
                bucket.Digest -= TableItem.Digest(item, hash);
                TableItem.Large(item)->Rehash();
                bucket.Digest += TableItem.Digest(item, hash);
            }
        }

        bucket.HasStaleHashes = false;
    }
}
