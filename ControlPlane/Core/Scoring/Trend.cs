namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A steady rise. It has to show in each of three consecutive intervals, so a move or a bulk load is none.</summary>
/// <param name="Reach">How far ahead the evidence carries.</param>
internal sealed record Trend(double PerSecond, TimeSpan Reach)
{
    public const int Intervals = 3;

    /// <summary>A rise is expected to continue for this many times as long as it has been observed.</summary>
    private const double Leverage = 10;

    /// <summary>Null unless the value rises steadily.</summary>
    /// <param name="points">The ends of the intervals, oldest first.</param>
    public static Trend? Of(IReadOnlyList<(DateTimeOffset At, double Value)> points)
    {
        var slopes = points.Zip(points.Skip(1), (from, to) => (to.Value - from.Value) / (to.At - from.At).TotalSeconds).ToList();
        if (slopes.Count < Intervals || !(slopes.Min() > Math.Abs(slopes.Average()) / Leverage))
        {
            return null;
        }

        // A rise that slows down may be levelling off.
        return new Trend(Math.Min(slopes[^1], slopes.Order().ElementAt(slopes.Count / 2)), Leverage * (points[^1].At - points[0].At));
    }

    /// <summary>The time in which it uses up the room; null if that is unknown, or beyond its reach.</summary>
    public TimeSpan? Until(double? room) =>
        room / PerSecond is { } seconds && seconds <= Reach.TotalSeconds ? TimeSpan.FromSeconds(Math.Max(0, seconds)) : null;
}
