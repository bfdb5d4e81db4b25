using System.Buffers.Binary;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>
/// A collection seen as a sorted set. Its items have the score and the member as their key. A small set is searched linearly; a larger one
/// also keeps its fields as an index from member to score.
/// </summary>
internal readonly struct ScoredMembers(Collection set)
{
    private const int MaxUnindexedMembers = 128;
    private const int MaxUnindexedBytes = 4096;
    private const int KeyOnStack = 256;

    public bool IsIndexed => set.Fields.Tree.Root.Count > 0;

    public static ReadOnlySpan<byte> MemberOf(in Element item) => item.Key[ScoreKey.Bytes..];

    public static double ScoreOf(in Element item) => ScoreKey.Read(item.Key);

    public bool TryGetScore(ReadOnlySpan<byte> member, out double score)
    {
        score = 0;
        if (IsIndexed)
        {
            var found = set.Fields.TryGet(member, out var value);
            score = found ? ScoreKey.Read(value) : 0;
            return found;
        }

        foreach (var item in set.Items.Range(0, set.Count))
        {
            if (MemberOf(item).SequenceEqual(member))
            {
                score = ScoreOf(item);
                return true;
            }
        }

        return false;
    }

    /// <summary>-1 if there is no such member.</summary>
    public long RankOf(ReadOnlySpan<byte> member) =>
        TryGetScore(member, out var score) ? set.Items.Rank(KeyOf(member, score, stackalloc byte[KeyOnStack])) : -1;

    /// <summary>The number of members with a lower score, and optionally of those with that score.</summary>
    public long CountBelow(double score, bool orEqual)
    {
        Span<byte> key = stackalloc byte[ScoreKey.Bytes];
        ScoreKey.Write(key, score);
        BinaryPrimitives.WriteUInt64BigEndian(key, BinaryPrimitives.ReadUInt64BigEndian(key) + (orEqual ? 1UL : 0));
        return set.Items.Rank(key);
    }

    /// <summary>The same by member. As in Redis, it is meaningful only if the members are in bytewise order.</summary>
    public long CountBelow(ReadOnlySpan<byte> member, bool orEqual)
    {
        var (low, high) = (0L, set.Count);
        while (low < high)
        {
            var middle = low + ((high - low) / 2);
            var order = MemberOf(set.Items.At(middle)).SequenceCompareTo(member);
            (low, high) = order < 0 || (orEqual && order == 0) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Adds a member that the set does not have.</summary>
    public void Add(ReadOnlySpan<byte> member, double score)
    {
        Put(member, score);
        if (IsIndexed || (set.Count <= MaxUnindexedMembers && set.Bytes <= MaxUnindexedBytes))
        {
            return;
        }

        // By rank, because a change ends a cursor.
        for (var rank = 0; rank < set.Count; rank++)
        {
            var item = set.Items.At(rank);
            set.Fields.Put(MemberOf(item), item.Key[..ScoreKey.Bytes]);
        }
    }

    public void Update(ReadOnlySpan<byte> member, double oldScore, double score)
    {
        set.Items.Remove(KeyOf(member, oldScore, stackalloc byte[KeyOnStack]));
        Put(member, score);
    }

    public void Remove(ReadOnlySpan<byte> member)
    {
        if (TryGetScore(member, out var score))
        {
            set.Items.Remove(KeyOf(member, score, stackalloc byte[KeyOnStack]));
            set.Fields.Remove(member);
        }
    }

    public void Remove(RankRange range)
    {
        for (var i = 0L; i < range.Count && IsIndexed; i++)
        {
            set.Fields.Remove(MemberOf(set.Items.At(range.First + i)));
        }

        set.Items.RemoveRange(range.First, range.Count);
    }

    private static ReadOnlySpan<byte> KeyOf(scoped ReadOnlySpan<byte> member, double score, Span<byte> buffer)
    {
        var length = ScoreKey.Bytes + member.Length;
        var key = length <= buffer.Length ? buffer[..length] : new byte[length];
        ScoreKey.Write(key, score);
        member.CopyTo(key[ScoreKey.Bytes..]);
        return key;
    }

    private void Put(ReadOnlySpan<byte> member, double score)
    {
        var key = KeyOf(member, score, stackalloc byte[KeyOnStack]);
        set.Items.Put(key, []);
        if (IsIndexed)
        {
            set.Fields.Put(key[ScoreKey.Bytes..], key[..ScoreKey.Bytes]);
        }
    }
}
