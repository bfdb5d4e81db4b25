using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>Compares the overloads that the console predicts with those that come.</summary>
internal sealed class Predictions(ControlWorld world, WeekMeter meter)
{
    private const int Hour = 3600;

    private readonly List<(int Server, int SaidAt, double Second)> said = [];

    /// <summary>Call it after each forecast. A prediction counts once, even if it is withdrawn.</summary>
    public void Observe(ScoreBoard board)
    {
        foreach (var (node, score) in board.Members.Zip(ProductVersion.Shown(board).Nodes).Where(node => node.Second.CrossesAt is not null))
        {
            var server = Enumerable.Range(0, world.Cluster.Servers).First(server => WorldFleet.NameOf(server) == node.Member.Name);
            var second = (score.CrossesAt!.Value - world.Situation.Origin).TotalSeconds;
            var isKnown = said.Exists(other => other.Server == server && Math.Abs(other.Second - second) <= Hour);
            if (!isKnown && !meter.WasOverloadedNear(server, world.Second))
            {
                said.Add((server, world.Second, second));
            }
        }
    }

    /// <summary>Call it at the end of the week.</summary>
    public WeekScore AddTo(WeekScore score)
    {
        var (judged, peaks) = (said.FindAll(one => one.Second + Hour < world.Second), meter.Peaks().ToList());
        return score with
        {
            Predicted = judged.Count,
            CameTrue = judged.Count(one => meter.WasOverloadedNear(one.Server, one.Second)),
            Peaks = peaks.Count,
            Foreseen = peaks.Count(peak => said.Exists(one =>
                one.Server == peak.Server && Math.Abs(one.Second - peak.Start) <= Hour && one.SaidAt <= peak.Start - Hour)),
        };
    }
}
