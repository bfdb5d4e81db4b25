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
}

/// <summary>The cluster's demand for one resource in one step, to be packed onto equal primaries.</summary>
/// <param name="Room">What one primary offers to segments within its limit; above 0.</param>
/// <param name="Total">The mean of all segments together.</param>
internal sealed record Demand(CapacityLimit Resource, double Room, double Total)
{
    /// <summary>Segments below this share of a primary fill the gaps that larger ones leave, and are not packed one by one.</summary>
    private const double SmallShare = 0.02;

    private const int MaxPrimaries = 16_384;

    /// <summary>The largest segments as shares of <see cref="Total"/>, descending. A segment cannot be split.</summary>
    public IReadOnlyList<float> Shares { get; init; } = [];

    /// <summary>What followers add, as a ratio of <see cref="Total"/>. It spreads evenly.</summary>
    public double Followers { get; init; }

    /// <summary>The safety margin for the errors that segments share, as a ratio of <see cref="Total"/>.</summary>
    public double SharedMargin { get; init; }

    /// <summary>The same for the segments' own errors. They average out less on one primary than in the whole cluster.</summary>
    public double OwnMargin { get; init; }

    public bool HasHotSegment => Shares is [var largest, ..] && largest * Total > Room;

    public Demand Times(double factor) => this with { Total = Total * factor };

    /// <summary>The smallest number of primaries that holds the demand.</summary>
    public int Primaries()
    {
        var excess = Shares.Sum(share => Math.Max(0, (share * Total) - Room));
        var count = (int)Math.Clamp(Math.Floor((Total - excess) / Room), 1, MaxPrimaries);
        while (count < MaxPrimaries && Utilisation(count) > 1 + 1e-9)
        {
            count++;
        }

        return count;
    }

    /// <summary>The load of the busiest primary as a ratio of its room, if the largest segment always goes to the emptiest one.</summary>
    public double Utilisation(int primaries)
    {
        var total = Total * (1 + Math.Sqrt((primaries * OwnMargin * OwnMargin) + (SharedMargin * SharedMargin)));
        var followers = Followers * total / primaries;
        var (room, placed, busiest) = (Math.Max(0, Room - followers), total, 0.0);
        var loads = new PriorityQueue<double, double>(Enumerable.Repeat((0.0, 0.0), Math.Min(primaries, Shares.Count)));
        foreach (var size in Shares.Select(share => share * total).TakeWhile(size => size > SmallShare * Room))
        {
            // A segment that fits nowhere takes one whole primary.
            var taken = room > 0 ? Math.Min(size, room) : size;
            var load = loads.Dequeue() + taken;
            loads.Enqueue(load, load);
            (placed, busiest) = (placed - size + taken, Math.Max(busiest, load));
        }

        return (Math.Max(busiest, placed / primaries) + followers) / Room;
    }
}
