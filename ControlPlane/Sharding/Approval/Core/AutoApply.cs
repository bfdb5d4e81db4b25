using System.Globalization;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Whether a policy approves a plan, and why.</summary>
/// <param name="Approves">True only when the policy is enabled, every limit holds, and nothing forbids policies now.</param>
/// <param name="Verdict">Why, for people.</param>
/// <param name="Policy">Name of the policy that the verdict is of; empty without one.</param>
internal sealed record AutoApplyVerdict(bool Approves, string Verdict, string Policy = "");

/// <summary>How much a plan does.</summary>
internal readonly record struct PlanSize(int Actions, long Bytes);

/// <summary>What policies decide by.</summary>
/// <param name="Moves">Moves, transfers of leadership and replacements of replicas.</param>
/// <param name="GainMinutes">Minutes over a limit that the plan saves.</param>
internal sealed record PolicyFacts(string Kind, int Moves, long Bytes, double Confidence, double GainMinutes)
{
    /// <summary>Those of a result without a plan.</summary>
    public static readonly PolicyFacts Nothing = new("none", 0, 0, 0, 0);

    /// <summary>Kinds of action, of <see cref="PlanActions"/>.</summary>
    public IReadOnlyList<string> Actions { get; init; } = [];

    /// <summary>When the plan begins what, where it is carried out in its own time: the number of the action, and its start; null: as soon as it is approved.</summary>
    public IReadOnlyList<(int Number, DateTimeOffset? At)> Starts { get; init; } = [];

    /// <summary>Actions and bytes of the largest plan that this one was cut out of; 0: none. In slices a large plan stays large.</summary>
    public PlanSize CutFrom { get; init; }

    /// <summary>It rests on history whose split among the slots was estimated.</summary>
    public bool IsEstimated { get; init; }

    /// <summary>The earlier plan that missed its promise on a node which this one offloads; otherwise null.</summary>
    public Restraint? HeldBy { get; init; }

    /// <summary>A server without a known memory limit that the plan takes above the most that any has held; otherwise null.</summary>
    public string? MayOverfill { get; init; }

    /// <summary>An earlier resize has failed in a way that would probably repeat.</summary>
    public bool FollowsFailure { get; init; }

    /// <summary>The facts of a plan.</summary>
    public static PolicyFacts Of(Plan plan, long bytes, double confidence, double gainMinutes) => new(plan.Kind, plan.Resize?.Moves ?? plan.ActionCount, bytes, confidence, gainMinutes)
    {
        Actions = PlanActions.Of(plan),
        Starts = [.. plan.Transfers.Select(t => (t.Number, t.StartAt)), .. plan.Replacements.Select(r => (r.Number, (DateTimeOffset?)null)), .. plan.Moves.Select(m => (m.Number, m.StartAt))],
    };
}

/// <summary>The decision of auto-apply policies, and of the rule of four eyes, over a plan. Times are model time.</summary>
internal static class AutoApply
{
    /// <summary>The verdict of the first policy that approves, else of the first enabled one, else of the first. A freeze, the switch for all policies, and four eyes go before.</summary>
    public static AutoApplyVerdict Decide(SettingsValues settings, PolicyFacts facts, DateTimeOffset now)
    {
        if (!settings.AutoApply && (settings.Policies.Count > 0 || settings.Steering))
        {
            return new AutoApplyVerdict(false, "automatic approval is off");
        }

        if (WindowCalendar.Open(settings.Windows, WindowKind.Freeze, now) is { } freeze)
        {
            return new AutoApplyVerdict(false, $"freeze window {freeze.Rule.Name} applies {freeze.Lasts}");
        }

        foreach (var (number, start) in facts.Starts.Where(s => s.At > now))
        {
            if (WindowCalendar.Open(settings.Windows, WindowKind.Freeze, start!.Value) is { } later)
            {
                return new AutoApplyVerdict(false, $"move {number} would start at {start:u}, in freeze window {later.Rule.Name}");
            }
        }

        if (WhyFourEyes(FourEyesRules.For(settings, person: null), facts) is { } why)
        {
            return new AutoApplyVerdict(false, $"two-person approval is required ({why})");
        }

        // Steering has a switch of its own: what policies ask for, a least gain above all, does not fit a plan for some minutes.
        if (facts.Kind == SteeringPlanner.Kind)
        {
            return new AutoApplyVerdict(settings.Steering, settings.Steering ? "leader balancing is on" : "leader balancing is off", SteeringPlanner.Kind);
        }

        var verdicts = settings.Policies.Select(p => (Policy: p, Verdict: Decide(p, settings.Windows, facts, now))).ToList();
        return verdicts.Find(v => v.Verdict.Approves).Verdict ?? verdicts.Find(v => v.Policy.Enabled).Verdict ?? verdicts.FirstOrDefault().Verdict
            ?? new AutoApplyVerdict(false, "no policy");
    }

    /// <summary>The verdict of one policy.</summary>
    public static AutoApplyVerdict Decide(AutoApplyPolicy policy, IReadOnlyList<WindowRule> windows, PolicyFacts facts, DateTimeOffset now) =>
        WhyNot(policy, windows, facts, now) is { } no ? new AutoApplyVerdict(false, no, policy.Name)
        : policy.Enabled ? new AutoApplyVerdict(true, $"{Named(policy)} approves the plan", policy.Name)
        : new AutoApplyVerdict(false, $"{Named(policy)} would approve the plan, but is disabled", policy.Name);

