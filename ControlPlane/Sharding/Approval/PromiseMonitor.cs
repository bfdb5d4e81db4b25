using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Drives <see cref="PromiseCheck"/> for every plan that has started, and stores its results. Safe for concurrent use.</summary>
internal sealed class PromiseMonitor(PlanStore plans, LoadIntake intake, ModelClock clock) : IPromises, IDisposable
{
    /// <summary>After three of its time constants, a moving mean has followed 95 % of a change.</summary>
    private const int TimeConstants = 3;

    private readonly SemaphoreSlim gate = new(1, 1);
    private (int Version, List<StartedPlan> Plans) known = (-1, []);

    public IReadOnlyDictionary<string, PlanPromise>? Missed { get; private set; }

    /// <summary>As of the last update.</summary>
    public IReadOnlyList<Restraint> Restraints { get; private set; } = [];

    public async Task UpdateAsync(ScoreBoard board, EpisodeLog episodes, CancellationToken cancellation)
    {
        await gate.WaitAsync(cancellation);
        try
        {
            var (restraints, missed) = (new List<Restraint>(), new Dictionary<string, PlanPromise>());
            var started = await StartedAsync(board, cancellation);
            var settling = clock.ToModel(TimeSpan.FromSeconds(TimeConstants * (intake.Live?.Seconds ?? 0)));
            var open = started.FindAll(plan => plan.IsOpen(clock.GetUtcNow() - settling));
            if (open.Count > 0 && intake.Live is { } live)
            {
                var sample = new PromiseSample(
                    clock.GetUtcNow(), board,
                    new MeasuredLoad(live.Now(LoadMetric.Cpu), live.Now(LoadMetric.FollowerCpu)) { LatestCpu = live.LatestCpu() },
                    [.. live.Now(LoadMetric.BytesIn).Zip(live.Now(LoadMetric.BytesOut))], settling, episodes);
                foreach (var plan in open)
                {
                    var state = plan.Next(started, sample);
                    await SaveAsync(plan.Stored, state, state.Promise.ClearedBy ?? PlanJob.By, Cause(state), cancellation);
                    restraints.AddRange(plan.Restraints(state, started, sample));
                    if (state.Promise.HoldsPolicies)
                    {
                        missed[plan.Stored.Id] = state.Promise;
                    }
                }
            }

            (Restraints, Missed) = (restraints, missed);
        }
        finally
        {
            gate.Release();
        }
    }

    public async Task<Outcome> AcknowledgeAsync(string id, Actor by, string reason, CancellationToken cancellation)
    {
        await gate.WaitAsync(cancellation);
        try
        {
            if (await plans.FindAsync(id, cancellation) is not { } plan)
            {
                return new Outcome("not-found", $"There is no plan {id}. Give at least the first four digits of its id.");
            }

            var hasTrouble = plan.Findings.ClientTrouble is { HoldsPolicies: true };
            if (hasTrouble)
            {
                await AcknowledgeTroubleAsync(plan.Id, by.Name, reason, cancellation);
            }

            if (plan.Findings.Promise is not { Promise.HoldsPolicies: true } state)
            {
                return hasTrouble
                    ? new Outcome(null, $"Acknowledged the clients' trouble after plan {plan.Id[..4]}. Policies may act again.", plan.Id)
                    : new Outcome("conflict", $"Plan {plan.Id[..4]} has no missed promise to acknowledge, and hurts no client.", plan.Id);
            }

            await SaveAsync(plan, PromiseCheck.Clear(state, clock.GetUtcNow(), by.Name), by.Name, reason, cancellation);
            Missed = Missed?.Where(other => other.Key != plan.Id).ToDictionary();
            var detail = $"Acknowledged the miss of plan {plan.Id[..4]}. Policies may approve plans for its nodes again.";
            return new Outcome(null, detail, plan.Id);
        }
        finally
        {
            gate.Release();
        }
    }

    public void Dispose() => gate.Dispose();

    private static string Cause(PromiseState state) =>
        state.Promise.ClearedBy is null ? "the cause has changed" : "approved a later plan for the node";

    private Task AcknowledgeTroubleAsync(string id, string by, string reason, CancellationToken cancellation) => plans.UpdateFindingsAsync(
        id, found => found with { ClientTrouble = found.ClientTrouble! with { EndedAt = clock.GetUtcNow(), AcknowledgedBy = by } },
        new AuditEntry(by, "clients-acknowledged", id, reason, id), cancellation);

    private async Task<List<StartedPlan>> StartedAsync(ScoreBoard board, CancellationToken cancellation)
    {
        if (plans.Version is var version && version != known.Version)
        {
            var all = (await plans.ListAsync(cancellation)).UnionBy(await plans.WithOpenPromiseAsync(cancellation), plan => plan.Id);
            known = (version, [.. all.Select(p => StartedPlan.Of(p, board.Map)).OfType<StartedPlan>()]);
        }

        return known.Plans;
    }

    private Task SaveAsync(StoredPlan plan, PromiseState state, string by, string reason, CancellationToken cancellation)
    {
        var (held, holds) = (plan.Findings.Promise?.Promise.HoldsPolicies == true, state.Promise.HoldsPolicies);
        var entry = held == holds ? null
            : holds ? new AuditEntry(by, "promise-missed", plan.Id, PromiseText.Misses(state.Promise), plan.Id)
            : new AuditEntry(by, "promise-cleared", plan.Id, reason, plan.Id);
        return ReferenceEquals(state, plan.Findings.Promise)
            ? Task.CompletedTask
            : plans.UpdateFindingsAsync(plan.Id, findings => findings with { Promise = state }, entry, cancellation);
    }
}
