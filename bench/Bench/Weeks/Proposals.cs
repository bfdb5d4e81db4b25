using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>Measures how long each plan waits for a person.</summary>
internal sealed class Proposals(ControlWorld world)
{
    private readonly Dictionary<string, int> waitingSince = [];
    private readonly List<double> lives = [];

    public void Observe(IReadOnlyList<StoredPlan> proposed)
    {
        foreach (var (id, since) in waitingSince.Where(waiting => proposed.All(plan => plan.Id != waiting.Key)).ToList())
        {
            lives.Add((world.Second - since) / 60.0);
            waitingSince.Remove(id);
        }

        foreach (var plan in proposed)
        {
            waitingSince.TryAdd(plan.Id, world.Second);
        }
    }

    /// <summary>Call it at the end of the week, which also ends the life of a waiting plan.</summary>
    public WeekScore AddTo(WeekScore score)
    {
        Observe([]);
        return score with { Lives = lives };
    }
}
