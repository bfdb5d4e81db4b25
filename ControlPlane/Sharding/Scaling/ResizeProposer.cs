using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>Carries out <see cref="ResizeDecision"/>: it proposes, approves, withdraws and cancels resizes. One caller at a time.</summary>
internal sealed class ResizeProposer(
    ResizeFactsReader reader, IResizeTrials trials, PlanStore plans, PlanDesk desk, ScalingJournal journal,
    EstimateWorker estimates, CurrentFindings findings)
{
    /// <summary>A scheduled scale-out that starts within this time stands in for one that is due.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(5);

    private IReadOnlyList<SizeFit> fits = [];

    public async Task LookAsync(CancellationToken cancellation)
    {
        var resizes = await plans.ResizesAsync(cancellation);
        if (await reader.ReadAsync(resizes, cancellation) is not { } situation)
        {
            return;
        }

        if (resizes.Find(plan => plan.State is PlanState.Approved or PlanState.Running) is { } going)
        {
            await MaybeCancelAsync(going, situation.Facts, cancellation);
        }
        else if (journal.Record.Active is null)
        {
            situation = await trials.CompleteAsync(situation, cancellation);
            var (decision, trial) = await DecideAsync(situation, cancellation);
            var growthAt = await ApplyAsync(situation, decision, trial, resizes, cancellation) ? decision.Cause?.ShortAt : null;
            fits = decision.Fits;
            journal.Outlook = new(growthAt, decision.Hold?.Reason, situation.Facts.ProvisionerFault)
            {
                UnknownServer = situation.UnknownServer,
            };
        }
    }

    private async Task MaybeCancelAsync(StoredPlan plan, ResizeFacts facts, CancellationToken cancellation)
    {
        if (plan.Plan.Resize is { Change: < 0 } scaleIn && journal.Record.Active?.Step is null or ResizeStep.Draining or ResizeStep.Calling
            && ResizeDecision.WhyCancel(facts, scaleIn) is { } why)
        {
            var state = plan.State == PlanState.Running ? PlanState.Halted : PlanState.Stale;
            await plans.ChangeAsync(plan, state, facts.Now, PlanJob.By, $"cancelled: {why}", null, cancellation);
        }
    }

    // A failed trial is one more fact, which rules out its direction. So this ends after two trials at most.
    private async Task<(ResizeDecision Decision, ResizeTrial? Trial)> DecideAsync(ResizeSituation situation, CancellationToken cancellation)
    {
        for (var facts = situation.Facts with { Fits = fits }; ;)
        {
            var decision = ResizeDecision.Of(facts);
            var (trial, obstacle) = decision.Change is { } change ? await trials.RunAsync(situation, change, cancellation) : default;
            if (obstacle is null)
            {
                return (decision, trial);
            }

            facts = decision.Cause is null ? facts with { DrainObstacle = obstacle } : facts with { FillObstacle = obstacle };
        }
    }

    /// <summary>True if the resize will start without a further decision by a person.</summary>
    private async Task<bool> ApplyAsync(
        ResizeSituation situation, ResizeDecision decision, ResizeTrial? trial, List<StoredPlan> resizes, CancellationToken cancellation)
    {
        var (now, settings) = (situation.Facts.Now, situation.Facts.Settings);
        var (waiting, startAt) = (resizes.Find(plan => plan.State == PlanState.Proposed), decision.Change?.StartAt ?? now);
        var isScheduled = decision.Cause is not null && resizes.Exists(plan =>
            plan is { State: PlanState.Scheduled, Plan.Resize.Change: > 0 } && (startAt > now || plan.StartAt <= now + Soon));
        if (trial is null || isScheduled)
        {
            // A provisioner's fault may pass in a moment, and says nothing about the need.
            await WithdrawAsync(situation.Facts.ProvisionerFault is null ? waiting : null, now, cancellation);
            return isScheduled && resizes.Exists(plan => plan.State == PlanState.Scheduled && findings.EtaOf(plan).LateFor is null);
        }

        var proposal = ResizeProposal.Of(situation, decision, trial, estimates.IsGuessed, trials.Caveat);
        var spent = await plans.SpentByPoliciesAsync(settings, now, cancellation);
        proposal = proposal with { Findings = proposal.Findings with { SpentBytes = spent } };
        var current = waiting is not null && decision.IsServedBy(waiting.Plan.Resize!, waiting.StartAt, now) ? waiting : null;
        var verdict = AutoApply.Decide(settings, proposal.Facts, startAt > now ? startAt : now);
        if (!verdict.Approves)
        {
            _ = current ?? await ProposeAsync(proposal, cancellation);
            return false;
        }

        // A person is asked as early as possible. A policy waits for the last forecast before the start.
        if (startAt > now)
        {
            await WithdrawAsync(current is null ? waiting : null, now, cancellation);
            return true;
        }

        var plan = current is not null && AutoApply.Decide(settings, current.Facts with { SpentBytes = spent }, now).Approves ? current
            : await ProposeAsync(proposal, cancellation);
        await desk.ApproveAsync(plan.Id, plan.Etag, null, $"policy {verdict.Policy}", verdict.Verdict, cancellation);
        return true;
    }

    private async Task<StoredPlan> ProposeAsync(ResizeProposal proposal, CancellationToken cancellation)
    {
        await plans.ProposeAsync(proposal.Plan, proposal.Findings, PlanJob.By, cancellation);
        return (await plans.FindAsync(proposal.Plan.Hash, cancellation))!;
    }

    private Task WithdrawAsync(StoredPlan? plan, DateTimeOffset now, CancellationToken cancellation) => plan is null ? Task.CompletedTask
        : plans.ChangeAsync(plan, PlanState.Expired, now, PlanJob.By, "no longer needed", null, cancellation);
}
