namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>What decides the number of primaries.</summary>
internal enum CapacityLimit
{
    /// <summary>The load would fit on fewer than the configured minimum.</summary>
    Minimum,
    Cpu,
    Memory,
    Network,
    Disk,

    /// <summary>One segment exceeds a primary's limit by itself. It counts as one primary, and more do not relieve it.</summary>
    HotSlot,

    /// <summary>Fewer primaries might do, but a primary is not measured, or the load is far below its history.</summary>
    MissingEvidence,

    /// <summary>The CPU of a Valkey or Redis primary's replicas, which clients read from.</summary>
    ReplicaCpu,

    /// <summary>The CPU of a burst at this time a day or a week ago. Only resizes count it.</summary>
    PastBurst,
}

/// <summary>The cluster's demand for one resource in one step, to be packed onto equal primaries.</summary>
/// <param name="Room">What one primary offers to segments within its limit; above 0.</param>
/// <param name="Total">The mean of all segments together.</param>
internal sealed record Demand(CapacityLimit Resource, double Room, double Total)
{
    /// <summary>Segments below this share of a primary fill the gaps that larger ones leave, and are not packed one by one.</summary>
    private const double SmallShare = 0.02;

    private const int MaxPrimaries = 16_384;

    /// <summary>An even split that overloads a primary grows by this factor. One more primary would rarely take the right slots.</summary>
    private const double Growth = 1.2;

    /// <summary>The largest segments as shares of <see cref="Total"/>, descending. A segment cannot be split.</summary>
    public IReadOnlyList<float> Shares { get; init; } = [];

    /// <summary>What followers add, as a ratio of <see cref="Total"/>. It spreads evenly.</summary>
    public double Followers { get; init; }

    /// <summary>The safety margin for the errors that segments share, as a ratio of <see cref="Total"/>.</summary>
    public double SharedMargin { get; init; }

    /// <summary>The same for the segments' own errors. They average out less on one primary than in the whole cluster.</summary>
    public double OwnMargin { get; init; }

    /// <summary>Null where slots are placed by load.</summary>
    public EvenSplit? Split { get; init; }

    public bool HasHotSegment => Shares is [var largest, ..] && largest * Total > Room;

    /// <summary>A primary is overloaded at twice the size that should do. Its tenant is hidden, as it is without slot statistics.</summary>
    public bool HasHiddenHotSpot => Split?.Present is { } present && Utilisation(present.Primaries) > 1
        && present.Primaries >= 2 * LikelyEnough(Split, Packed());

    /// <summary>The demand with its safety margin, in primaries that are filled to their limit.</summary>
    public double InPrimaries() => Bound(Packed()) * (1 + Followers) / Room;

    public Demand Times(double factor) => this with { Total = Total * factor };

    /// <summary>The smallest number of primaries that holds the demand.</summary>
    public int Primaries()
    {
        var (packed, split) = (Packed(), Split);
        var likely = split is null ? packed : LikelyEnough(split, packed);
        return split?.Present?.Primaries is not { } present ? likely
            : Utilisation(present) <= 1 ? Math.Min(likely, present)
            : packed > present ? likely
            : HasHiddenHotSpot ? present : Math.Max(likely, (int)Math.Ceiling(Growth * present));
    }

    /// <summary>The load of the busiest primary as a ratio of what it may carry.</summary>
    public double Utilisation(int primaries) => Math.Max(PackedUtilisation(primaries), Split switch
    {
        null => 0,
        { Present: { } present } when present.Primaries == primaries => present.BusiestShare * Bound(primaries) / (Split.Ceiling * Room),
        _ => LikelyUtilisation(Split, primaries),
    });

    private double Bound(int primaries) => Total * (1 + Math.Sqrt((primaries * OwnMargin * OwnMargin) + (SharedMargin * SharedMargin)));

    private int Packed()
    {
        var excess = Shares.Sum(share => Math.Max(0, (share * Total) - Room));
        var count = (int)Math.Clamp(Math.Floor((Total - excess) / Room), 1, MaxPrimaries);
        while (count < MaxPrimaries && PackedUtilisation(count) > 1 + 1e-9)
        {
            count++;
        }

        return count;
    }

    // Steps of 3 % keep the search short in a large cluster.
    private int LikelyEnough(EvenSplit split, int count)
    {
        while (count < MaxPrimaries && LikelyUtilisation(split, count) > 1)
        {
            count += 1 + (count / 32);
        }

        return count;
    }

    // No size relieves a segment that exceeds a primary's room. It counts as that room, so that it asks for no endless primaries.
    private double LikelyUtilisation(EvenSplit split, int primaries)
    {
        var total = Bound(primaries);
        double[] large =
        [
            .. Shares.Select(share => Math.Min(share * total, Room) - (split.Floor * total)).TakeWhile(size => size > SmallShare * Room),
        ];
        return EvenSplit.Busiest(large, total - Shares.Sum(share => Math.Max(0, (share * total) - Room)), primaries)
            / (split.Ceiling * Room);
    }

    // The largest segment always goes to the emptiest primary.
    private double PackedUtilisation(int primaries)
    {
        var total = Bound(primaries);
        var followers = Followers * total / primaries;
        var (room, placed, busiest) = (Math.Max(0, Room - followers), total, 0.0);
        var loads = new PriorityQueue<double, double>(Enumerable.Repeat((0.0, 0.0), Math.Min(primaries, Shares.Count)));
        foreach (var size in Shares.Select(share => share * total).TakeWhile(size => size > SmallShare * Room))
        {
            // A segment that fits nowhere takes one whole primary.
            var taken = room > 0 ? Math.Min(size, room) : size;
            var load = loads.Peek() + taken;
            loads.DequeueEnqueue(load, load);
            (placed, busiest) = (placed - size + taken, Math.Max(busiest, load));
        }

        return (Math.Max(busiest, placed / primaries) + followers) / Room;
    }
}
