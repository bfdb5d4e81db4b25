namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Joins the scores of one outlook under several maps, for a map that changes within the horizon.</summary>
internal static class StagedScores
{
    /// <param name="perStep">The board that applies in each step. All have the same shards and nodes.</param>
    public static ScoreBoard Join(IReadOnlyList<ScoreBoard> perStep)
    {
        var last = perStep[^1];
        return ReferenceEquals(perStep[0], last) ? last : last with
        {
            Shards = [.. last.Shards.Select((shard, i) => Of(last, shard, [.. perStep.Select((b, step) => b.Shards[i].PerStep[step])]))],
            Nodes = [.. last.Nodes.Select((node, i) => Of(last, i, node, [.. perStep.Select((b, step) => b.Nodes[i].PerStep[step])]))],
        };
    }

    private static ShardScore Of(ScoreBoard board, ShardScore shard, double[] scores)
    {
        var peak = Scorer.PeakStep(scores, scores.Length);
        var (crossesAt, minutes) = Scorer.Over(board.Field, scores, board.ThresholdMillicores);
        return shard with
        {
            PerStep = scores,
            Peak = scores[peak],
            PeakAt = board.Field.Starts[peak],
            CrossesAt = crossesAt,
            MinutesOver = minutes,
        };
    }

    private static NodeScore Of(ScoreBoard board, int index, NodeScore node, double[] scores)
    {
        var capacity = board.Members[index].Member.Capacity.CpuMillicores is > 0 and var stated ? stated : double.NaN;
        var peak = Scorer.PeakStep(scores, scores.Length);
        var (crossesAt, minutes) = Scorer.Over(board.Field, scores, board.ComfortZone * capacity);
        return node with
        {
            PerStep = scores,
            Peak = scores[peak],
            PeakRatio = scores[peak] / capacity,
            PeakAt = board.Field.Starts[peak],
            CrossesAt = crossesAt,
            MinutesOver = minutes,
        };
    }
}
