using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace ShardConsole.ControlPlane.Contracts.Maps;

/// <summary>The history of the shard map. Safe for concurrent use.</summary>
internal interface IMapHistory
{
    /// <summary>Read it once per request.</summary>
    MapTimeline Timeline { get; }
}

/// <summary>
/// The shard map over model time. Immutable. Time that was not observed has an assumed map: the first one before the record begins, and
/// otherwise the last one that was seen.
/// </summary>
/// <param name="Latest">The map after all versions.</param>
/// <param name="Versions">Strictly ascending by time. The first one has no deltas, and only says when the record begins.</param>
/// <param name="SeenUntil">The latest observation.</param>
internal sealed record MapTimeline(MapSnapshot Latest, ImmutableArray<MapVersion> Versions, DateTimeOffset SeenUntil)
{
    /// <summary>How long after <see cref="SeenUntil"/> the map still counts as observed.</summary>
    public TimeSpan Grace { get; init; }

    /// <summary>When the record begins; null if nothing is recorded.</summary>
    public DateTimeOffset? Start => Versions.IsEmpty ? null : Versions[0].At;

    /// <summary>The time of the latest version; null if nothing is recorded.</summary>
    public DateTimeOffset? ChangedAt => Versions.IsEmpty ? null : Versions[^1].At;

    /// <summary>A timeline without a record, which assumes one map for all time.</summary>
    public static MapTimeline Assuming(MapSnapshot map) => new(map, [], default);

    public MapSnapshot At(DateTimeOffset time) => new MapCursor(this, time).ToSnapshot();

    /// <summary>The versions after <paramref name="from"/>, up to and including <paramref name="to"/>.</summary>
    public ReadOnlySpan<MapVersion> Between(DateTimeOffset from, DateTimeOffset to) =>
        to <= from ? [] : Versions.AsSpan()[CountUntil(from)..CountUntil(to)];

    /// <summary>Whether the map of any part of a period was not observed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool IsAssumed(DateTimeOffset from, DateTimeOffset to)
    {
        if (Versions.IsEmpty || from < Start || to - SeenUntil > Grace)
        {
            return true;
        }

        for (var i = CountUntil(from); i < Versions.Length && Versions[i - 1].At < to; i++)
        {
            if (Versions[i].UnobservedSince < to)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a column has load under an assumed map. The column in which the record begins counts only if there is load before it, and
    /// the one in which it ends does not count: load is measured only while the cluster is observed.
    /// </summary>
    public bool IsAssumed(SegmentMatrix load, int column)
    {
        var (from, to) = (load.Starts[column], load.Starts[column] + load.Spans[column]);
        if (from < Start && Start < to && column > 0 && !HasLoad(column - 1))
        {
            from = Versions[0].At;
        }

        if (from - SeenUntil <= Grace && to > SeenUntil)
        {
            to = SeenUntil;
        }

        return IsAssumed(from, to) && HasLoad(column);

        bool HasLoad(int c) => Array.Exists(load.Values[c], float.IsFinite);
    }

    /// <summary>Without the versions that had been replaced by <paramref name="time"/>.</summary>
    public MapTimeline Since(DateTimeOffset time)
    {
        var first = CountUntil(time) - 1;
        return first <= 0 ? this : this with { Versions = [new MapVersion(Versions[first].At, [], []), .. Versions[(first + 1)..]] };
    }

    /// <summary>The number of versions at or before a time.</summary>
    public int CountUntil(DateTimeOffset time)
    {
        var found = Versions.AsSpan().BinarySearch(new Moment(time));
        return found >= 0 ? found + 1 : ~found;
    }

    private readonly struct Moment(DateTimeOffset time) : IComparable<MapVersion>
    {
        public int CompareTo(MapVersion? other) => time.CompareTo(other!.At);
    }
}
