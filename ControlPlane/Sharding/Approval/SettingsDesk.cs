using System.Globalization;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>What an administrator may do with the settings.</summary>
internal sealed class SettingsDesk(SettingsStore settings, PlanningInputs inputs, PlanStore plans, ModelClock clock) : ISettingsDesk
{
    /// <inheritdoc/>
    public SettingsView Current()
    {
        var now = settings.Now;
        return new SettingsView(now.Version, EtagOf(now.Version), now.At, now.By, now.Reason, now.Values, settings.Describe(now), settings.Start.Forecasting.TimeZone);
    }

    /// <inheritdoc/>
    public async Task<SettingsPreview> PreviewAsync(SettingsValues values, CancellationToken cancellation)
    {
        var now = settings.Now;
        var problems = settings.Problems(values);
        if (problems.Count > 0)
        {
            return new SettingsPreview(problems, [], []);
        }

        values = settings.Bound(values);
        var effects = new List<string>();
        var (scoring, planning) = (settings.Start.ScoringWith(values), settings.Start.PlanningWith(values));
        if (await TryAsync(now.Scoring, now.Planning, now.Values.Constraints, cancellation) is { } before && await TryAsync(scoring, planning, values.Constraints, cancellation) is { } after)
        {
            var (over, left) = (after.Figures.MinutesOverBefore, after.Figures.MinutesOverAfter);
            effects.Add(string.Create(
                CultureInfo.InvariantCulture,
                $"A new plan would have {after.Figures.Moves} moves (currently {before.Figures.Moves}){(over > 0 ? $" and leave {left:0} of {over:0} minutes over the limits" : "; no limit is predicted to be exceeded")}."));
        }
        else
        {
            effects.Add("No load has been measured yet, so the effect on plans is unknown.");
        }

        var at = clock.GetUtcNow();
        effects.Add(WindowCalendar.Freeze(values.Windows, at) is { } freeze ? $"Freeze window {freeze.Rule.Name} is active {freeze.Lasts}."
            : WindowCalendar.WhyClosed(values.Windows) is { } closed ? $"{Show.Sentence(closed)}."
            : WindowCalendar.Next(values.Windows, at) is { } next ? $"The next window is {next.Span.Rule.Name}, from {next.Start:u} to {next.Span.End:u}."
            : values.Windows.Any(w => w.Enabled && w.Kind == WindowKind.Maintenance) ? "Every upcoming maintenance window is blocked by a freeze window."
            : "No maintenance window is set: approved plans may start at any time.");
        foreach (var policy in values.Policies.Where(p => p.Enabled && !now.Values.Policies.Contains(p)))
        {
            var dry = await DryRunAsync(policy, values.Windows, 30, cancellation);
            effects.Add($"Policy \"{policy.Name}\" would have approved {dry.WouldApprove} of {dry.Plans} plans in the last 30 days.");
        }

        return new SettingsPreview(problems, SettingsCatalog.Changes(now.Values, values), effects);
    }

    /// <inheritdoc/>
    public Task<Outcome> SaveAsync(SettingsValues values, string? etag, Actor by, string reason, CancellationToken cancellation) =>
        settings.ChangeAsync(now => Changed(now, etag) is { } refusal ? (null, refusal) : (values, null), by, reason, null, cancellation);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<SettingsVersion>> VersionsAsync(CancellationToken cancellation)
    {
        var all = await settings.VersionsAsync(cancellation);
        var undoes = await settings.UndoesAsync(cancellation);
        return [.. all.Zip(all.Skip(1), (v, before) => new SettingsVersion(
            v.Version, v.At!.Value, v.By, v.Reason, SettingsCatalog.Changes(before.Values, v.Values), undoes.GetValueOrDefault(v.Version), v.Values))];
    }

    /// <inheritdoc/>
    public async Task<Outcome> UndoAsync(long version, string? etag, Actor by, string reason, CancellationToken cancellation)
    {
        var all = await settings.VersionsAsync(cancellation);
        if (version < 1 || all.FirstOrDefault(v => v.Version == version) is not { } changed || all.FirstOrDefault(v => v.Version == version - 1) is not { } before)
        {
            return new Outcome("not-found", $"There is no settings version {version} that can be undone.");
        }

        return await settings.ChangeAsync(
            now => Changed(now, etag) is { } refusal ? (null, refusal)
                : SettingsJson.Undo(before.Values, changed.Values, now.Values) is { } values ? (values, null)
                : (null, new Outcome("conflict", $"A later version changed the same settings as version {version}. Undo that one first, or edit the settings directly.")),
            by, reason, version, cancellation);
    }

    /// <inheritdoc/>
    public Task<PolicyDryRun> DryRunAsync(AutoApplyPolicy policy, int days, CancellationToken cancellation) => DryRunAsync(policy, settings.Now.Values.Windows, days, cancellation);

    /// <summary>"changed" where the settings in force are not those of the tag; null where they are, or where any will do.</summary>
    public static Outcome? Changed(SettingsSnapshot now, string? etag) => etag is null or "*" || etag == EtagOf(now.Version) ? null
        : new Outcome("changed", $"The settings have changed since you loaded them: {now.By} saved version {now.Version}. Reload them and try again.");

    private async Task<PolicyDryRun> DryRunAsync(AutoApplyPolicy policy, IReadOnlyList<WindowRule> windows, int days, CancellationToken cancellation)
    {
        var since = clock.GetUtcNow().AddDays(-days);
        var past = (await plans.ListAsync(cancellation)).Where(p => p.Plan.MadeAt >= since && p.State != PlanState.NothingToDo && p.Plan.Kind != SteeringPlanner.Kind && p.Reverts is null).ToList();
        var (verdicts, approved) = (new List<(string Id, AutoApplyVerdict Verdict)>(), new List<StoredPlan>());
        foreach (var plan in Enumerable.Reverse(past))
        {
            var spent = approved.Where(earlier => earlier.Plan.MadeAt > plan.Plan.MadeAt.AddDays(-1)).Sum(earlier => earlier.Findings.Bytes);
            var facts = plan.Facts with { SpentBytes = new Dictionary<string, long> { [policy.Name] = spent } };
            var verdict = AutoApply.Decide(policy with { Enabled = true }, windows, facts, plan.Plan.MadeAt);
            verdicts.Insert(0, (plan.Id, verdict));
            if (verdict.Approves)
            {
                approved.Add(plan);
            }
        }

        return new PolicyDryRun(past.Count, verdicts.Count(v => v.Verdict.Approves), [.. verdicts.Select(v => $"{v.Id[..4]} {v.Verdict.Verdict}")]);
    }

    private static string EtagOf(long version) => string.Create(CultureInfo.InvariantCulture, $"\"settings-{version}\"");

    // The plan under other settings; null until the cluster was measured.
    private async Task<PlanningResult?> TryAsync(ScoringOptions scoring, PlanningOptions planning, IReadOnlyList<ConstraintRule> constraints, CancellationToken cancellation) =>
        await inputs.InputAsync(scoring, null, cancellation) is { } input
            ? await ComputeThreads.RunAsync(() => Planner.Run(input with { Constraints = inputs.ConstraintsOf(constraints) }, planning), cancellation) : null;
}
