using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Gives <see cref="StartGate"/> the cluster, the settings and the time of this moment. Safe for concurrent use.</summary>
internal sealed class PlanGates(IFleet fleet, SettingsStore settings, PlanStore plans, ModelClock clock)
{
    private static readonly GateVerdict JustQueued = new GateVerdict.Hold(new(PlanWaitKind.MigrationQueued, "the move was just queued"));

    public StartGate Of(Mandate mandate) => new(fleet.State, settings.Now, clock.GetUtcNow(), mandate);

    public async Task<StartGate> OfAsync(StoredPlan plan, CancellationToken cancellation) => Of(await MandateAsync(plan, cancellation));

    /// <summary>
    /// The gate for an engine's own queue. Only the plans are read now; the cluster, the settings and the time are read when the returned
    /// function is called, so use it for one decision.
    /// </summary>
    /// <param name="hashes">The plans of the queued moves. A move without a stored plan, such as a rollback, needs no approval.</param>
    public async Task<Func<string, Move, GateVerdict>> ForQueueAsync(IEnumerable<string> hashes, CancellationToken cancellation)
    {
        await settings.ResolveDoubtAsync(cancellation);
        var verdicts = new Dictionary<string, Func<Move, GateVerdict>>();
        foreach (var hash in hashes.Distinct())
        {
            verdicts[hash] = await VerdictsAsync(hash, cancellation);
        }

        return (hash, move) => verdicts.TryGetValue(hash, out var verdictOf) ? verdictOf(move) : JustQueued;
    }

    private async Task<Func<Move, GateVerdict>> VerdictsAsync(string hash, CancellationToken cancellation)
    {
        if (await plans.FindAsync(hash, cancellation) is not { } plan)
        {
            return move => Of(Mandate.Direct(move with { Number = 1 })).ForAction(1);
        }

        if (plan.Damage is { } damage)
        {
            return _ => new GateVerdict.Lapsed(damage);
        }

        var mandate = await MandateAsync(plan, cancellation);
        var gate = new Lazy<StartGate>(() => Of(mandate));
        return move => gate.Value.ForAction(move.Number);
    }

    private async Task<Mandate> MandateAsync(StoredPlan plan, CancellationToken cancellation) =>
        plan.Findings.PartOf is { } id && await plans.FindAsync(id, cancellation) is { } resize
            ? plan.Mandate with { Resize = resize.Mandate }
            : plan.Mandate;
}
