using System.Buffers;
using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.State.Machines.Shard;

/// <summary>What an effect does. Persisted and on the wire, append-only, never renumber.</summary>
internal enum EffectKind : byte
{
    Set = 1,
    Remove = 2,
    Clear = 3,
    RemovePage = 4,
    Patch = 5,
    PatchPage = 6,
}

/// <summary>Effects one behind the other: kind; key; for Set also value kind, expiry, value; for a patch a delta.</summary>
internal static class EffectCodec
{
    /// <summary>Longest key or value that is read.</summary>
    public const int MaxBytes = SizeLimit;

    /// <summary>What a Set takes at most beside its key and its value, for those of usual lengths.</summary>
    public const int SetBytes = 16;

    /// <summary>What a Set takes at least, which is what small keys and values take.</summary>
    public const int LeastSetBytes = 12;

    private const int SizeLimit = 512 << 20;

    public static void Set(IBufferWriter<byte> to, ReadOnlySpan<byte> key, in StoredValue value)
    {
        // In one piece: a bucket is tens of thousands of these, and each call to a writer costs as much as what it writes.
        var span = to.GetSpan(10 + (2 * WireWriter.MaxVarintBytes) + key.Length + value.Bytes.Length);
        span[0] = (byte)EffectKind.Set;
        var at = 1 + WireWriter.Varint(span[1..], (ulong)key.Length);
        key.CopyTo(span[at..]);
        at += key.Length;
        span[at++] = (byte)value.Kind;
        BinaryPrimitives.WriteInt64LittleEndian(span[at..], value.ExpiresAtMs);
        at += sizeof(long);
        at += WireWriter.Varint(span[at..], (ulong)value.Bytes.Length);
        value.Bytes.CopyTo(span[at..]);
        to.Advance(at + value.Bytes.Length);
    }

    /// <summary>Writes a patch where one can express the change, and otherwise a Set.</summary>
    public static void Change(IBufferWriter<byte> to, ReadOnlySpan<byte> key, in StoredValue value, in StoredValue old)
    {
        // Strings are never patched: they also go to nodes below command level 7, which know no patches.
        if (value.Kind == ValueKind.String || (value.Kind, value.ExpiresAtMs) != (old.Kind, old.ExpiresAtMs)
            || Math.Max(value.Bytes.Length, old.Bytes.Length) > RowDelta.MaxValueBytes)
        {
            Set(to, key, value);
            return;
        }

        Span<byte> delta = stackalloc byte[value.Bytes.Length + RowDelta.MaxOverheadBytes];
        to.U8((byte)(value.Kind == ValueKind.Page ? EffectKind.PatchPage : EffectKind.Patch));
        to.Bytes(key);
        to.Bytes(delta[..RowDelta.Encode(old.Bytes, value.Bytes, delta)]);
    }

    public static void Remove(IBufferWriter<byte> to, ReadOnlySpan<byte> key)
    {
        to.U8((byte)EffectKind.Remove);
        to.Bytes(key);
    }

    public static void RemovePage(IBufferWriter<byte> to, ReadOnlySpan<byte> name)
    {
        to.U8((byte)EffectKind.RemovePage);
        to.Bytes(name);
    }

    public static void Clear(IBufferWriter<byte> to) => to.U8((byte)EffectKind.Clear);

    /// <summary>True when the bytes are whole effects; with <paramref name="onlySets"/>, sets only.</summary>
    public static bool IsWellFormed(ReadOnlySpan<byte> effects, bool onlySets)
    {
        var reader = new WireReader(effects);
        while (!reader.AtEnd && !reader.Failed)
        {
            var kind = (EffectKind)reader.U8();
            if (kind is < EffectKind.Set or > EffectKind.PatchPage || (onlySets && kind != EffectKind.Set))
            {
                return false;
            }

            if (kind != EffectKind.Clear)
            {
                reader.Bytes(SizeLimit);
            }

            if (kind == EffectKind.Set)
            {
                reader.U8();
                reader.I64();
            }

            if (kind is EffectKind.Set or EffectKind.Patch or EffectKind.PatchPage)
            {
                reader.Bytes(SizeLimit);
            }
        }

        return !reader.Failed;
    }

    /// <summary>What well-formed sets take in a table's buckets: large values have blocks of their own.</summary>
    public static long BucketBytes(ReadOnlySpan<byte> sets)
    {
        var reader = new WireReader(sets);
        var bytes = 0L;
        while (!reader.AtEnd && !reader.Failed)
        {
            reader.U8();
            var keyLength = reader.Bytes(SizeLimit).Length;
            reader.U8();
            var (expires, valueLength) = (reader.I64() != 0, reader.Bytes(SizeLimit).Length);
            bytes += TableItem.Size(keyLength, valueLength, expires, large: valueLength > SegmentTable.LargeValueBytes);
        }

        return bytes;
    }

    /// <summary>Carries effects out on a table: those of keys whose bucket the cursor holds, and every Clear. Never decides an expiry.</summary>
    /// <exception cref="InvalidDataException">The bytes are not whole effects.</exception>
    public static void Apply(ReadOnlySpan<byte> effects, SegmentTable table, ImportCursor cursor)
    {
        var reader = new WireReader(effects);
        while (!reader.AtEnd && !reader.Failed)
        {
            var kind = (EffectKind)reader.U8();
            if (kind == EffectKind.Clear)
            {
                table.Clear();
                continue;
            }

            var key = reader.Bytes(SizeLimit);
            var held = !reader.Failed && cursor.Holds(SegmentTable.BucketOf(key, cursor.BucketCount));
            if (kind is EffectKind.Remove or EffectKind.RemovePage)
            {
                if (held)
                {
                    table.RemoveRow(key, isPage: kind == EffectKind.RemovePage);
                }

                continue;
            }

            if (kind is EffectKind.Patch or EffectKind.PatchPage)
            {
                var delta = reader.Bytes(SizeLimit);
                if (held)
                {
                    Patch(table, key, isPage: kind == EffectKind.PatchPage, delta);
                }

                continue;
            }

            var valueKind = (ValueKind)reader.U8();
            var expiresAtMs = reader.I64();
            var value = reader.Bytes(SizeLimit);
            if (held && !reader.Failed)
            {
                table.SetRow(key, valueKind, value, expiresAtMs);
            }
        }

        if (reader.Failed)
        {
            throw new InvalidDataException($"{effects.Length} bytes of effects end in the middle of one: the entry was checked before it was proposed, so it is damaged.");
        }
    }

    /// <summary>A row that differs from the source's stays as it is. The digests then differ, and the source resends its bucket.</summary>
    private static void Patch(SegmentTable table, ReadOnlySpan<byte> key, bool isPage, ReadOnlySpan<byte> delta)
    {
        Span<byte> value = stackalloc byte[RowDelta.MaxValueBytes];
        if (table.TryGetRow(key, isPage, out var old) && RowDelta.TryDecode(old.Bytes, delta, value, out var length))
        {
            table.SetRow(key, old.Kind, value[..length], old.ExpiresAtMs);
        }
    }
}
