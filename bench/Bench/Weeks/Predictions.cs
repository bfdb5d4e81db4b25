using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>Compares the overloads that the console predicts with those that come.</summary>
internal sealed class Predictions(ControlWorld world, WeekMeter meter)
{
    private const int Hour = 3600;

    private readonly List<Warning> predictions = [];
    private readonly List<Warning> risks = [];

    /// <summary>Call it after each forecast. A prediction counts once, even if it is withdrawn.</summary>
    public void Observe(ScoreBoard board)
    {
        foreach (var (node, score) in board.Members.Zip(ProductVersion.Shown(board).Nodes))
        {
            var server = (int)node.Member.Id.Value - 1;
            Note(predictions, server, score.CrossesAt);
            Note(risks, server, ProductVersion.RiskAt(score));
        }
    }

    /// <summary>Call it at the end of the week.</summary>
    public WeekScore AddTo(WeekScore score)
    {
        var (judged, peaks) = (predictions.FindAll(one => one.Second + Hour < world.Second), meter.Peaks().ToList());
        int Named(List<Warning> warnings) => peaks.Count(peak => warnings.Exists(one =>
            one.Server == peak.Server && Math.Abs(one.Second - peak.Start) <= Hour && one.SaidAt <= peak.Start - Hour));

        return score with
        {
            Predicted = judged.Count,
            CameTrue = judged.Count(one => meter.WasOverloadedNear(one.Server, one.Second)),
            Peaks = peaks.Count,
            Foreseen = Named(predictions),
            Warned = Named([.. predictions, .. risks]),
        };
    }

    private void Note(List<Warning> warnings, int server, DateTimeOffset? at)
    {
        if (at is null)
        {
            return;
        }

        var second = (at.Value - world.Situation.Origin).TotalSeconds;
        var isKnown = warnings.Exists(other => other.Server == server && Math.Abs(other.Second - second) <= Hour);
        if (!isKnown && !meter.WasOverloadedNear(server, world.Second))
        {
            warnings.Add(new(server, world.Second, second));
        }
    }

    private sealed record Warning(int Server, int SaidAt, double Second);
}
