using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Sharding;

internal static class Overloads
{
    /// <summary>The episodes after a board's load was measured for some time.</summary>
    public static EpisodeLog Of(ScoreBoard board, int seconds = 5, EpisodeLog? before = null)
    {
        var load = LoadOf(board);
        return Enumerable.Range(0, seconds / 5)
            .Aggregate(before ?? EpisodeLog.Empty, (log, _) => EpisodeTracker.Next(log, load, board.MadeAt, TimeSpan.FromSeconds(5)));
    }

    public static ClusterLoad LoadOf(ScoreBoard board) =>
        ClusterLoad.Of(board with { Members = [.. board.Members.Select(m => m with { LatestMillicores = m.Use?.CpuMillicores })] });
}
