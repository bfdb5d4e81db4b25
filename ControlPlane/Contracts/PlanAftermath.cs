using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>
/// What was measured after a plan had ended, to be held against what it promised. It grows with every look until the promise's day is over or another plan has ended.
/// Persisted as JSON, append-only fields. Times are model time.
/// </summary>
/// <param name="From">When the plan ended.</param>
/// <param name="Until">The last look.</param>
/// <param name="Peak">Highest use of a node's CPU capacity that was seen, ratio; null where none is limited.</param>
/// <param name="Balance">That ÷ the highest mean use of all nodes; null like <paramref name="Peak"/>.</param>
/// <param name="MinutesOver">Minutes of shards above the sharding threshold and of nodes outside the comfort zone, taken as they were at each look.</param>
internal sealed record PlanAftermath(DateTimeOffset From, DateTimeOffset Until, double? Peak, double? Balance, double MinutesOver)
{
    /// <summary>Highest mean use of all nodes that was seen; null in what was kept before there was this.</summary>
    public double? Mean { get; init; }

    /// <summary>How long a plan is looked at: as far as its promise reached.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromDays(1);

    /// <summary>Time that one look can stand for: of what was longer without one, nothing is known.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromHours(1);

    /// <summary>What a plan that ended at a moment has brought before anything was measured.</summary>
    public static PlanAftermath Begin(DateTimeOffset ended) => new(ended, ended, null, null, 0);

    /// <summary>Whether a look at a moment still belongs to it.</summary>
    public bool IsOpen(DateTimeOffset now) => now > Until && now <= From + Length;

    /// <summary>Adds a look: what is measured now stands for the time since the one before.</summary>
    /// <param name="board">Scores, of which only what is measured is read.</param>
    /// <param name="now">Later than <see cref="Until"/>.</param>
    public PlanAftermath Add(ScoreBoard board, DateTimeOffset now)
    {
        var capacities = board.Members.ToDictionary(m => m.Member.Id, m => m.TakesLoad ? (double)m.Member.Capacity.CpuMillicores : 0);
        var ratios = board.Nodes.Where(n => capacities[n.Node] > 0 && double.IsFinite(n.Now)).Select(n => n.Now / capacities[n.Node]).ToArray();
        var over = board.Shards.Count(s => s.Now > board.ThresholdMillicores) + ratios.Count(r => r > board.ComfortZone);
        var minutes = now - Until <= LongestGap ? (now - Until).TotalMinutes : 0;
        var next = this with { Until = now, MinutesOver = MinutesOver + (over * minutes) };
        if (ratios.Length == 0)
        {
            return next;
        }

        var (peak, mean) = (Math.Max(Peak ?? 0, ratios.Max()), Math.Max(Mean ?? 0, ratios.Average()));
        return next with { Peak = peak, Mean = mean, Balance = mean > 0 ? peak / mean : null };
    }
}