    /// <summary>Why a plan needs two people; null where one is enough.</summary>
    public static string? WhyFourEyes(SettingsValues settings, PolicyFacts facts) => settings.FourEyes switch
    {
        FourEyes.Always => "applies to all plans",
        FourEyes.Large when facts.Moves > settings.FourEyesAboveMoves => $"{facts.Moves} moves, max {settings.FourEyesAboveMoves} for one person",
        FourEyes.Large when facts.Bytes > settings.FourEyesAboveBytes => $"{Beside(facts.Bytes, settings.FourEyesAboveBytes)} for one person",
        FourEyes.Large when facts.CutFrom.Actions > settings.FourEyesAboveMoves => $"part of a plan of {facts.CutFrom.Actions} moves, max {settings.FourEyesAboveMoves} for one person",
        FourEyes.Large when facts.CutFrom.Bytes > settings.FourEyesAboveBytes => $"part of a plan of {Beside(facts.CutFrom.Bytes, settings.FourEyesAboveBytes)} for one person",
        _ => null,
    };

    private static string? WhyNot(AutoApplyPolicy policy, IReadOnlyList<WindowRule> windows, PolicyFacts facts, DateTimeOffset now)
    {
        if (facts.Kind == PlanKinds.Manual)
        {
            return "no policy approves a manual plan";
        }

        if (facts.Moves == 0)
        {
            return "the plan has no moves";
        }

        if (facts.HeldBy is { } miss)
        {
            return $"plan {miss.Plan[..4]} missed its promise on {miss.Name}, so a person must approve";
        }

        if (facts.MayOverfill is { } server)
        {
            return $"{server} has no known memory limit and would hold more than any server has held, so a person must approve";
        }

        if (facts.FollowsFailure)
        {
            return "an earlier resize failed, so a person must approve";
        }

        if (facts.IsEstimated)
        {
            return "the history's split among slots is estimated, so a person must approve until a whole day was measured";
        }

        // Policies that are older than low-priority plans must not begin to move data for them.
        if (facts.Kind == RebalancePlanner.Kind && policy.Kinds?.Contains(facts.Kind) != true)
        {
            return "a low-priority plan needs a policy that lists the kind \"rebalance\"";
        }

        if (policy.Kinds is { Count: > 0 } kinds && !kinds.Contains(facts.Kind))
        {
            return $"{Named(policy)} does not cover {facts.Kind} plans";
        }

        if (policy.Actions is { Count: > 0 } actions && facts.Actions.FirstOrDefault(a => !actions.Contains(a)) is { } other)
        {
            return $"{Named(policy)} does not allow the action \"{other}\"";
        }

        if (policy.Window.Length > 0 && WhyOutside(policy.Window, windows, facts, now) is { } outside)
        {
            return $"{outside} of {Named(policy)}";
        }

        if (facts.Moves > policy.MaxMoves)
        {
            return string.Create(CultureInfo.InvariantCulture, $"above the auto-approve limit of {Named(policy)} ({facts.Moves} moves, max {policy.MaxMoves})");
        }

        if (facts.Bytes > policy.MaxBytes)
        {
            return $"above the auto-approve limit of {Named(policy)} ({Beside(facts.Bytes, policy.MaxBytes)})";
        }

        // Written so that NaN refuses.
        if (!(facts.Confidence >= policy.MinConfidence))
        {
            return $"below the minimum confidence of {Named(policy)} ({Beside(facts.Confidence, "", policy.MinConfidence, 2)})";
        }

        return facts.Kind is RebalancePlanner.Kind or PlanKinds.Resize || facts.GainMinutes >= policy.MinGainMinutes
            ? null
            : $"below the minimum benefit of {Named(policy)} ({Beside(facts.GainMinutes, " minutes", policy.MinGainMinutes, 0)})";
    }

    private static string Named(AutoApplyPolicy policy) => $"policy \"{policy.Name}\"";

    // Two figures that differ are written so that one sees it, with as many digits as that takes.
    private static string Beside(double value, string unit, double limit, int digits)
    {
        string Text(double number) => number.ToString($"F{digits}", CultureInfo.InvariantCulture);
        while (Text(value) == Text(limit) && digits < 15)
        {
            digits++;
        }

        return $"{Text(value)}{unit}, needs {Text(limit)}";
    }

    private static string Beside(long bytes, long limit) => Words.Bytes(bytes) == Words.Bytes(limit)
        ? string.Create(CultureInfo.InvariantCulture, $"{bytes} bytes, max {limit}") : $"{Words.Bytes(bytes)}, max {Words.Bytes(limit)}";

    // A plan that a policy approves is carried out in its own time, so what counts is when its moves begin, not when it is looked at.
    private static string? WhyOutside(string name, IReadOnlyList<WindowRule> windows, PolicyFacts facts, DateTimeOffset now)
    {
        var window = windows.FirstOrDefault(w => w.Name == name) is { Enabled: true, Kind: WindowKind.Maintenance } found ? found : null;
        bool IsOpen(DateTimeOffset at) => window is not null && WindowCalendar.Open(window, at) is not null;
        var starts = facts.Starts.Select(s => (s.Number, At: s.At > now ? s.At.Value : now)).ToList();
        if (starts.Count == 0 || starts.TrueForAll(s => s.At == now))
        {
            return IsOpen(now) ? null : $"outside the window {name}";
        }

        return starts.Find(s => !IsOpen(s.At)) is { Number: > 0 } late ? $"move {late.Number} would start at {late.At:u}, outside the window {name}" : null;
    }
}
