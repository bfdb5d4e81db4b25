using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>The predicted CPU overloads that are certain enough for an incident.</summary>
internal static class LikelyOverloads
{
    /// <summary>A forecast is unreliable below this confidence, or above this relative error.</summary>
    private const double MinConfidence = 0.5, MaxError = 0.1;

    /// <summary>The names of the shards and nodes.</summary>
    public static HashSet<string> Of(ScoreBoard board)
    {
        var expected = Evaluation.Of(new PlanningInput(board.MadeAt, board, []));
        return [.. expected.HotSpots(board.Field.StepCount).Where(spot => spot.Resource is null && IsLikely(expected, spot))
            .Select(s => s.Name)];
    }

    // An unreliable forecast counts only by its mean, which has to be clearly over the limit if it is distant.
    private static bool IsLikely(Evaluation expected, Subject spot)
    {
        var (board, load) = (expected.Model.Input.Scores, expected.SumOf(spot));
        var near = board.Field.StepsBefore(board.MadeAt + Planner.Near);
        var confidence = spot.IsNode ? board.Nodes[spot.Owner].Confidence : board.Shards[spot.Owner].Confidence;
        bool IsLikelyIn(int step)
        {
            var isReliable = confidence >= MinConfidence && load.Sd(step) <= MaxError * load.Mean(step);
            return isReliable || load.Mean(step) > (step < near ? 1 : 1 + PlanLimits.Far) * spot.Limit;
        }

        return Enumerable.Range(0, board.Field.StepCount).Where(step => expected.Likely(spot, step) > spot.Limit).Any(IsLikelyIn);
    }
}
