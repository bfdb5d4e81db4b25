using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>
/// Plans whose turn throws what nobody expected. Such a plan must not keep the others waiting: it is tried again each turn, and fails by itself, with the reason, when that does not help.
/// </summary>
internal sealed partial class RolloutDriver
{
    private readonly Dictionary<string, int> faulty = [];

    private async Task ApartAsync(StoredPlan plan, Func<StoredPlan, CancellationToken, Task> turn, CancellationToken cancellation)
    {
        try
        {
            await turn(plan, cancellation);
            faulty.Remove(plan.Id);
        }
        catch (Exception e) when (OwnFault.Is(e, cancellation))
        {
            var turns = faulty[plan.Id] = faulty.GetValueOrDefault(plan.Id) + 1;
            if (turns == 1)
            {
                Faulted(log, plan.Id, e);
            }

            if (turns >= options.MaxFaultyTurns)
            {
                faulty.Remove(plan.Id);
                await GiveUpAsync(plan.Id, OwnFault.Words(e), cancellation);
            }
        }
    }

    // What it has under way is taken back by the next turns.
    private async Task FailDamagedAsync(StoredPlan plan, CancellationToken cancellation) =>
        await plans.ChangeAsync(plan, PlanState.Failed, clock.GetUtcNow(), By, plan.Damage!, null, cancellation);

    // The turn may have changed the plan before it threw, so it is read again.
    private async Task GiveUpAsync(string id, string fault, CancellationToken cancellation)
    {
        if (await plans.FindAsync(id, cancellation) is not { } plan)
        {
            return;
        }

        if (!plan.State.IsEnded())
        {
            // What is under way is taken back by the next turns, as where a person stops the plan.
            await plans.ChangeAsync(plan, PlanState.Failed, clock.GetUtcNow(), By, $"the rollout failed: {fault}. See the control plane's log", null, cancellation);
            return;
        }

        // Not even winding it down works: the cluster ends what is under way, and nobody follows it here any more.
        foreach (var row in plan.Moves.Where(m => m.Outcome is null))
        {
            await EndAsync(plan, row, $"no longer followed: {fault}", cancellation);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The rollout of plan {Plan} failed and will be retried; other plans continue")]
    private static partial void Faulted(ILogger logger, string plan, Exception exception);
}
