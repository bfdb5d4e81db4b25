using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.Shared.Plans;
using static ShardConsole.ControlPlane.Sharding.Approval.Core.PolicyChecks;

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

    /// <summary>An earlier plan whose clients are in trouble; otherwise null.</summary>
    public PolicyHold? Hold { get; init; }

    /// <summary>A server without a known memory limit that the plan takes above the most that any has held; otherwise null.</summary>
    public string? MayOverfill { get; init; }

    /// <summary>The longest expected stall of a source; null if there is none.</summary>
    public MoveStall? Stall { get; init; }

    /// <summary>An earlier resize has failed in a way that would probably repeat.</summary>
    public bool FollowsFailure { get; init; }

    /// <summary>The bytes that each policy has approved in the last 24 hours; null if none has a daily budget.</summary>
    public IReadOnlyDictionary<string, long>? SpentBytes { get; init; }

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

        if (WindowCalendar.Freeze(settings.Windows, now) is { } freeze)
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
        FirstObjection(new(policy, windows, facts, now)) is { } no ? new AutoApplyVerdict(false, no, policy.Name)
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
}
