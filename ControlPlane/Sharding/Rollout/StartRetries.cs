using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Counts the refusals to start each action. Attempts are counted instead of time, so a hold uses none of them up.</summary>
internal sealed class StartRetries(int maxTries)
{
    /// <summary>An action that waits for other work in the cluster gets this many times the attempts.</summary>
    public const int QueuedFactor = 30;

    private readonly Dictionary<MoveId, (int Used, FleetAnswer Answer)> refused = [];

    /// <summary>Records a refusal. Returns whether the action may be tried again.</summary>
    public bool MayRetry(MoveId id, FleetAnswer answer)
    {
        if (answer.Retry == Retry.Never)
        {
            return false;
        }

        // The first wording of a refusal is kept, since its figures change with every poll.
        var shown = refused.TryGetValue(id, out var before) && before.Answer.Code == answer.Code ? before.Answer : answer;
        var used = before.Used + (answer.Retry == Retry.Queued ? 1 : QueuedFactor);
        refused[id] = (used, shown);
        return used < maxTries * QueuedFactor;
    }

    public void Forget(MoveId id) => refused.Remove(id);

    /// <summary>The refusal of a plan's first action that is being retried; null if there is none.</summary>
    public PlanWait? WaitOf(string plan) => refused.Where(entry => entry.Key.PlanHash == plan).OrderBy(entry => entry.Key.Number)
        .Select(entry => WaitOf(entry.Key.Number, entry.Value.Answer)).FirstOrDefault();

    private static PlanWait WaitOf(int number, FleetAnswer answer) =>
        new(PlanWaitKind.Refused, $"the cluster has not accepted move {number}: {answer.Detail ?? answer.Code}") { Refusal = answer.Code };
}
