using System.Buffers;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>What a writing command changes: one segment's table at the group's time of its entry.</summary>
internal readonly ref struct WriteContext(SegmentTable table, long nowMs) : IKeyContext
{
    public SegmentTable Table { get; } = table;

    /// <summary>The group's time, Unix milliseconds; the same on every replica.</summary>
    public long NowMs { get; } = nowMs;

    /// <summary>The value of a key; false where it is absent. An expired key is removed first: what a write meets expired is gone for good.</summary>
    public bool TryGet(ReadOnlySpan<byte> key, out StoredValue value)
    {
        if (!Table.TryGet(key, out value))
        {
            return false;
        }

        if (value.ExpiresAtMs == 0 || value.ExpiresAtMs > NowMs)
        {
            return true;
        }

        LazyExpiry.Remove(Table, key);
        value = default;
        return false;
    }

    /// <inheritdoc/>
    public Collection? Open(ReadOnlySpan<byte> key, ValueKind kind, RespWriter reply)
    {
        if (TryGet(key, out var value) && value.Kind != kind)
        {
            reply.Error(Errors.WrongType);
            return null;
        }

        return Collection.Edit(Table, key, kind, value, NowMs);
    }

    /// <inheritdoc/>
    public bool TryCharge(Collection collection, long elements) => true;

    /// <summary>An empty collection that replaces the key's value and expiry when it is saved.</summary>
    public Collection Create(ReadOnlySpan<byte> key, ValueKind kind, long expiresAtMs = 0) =>
        Collection.Create(Table, key, kind, expiresAtMs, NowMs);

    /// <summary>Overwrites a part of a string, which may begin behind its end: there are zeros between them then. A large one is changed where it lies, where that is possible.</summary>
    /// <param name="old">As <see cref="TryGet"/> answered it; nothing where the key is absent.</param>
    /// <returns>The string's length now.</returns>
    public int Overwrite(ReadOnlySpan<byte> key, in StoredValue old, int offset, ReadOnlySpan<byte> part)
    {
        var before = old.Bytes.Length;
        var length = Math.Max(before, offset + part.Length);
        if (before > SegmentTable.LargeValueBytes && Table.TryOverwrite(key, offset, part))
        {
            return length;
        }

        var rented = ArrayPool<byte>.Shared.Rent(length);
        var value = rented.AsSpan(0, length);
        old.Bytes.CopyTo(value);
        value[before..].Clear();
        part.CopyTo(value[offset..]);

        // What has grown will grow again: with room of an eighth each byte is copied a few times at most, however small the parts are.
        Table.Set(key, ValueKind.String, value, old.ExpiresAtMs, room: before > 0 && length > before ? length / 8 : 0);
        ArrayPool<byte>.Shared.Return(rented);
        return length;
    }

    /// <summary>Whether the key is there.</summary>
    public bool Has(ReadOnlySpan<byte> key) => TryGet(key, out _);
}
