using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>Follows the plans that wait for a person: how long each waits, and what it predicts.</summary>
internal sealed class Proposals(ControlWorld world, WeekMeter meter)
{
    private readonly Dictionary<string, int> waitingSince = [];
    private readonly List<double> lives = [];
    private readonly List<(int Server, double Second)> predictions = [];

    public void Observe(IReadOnlyList<StoredPlan> proposed)
    {
        foreach (var (id, since) in waitingSince.Where(waiting => proposed.All(plan => plan.Id != waiting.Key)).ToList())
        {
            lives.Add((world.Second - since) / 60.0);
            waitingSince.Remove(id);
        }

        foreach (var plan in proposed.Where(plan => waitingSince.TryAdd(plan.Id, world.Second)))
        {
            NotePrediction(plan);
        }
    }

    /// <summary>Call it at the end of the week, which also ends the life of a waiting plan.</summary>
    public WeekScore AddTo(WeekScore score)
    {
        Observe([]);
        var judged = predictions.FindAll(prediction => prediction.Second < world.Second);
        return score with
        {
            Lives = lives,
            Predicted = judged.Count,
            CameTrue = judged.Count(p => meter.WasOverloadedNear(p.Server, p.Second)),
        };
    }

    private void NotePrediction(StoredPlan plan)
    {
        if (plan.Findings.Causes is not [{ Kind: FindingKind.Overload, Basis: FindingBasis.Forecast } finding, ..])
        {
            return;
        }

        var server = Enumerable.Range(0, world.Cluster.Servers).FirstOrDefault(server => WorldFleet.NameOf(server) == finding.Subject, -1);
        if (server >= 0 && !meter.IsOverloaded(server))
        {
            predictions.Add((server, (finding.At - world.Situation.Origin).TotalSeconds));
        }
    }
}
