using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A plan's measured results, for comparison with its predictions. Updated for a day, or until another plan ends. Times are model time.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="From">When the plan ended.</param>
/// <param name="Until">The last measurement.</param>
/// <param name="Peak">Highest CPU utilisation of any node, as a ratio; null if no node has a CPU limit.</param>
/// <param name="Balance">Imbalance: the peak ÷ the highest average utilisation; null if the peak is.</param>
/// <param name="MinutesOver">Sampled minutes in which any shard or node exceeded its limit.</param>
internal sealed record PlanAftermath(DateTimeOffset From, DateTimeOffset Until, double? Peak, double? Balance, double MinutesOver)
{
    /// <summary>Highest average utilisation of all nodes; null in records of older versions.</summary>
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
        var over = board.Shards.Any(s => s.Now > board.ThresholdMillicores) || ratios.Any(r => r > board.ComfortZone);
        var minutes = now - Until <= LongestGap ? (now - Until).TotalMinutes : 0;
        var next = this with { Until = now, MinutesOver = MinutesOver + (over ? minutes : 0) };
        if (ratios.Length == 0)
        {
            return next;
        }

        var (peak, mean) = (Math.Max(Peak ?? 0, ratios.Max()), Math.Max(Mean ?? 0, ratios.Average()));
        return next with { Peak = peak, Mean = mean, Balance = mean > 0 ? peak / mean : null };
    }
}
