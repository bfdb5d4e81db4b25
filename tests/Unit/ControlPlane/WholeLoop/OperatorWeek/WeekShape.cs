using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek;

internal enum Engine
{
    Valkey,
    Nodes,
}

/// <summary>The cluster and the week that a seed draws.</summary>
/// <param name="Size">The primaries of a Valkey cluster, each with a replica, or the number of our nodes.</param>
/// <param name="SegmentBytes">The mean size of a segment.</param>
/// <param name="CopySeconds">The time that the copy limit allows for such a segment.</param>
internal sealed record WeekShape(
    Engine Engine, DateTimeOffset Start, Mode Mode, int Size, int ShardsPerNode, long SegmentBytes, int CopySeconds, int Concurrency)
{
    public const int Segments = 64;

    public const int Millicores = 1000;

    /// <summary>The time between two polls while something happens.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromSeconds(20);

    // The clocks change in New York, in Berlin, and on Lord Howe Island by half an hour. The last two weeks have no change.
    private static readonly DateOnly[] Weeks =
    [
        new(2027, 3, 11), new(2027, 11, 4), new(2027, 3, 25), new(2027, 10, 28), new(2027, 4, 1), new(2027, 9, 30),
        new(2027, 6, 14), new(2027, 12, 28),
    ];

    public DateTimeOffset End => Start.AddDays(7);

    public static WeekShape Draw(int seed, Random random)
    {
        var engine = seed % 2 == 0 ? Engine.Valkey : Engine.Nodes;
        var start = new DateTimeOffset(random.Pick(Weeks), TimeOnly.MinValue, TimeSpan.Zero).AddMinutes(random.Next(2 * 1440));
        var mode = engine == Engine.Valkey && random.Chance(0.3) ? Mode.Watching : random.Pick(Mode.Moves, Mode.Scaling);
        var size = engine == Engine.Valkey ? 3 : random.Next(4, 6);
        return new WeekShape(
            engine, start, mode, size, random.Next(1, 3), 1_000_000L * random.Next(5, 40), random.Pick(10, 20, 30), random.Next(1, 4));
    }

    public long BytesOf(int segment) => SegmentBytes * (8 + (segment % 5)) / 10;
}
