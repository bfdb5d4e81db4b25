using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>The score of segment 4, and of no other.</summary>
internal sealed class FakeScores : IScoreQueries
{
    /// <summary>Why it is scored by what was measured; null: by its forecast.</summary>
    public string? ReactiveReason { get; set; }

    public ScoreBreakdown? Breakdown(SegmentId segment) => segment.Value == 4
        ? new ScoreBreakdown(
            segment, new ScorePart(100, 20, 2), new ScorePart(10, 60, 0.6), new ScorePart(5, 1, 0.005), new ScorePart(0, 0.5, 0), 3, 1, 0.395, 4, 3.5, null, 0.8, 120, 9000, 4000, 21000, ReactiveReason is null, ReactiveReason is not null, ReactiveReason)
        : null;
}
