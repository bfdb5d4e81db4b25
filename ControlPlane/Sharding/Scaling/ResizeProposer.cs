using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>Plans the day's sizes, proposes the next resize, and cancels a scale-in on a surge. One caller at a time.</summary>
internal sealed class ResizeProposer(
    IFleet fleet, LoadIntake intake, ScoreKeeper scores, ForecastStore forecasts, PlanStore plans, PlanDesk desk, ResizePlanner planner,
    OwnServers own, IProvisioner provisioner, ScalingJournal journal, SettingsStore settings)
{
    /// <summary>No scale-in follows a resize sooner, so a wavering forecast cannot make the size flap.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(45);

    /// <summary>No resize follows one that failed, or that a person rejected or stopped, sooner.</summary>
    private static readonly TimeSpan Backoff = TimeSpan.FromMinutes(30);

    /// <summary>A scale-out that waits for a person is not replaced by one that starts within this time of it.</summary>
    private static readonly TimeSpan SameStart = TimeSpan.FromHours(1);

    public async Task LookAsync(CancellationToken cancellation)
    {
        if (CapacityBasis.Of(fleet, intake, scores, settings.Now.Values, journal) is not { } basis)
        {
            return;
        }

        var resizes = (await plans.ListAsync(cancellation)).Where(plan => plan.Plan.Resize is not null).ToList();
        if (resizes.Find(plan => plan.State is PlanState.Approved or PlanState.Running) is { } running)
        {
            await MaybeCancelAsync(running, basis, cancellation);
        }
        else if (journal.Record.Active is null)
        {
            try
            {
                journal.Outlook = await ProposeAsync(basis, resizes, cancellation);
            }
            catch (ProvisionException e)
            {
                journal.Outlook = new ScalingOutlook(NoResize: e.Message, Problem: e.Message);
            }
        }
    }

    private static DateTimeOffset ShortAt(SizeSchedule schedule, int size) => schedule.Steps
        .Where((_, k) => schedule.Needs[k].Primaries > size).Select(step => step.Start).FirstOrDefault(schedule.Steps[0].Start);

    private async Task MaybeCancelAsync(StoredPlan running, CapacityBasis basis, CancellationToken cancellation)
    {
        var (resize, now) = (running.Plan.Resize!, basis.Board.MadeAt);
        if (resize.Change > 0 || running.State != PlanState.Running || journal.Record.Active?.Step > ResizeStep.Draining)
        {
            return;
        }

        var surge = basis.Steps.FirstOrDefault(step => step.Start <= now + basis.Rules.Lead && !step.Tolerates(resize.To));
        if ((surge is null ? ResizeBounds.WhyOutside(resize, settings.Now.Values)
            : $"the load now needs {CapacityText.Primaries(surge.Need(basis.Rules.Minimum).Primaries)}") is { } why)
        {
            await plans.ChangeAsync(running, PlanState.Halted, now, PlanJob.By, $"cancelled: {why}", null, cancellation);
        }
    }

    private async Task<ScalingOutlook> ProposeAsync(CapacityBasis basis, List<StoredPlan> resizes, CancellationToken cancellation)
    {
        var (state, now, values) = (basis.State, basis.Board.MadeAt, settings.Now.Values);
        var waiting = resizes.Find(plan => plan.State == PlanState.Proposed);
        async Task<ScalingOutlook> NoneAsync(ScalingOutlook outlook)
        {
            _ = waiting is not null
                && await plans.ChangeAsync(waiting, PlanState.Expired, now, PlanJob.By, "no longer needed", null, cancellation);
            return outlook;
        }

        var removable = new ResizeRules(state, fleet.Capabilities.HasPrimaries)
            .Removable(await own.ListAsync(state, cancellation), await provisioner.StopOrderAsync(cancellation));
        if (WhyNotNow(basis, resizes) is { } obstacle)
        {
            return await NoneAsync(new ScalingOutlook(NoResize: obstacle));
        }

        var noShrink = WhyNoShrink(basis, removable.Count);
        var uncertain = ResizeRules.WhyUncertain(basis.Board, forecasts.LatestResult(LoadMetric.Cpu)?.HistoryDays ?? 0);
        var rested = resizes.Where(plan => plan.Log.Any(entry => entry.State == PlanState.Running))
            .Select(plan => plan.Log[^1].At + Rest).DefaultIfEmpty(DateTimeOffset.MinValue).Max();
        var rules = basis.Rules with
        {
            Minimum = Math.Max(basis.Rules.Minimum, basis.Rules.Present - removable.LastOrDefault().Primaries),
            Maximum = values.MaxPrimaries,
            ShrinksFrom = (noShrink ?? uncertain) is null ? rested : DateTimeOffset.MaxValue,
        };
        var schedule = SizeSchedule.Of(basis.Steps, rules);

        // An operator who lowers the maximum needs no forecast to agree.
        var next = noShrink is null && rules.Present > rules.Maximum
            ? new SizeChange(now, now + SameStart, rules.Present, Math.Max(rules.Minimum, rules.Maximum))
            : schedule.Changes.FirstOrDefault();
        if (next?.To < rules.Present)
        {
            if (rules.Present <= rules.Maximum && ResizeRules.Headroom(basis.Board, basis.Steps[0].Cpu) is > 1 and var headroom)
            {
                next = SizeSchedule.Of([.. basis.Steps.Select(step => step.Times(headroom))], rules).Changes.FirstOrDefault();
                uncertain = $"The forecast has been unreliable, so a scale-in has to leave room for {Words.Percent(headroom)} of the load.";
            }

            if (next?.To < rules.Present && next.StartAt <= now
                && (noShrink = await ShrinkAsync(basis, next, removable, waiting, cancellation)) is null)
            {
                return new ScalingOutlook();
            }

            schedule = SizeSchedule.Of(basis.Steps, rules with { ShrinksFrom = DateTimeOffset.MaxValue });
            next = schedule.Changes.FirstOrDefault();
        }

        var note = schedule.Needs.Max(need => need.Primaries) is var most && most > Math.Max(rules.Maximum, rules.Present)
            ? $"The load needs {most} primaries, but the maximum is {rules.Maximum}. Raise the setting maxPrimaries."
            : basis.Steps[0].Need(basis.Rules.Minimum).Primaries < rules.Present ? noShrink ?? uncertain : null;
        if (next is null)
        {
            return await NoneAsync(new ScalingOutlook(NoResize: note));
        }

        // A policy waits for the last forecast before the start. A person is asked as early as possible.
        var outlook = new ScalingOutlook(ShortAt(schedule, rules.Present), note);
        var share = 1 - ((double)next.From / next.To);
        var facts = PolicyFacts.OfResize((int)(share * state.Map.SegmentCount), (long)(share * basis.SegmentBytes.Sum()), 1);
        var isScheduled = resizes.Exists(plan => plan is { State: PlanState.Scheduled, Plan.Resize.Change: > 0 }
            && (next.StartAt > now || plan.StartAt <= now + ForecastInput.Bucket));
        return isScheduled || (next.StartAt > now && AutoApply.Decide(values, facts, next.StartAt).Approves) ? await NoneAsync(outlook)
            : await GrowAsync(basis, schedule, next, waiting, cancellation) is { } useless ? await NoneAsync(new(NoResize: useless))
            : outlook with { GrowthAt = next.StartAt <= now ? outlook.GrowthAt : null };
    }

    private string? WhyNotNow(CapacityBasis basis, List<StoredPlan> resizes)
    {
        var (state, now) = (basis.State, basis.Board.MadeAt);
        var refused = resizes.Find(plan => plan.Log[^1].At + Backoff > now && (plan.State is PlanState.Failed or PlanState.Rejected
            || plan.Log.Any(entry => entry is { State: PlanState.Halted, By: not (PlanJob.By or ResizeDriver.By) })));
        var down = state.Nodes.FirstOrDefault(node => !node.IsServing && state.Map.Shards.Any(shard => shard.PreferredLeader == node.Id));
        return state.AdviceOnly
            ?? (refused is not null
                ? $"Resize {refused.Id[..4]} is {Show.Word(refused.State)}, so the next waits until "
                    + $"{Words.Time(refused.Log[^1].At + Backoff, now)}."
                : down is not null && fleet.Capabilities.HasPrimaries ? $"{down.Member.Name} is down, so no slots can move." : null);
    }

    private string? WhyNoShrink(CapacityBasis basis, int removable) =>
        !settings.Now.Values.ScaleIn ? "Scale-in is off. Turn on the setting scaleIn to allow it."
        : removable == 0 ? "No primary can be removed: it and its replicas have to be servers that ShardConsole added or was handed, "
            + "and in a StatefulSet they have to be the last pods."
        : basis.State.Nodes.FirstOrDefault(node => !node.IsServing) is { } down ? $"{down.Member.Name} is down, so no server is removed."
        : basis.State.Draining.Count > 0 ? "A node is being drained, so no other is removed." : null;

    /// <summary>Why the scale-out would not help; null if it is proposed.</summary>
    private async Task<string?> GrowAsync(
        CapacityBasis basis, SizeSchedule schedule, SizeChange change, StoredPlan? waiting, CancellationToken cancellation)
    {
        var now = basis.Board.MadeAt;
        if (waiting is { Plan.Resize: { Change: > 0 } asked } && asked.From == change.From
            && (asked.To == change.To || change.StartAt > now + SameStart)
            && (change.StartAt <= now ? !(waiting.StartAt > now) : ((waiting.StartAt ?? now) - change.StartAt).Duration() <= SameStart))
        {
            await MaybeApproveAsync(waiting, now, cancellation);
            return null;
        }

        var until = change.Until + basis.Rules.Lead;
        var cluster = ResizedCluster.Grown(basis.State, change.To - change.From, fleet.Capabilities.HasPrimaries);
        if (await planner.PlanAsync(cluster, until, "", cancellation) is not { Obstacle: null } moves)
        {
            return $"A scale-out to {change.To} primaries would not help: no segment could move to one of them.";
        }

        var (step, need) = schedule.Steps.Zip(schedule.Needs).Where(s => s.First.Start < until).MaxBy(s => s.Second.Primaries);
        var replicas = basis.Replicas == 0 ? "" : $" with {Show.Of(basis.Replicas, "replica")}{(cluster.Nodes.Count > 1 ? " each" : "")}";
        var reason = (need.LimitedBy == CapacityLimit.Minimum ? $"The minimum size is {need.Primaries} primaries."
            : $"The load needs {need.Primaries} primaries {(step.Start <= now ? "now" : $"at {Words.Time(step.Start, now)}")}, limited by "
                + $"{CapacityText.Of(need.LimitedBy)}.", $"adds {CapacityText.Primaries(cluster.Nodes.Count)}{replicas}");
        var findings = moves.Findings with
        {
            PlannedUntil = until,
            SuggestedStart = change.StartAt > now ? change.StartAt : null,
            CrossesAt = ShortAt(schedule, change.From),
        };
        await SubmitAsync(
            basis, new PlanResize(change.From, change.To, basis.Replicas, []), reason, moves with { Findings = findings }, cancellation);
        return null;
    }

    /// <summary>Why no primary can go; null if a scale-in is proposed.</summary>
    private async Task<string?> ShrinkAsync(
        CapacityBasis basis, SizeChange change, IReadOnlyList<(int Primaries, IReadOnlyList<NamedServer> Servers)> removable,
        StoredPlan? waiting, CancellationToken cancellation)
    {
        if (waiting is { Plan.Resize: { Change: < 0 } asked } && asked.From == change.From && asked.To >= change.To)
        {
            await MaybeApproveAsync(waiting, basis.Board.MadeAt, cancellation);
            return null;
        }

        var why = "The servers that can be stopped next hold more primaries than can go.";
        foreach (var (primaries, servers) in removable.Where(set => set.Primaries <= change.From - change.To).Reverse())
        {
            NodeId[] nodes = [.. servers.Select(server => server.Node)];
            var moves = await planner.PlanAsync(ResizedCluster.Shrunk(basis.State, nodes), change.Until, "", cancellation);
            if (moves is { Obstacle: null, Overload: null })
            {
                var left = change.From - primaries;
                var reason = (change.From > settings.Now.Values.MaxPrimaries ? $"The maximum size is {change.To} primaries."
                    : $"{left} primaries are enough until {Words.Time(change.Until, basis.Board.MadeAt)}.",
                    $"removes {string.Join(", ", nodes.Select(node => basis.State.Find(node)!.Member.Name))}");
                await SubmitAsync(
                    basis, new PlanResize(change.From, left, basis.Replicas, [.. nodes]), reason,
                    moves with { Findings = moves.Findings with { PlannedUntil = change.Until } }, cancellation);
                return null;
            }

            why = $"No primary is removed: {moves?.Obstacle ?? moves?.Overload}";
        }

        return why;
    }

    private async Task SubmitAsync(
        CapacityBasis basis, PlanResize resize, (string Headline, string Action) reason, ResizeMoves moves, CancellationToken cancellation)
    {
        var (before, after) = (moves.Findings.Nodes.Max(node => node.Before), moves.Findings.Nodes.Max(node => node.After));
        var effect = before is null || after is null ? "."
            : $", and the busiest one then peaks at {Words.Percent(after.Value)} of its CPU instead of {Words.Percent(before.Value)}.";
        var plan = new Plan(
            PlanKinds.Resize, basis.Board.MadeAt, basis.State.Map.Epoch, $"{reason.Headline} The plan {reason.Action}{effect}", [],
            new PlanPreconditions([], [], 1, []), Resize: resize with { Moves = moves.Plan.Moves.Length });
        var findings = moves.Findings with { Headline = reason.Headline, ForecastAt = basis.Board.ForecastAt };
        await plans.ProposeAsync(plan, findings, PlanJob.By, cancellation);
        await MaybeApproveAsync((await plans.FindAsync(plan.Hash, cancellation))!, plan.MadeAt, cancellation);
    }

    private async Task MaybeApproveAsync(StoredPlan plan, DateTimeOffset now, CancellationToken cancellation)
    {
        if (!(plan.StartAt > now) && AutoApply.Decide(settings.Now.Values, plan.Facts, now) is { Approves: true } verdict)
        {
            await desk.ApproveAsync(plan.Id, plan.Etag, null, $"policy {verdict.Policy}", verdict.Verdict, cancellation);
        }
    }
}
