using System.Globalization;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>One policy and one plan at one time.</summary>
internal sealed record PolicyCase(AutoApplyPolicy Policy, IReadOnlyList<WindowRule> Windows, PolicyFacts Plan, DateTimeOffset Now);

/// <summary>A row of <see cref="PolicyChecks.All"/>.</summary>
/// <param name="Requirement">What has to hold, as a clause for the manual.</param>
/// <param name="Objection">Why it does not hold, for an operator; null if it does.</param>
/// <param name="IsBound">It compares the plan with a bound of the policy, so narrowing that bound ends an approval.</param>
internal sealed record PolicyCheck(string Id, string Requirement, Func<PolicyCase, string?> Objection, bool IsBound = false);

/// <summary>The one table of what keeps a policy from approving a plan.</summary>
internal static class PolicyChecks
{
    /// <summary>In the order in which they are made.</summary>
    public static readonly IReadOnlyList<PolicyCheck> All =
    [
        new("not-manual", "the plan is not a manual one",
            c => c.Plan.Kind == PlanKinds.Manual ? "no policy approves a manual plan" : null),
        new("not-empty", "the plan has an action", c => c.Plan.Moves == 0 ? "the plan has no moves" : null),
        new("promise", "it offloads no node on which an earlier plan missed its promise",
            c => c.Plan.HeldBy is { } miss ? $"plan {miss.Plan[..4]} missed its promise on {miss.Name}, so a person must approve" : null),
        new("clients", "no earlier plan has left clients with redirects or errors that last",
            c => c.Plan.Hold is { } hold ? $"{hold.Reason}, so a person must approve" : null),
        new("memory-limit", "no server with an unknown memory limit would hold more than any server has held",
            c => c.Plan.MayOverfill is { } server
                ? $"{server} has no known memory limit and would hold more than any server has held, so a person must approve" : null),
        new("stall", "no move is expected to stall its source for more than a second",
            c => c.Plan.Stall is { NeedsPerson: true } stall ? $"{stall.Describe()}, so a person must approve" : null),
        new("no-failure", "a resize follows no failure that would probably repeat",
            c => c.Plan.FollowsFailure ? "an earlier resize failed, so a person must approve" : null),
        new("measured-history", "a plan for predicted load does not rest on the first day after an import from Prometheus",
            c => c.Plan.IsEstimated
                ? "the history's split among slots is estimated, so a person must approve until a whole day was measured" : null),
        new("kind", "`kinds` is empty or lists the plan's kind. `rebalance` has to be listed", WhyOtherKind, IsBound: true),
        new("actions", "`actions` is empty or lists all of the plan's actions",
            c => c.Policy.Actions is { Count: > 0 } actions && c.Plan.Actions.Except(actions).FirstOrDefault() is { } other
                ? $"{Named(c.Policy)} does not allow the action \"{other}\"" : null, IsBound: true),
        new("window", "every move starts in the policy's `window`, if it has one",
            c => c.Policy.Window.Length > 0 && WhyOutside(c) is { } outside ? $"{outside} of {Named(c.Policy)}" : null),
        new("moves", "the plan has at most `maxMoves` actions", c => c.Plan.Moves > c.Policy.MaxMoves
            ? $"above the auto-approve limit of {Named(c.Policy)} ({c.Plan.Moves} moves, max {c.Policy.MaxMoves})" : null, IsBound: true),
        new("bytes", "it copies at most `maxBytes`", c => c.Plan.Bytes > c.Policy.MaxBytes
            ? $"above the auto-approve limit of {Named(c.Policy)} ({Beside(c.Plan.Bytes, c.Policy.MaxBytes)})" : null, IsBound: true),
        new("budget", "with the policy's plans of the last 24 hours, it copies at most `maxBytesPerDay`, if that is set",
            WhyOverBudget, IsBound: true),
        new("confidence", "its confidence is at least `minConfidence`. A measured overload has a confidence of 1",
            c => c.Plan.Confidence >= c.Policy.MinConfidence ? null
                : $"below the minimum confidence of {Named(c.Policy)} ({Beside(c.Plan.Confidence, "", c.Policy.MinConfidence, 2)})",
            IsBound: true),
        new("benefit", "it eases at least `minGainMinutes` of overload, or is a resize or a low-priority plan",
            c => c.Plan.Kind is RebalancePlanner.Kind or PlanKinds.Resize || c.Plan.GainMinutes >= c.Policy.MinGainMinutes ? null
                : $"below the minimum benefit of {Named(c.Policy)} ({Beside(c.Plan.GainMinutes, " minutes", c.Policy.MinGainMinutes, 0)})",
            IsBound: true),
    ];

    public static string? FirstObjection(PolicyCase @case) =>
        All.Select(check => check.Objection(@case)).FirstOrDefault(objection => objection is not null);

    /// <summary>Why the policy that approved a plan no longer covers it; null if it does. Its window only delays the plan.</summary>
    public static string? WhyOutOfBounds(SettingsValues settings, PolicyTerms terms, PolicyFacts plan)
    {
        if (settings.Policies.FirstOrDefault(p => p.Name == terms.Name) is not { } policy)
        {
            return $"policy \"{terms.Name}\" was deleted";
        }

        if (!policy.Enabled)
        {
            return $"{Named(policy)} is disabled";
        }

        var accepted = plan with
        {
            Confidence = terms.Confidence,
            GainMinutes = terms.GainMinutes,
            SpentBytes = new Dictionary<string, long> { [terms.Name] = terms.SpentBytes },
        };
        var @case = new PolicyCase(policy, settings.Windows, accepted, default);
        var objection = All.Where(check => check.IsBound).Select(check => check.Objection(@case)).FirstOrDefault(why => why is not null);
        return objection is null ? null : $"the policy was narrowed: {objection}";
    }

    public static string Named(AutoApplyPolicy policy) => $"policy \"{policy.Name}\"";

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

    public static string Beside(long bytes, long limit) => Words.Bytes(bytes) == Words.Bytes(limit)
        ? string.Create(CultureInfo.InvariantCulture, $"{bytes} bytes, max {limit}") : $"{Words.Bytes(bytes)}, max {Words.Bytes(limit)}";

    private static string? WhyOtherKind(PolicyCase c)
    {
        if (c.Policy.Kinds?.Contains(c.Plan.Kind) == true)
        {
            return null;
        }

        // Policies that are older than low-priority plans must not begin to move data for them.
        if (c.Plan.Kind == RebalancePlanner.Kind)
        {
            return "a low-priority plan needs a policy that lists the kind \"rebalance\"";
        }

        return c.Policy.Kinds is { Count: > 0 } ? $"{Named(c.Policy)} does not cover {c.Plan.Kind} plans" : null;
    }

    private static string? WhyOverBudget(PolicyCase c)
    {
        var total = c.Plan.Bytes + (c.Plan.SpentBytes?.GetValueOrDefault(c.Policy.Name) ?? 0);
        return c.Plan.Bytes > 0 && c.Policy.MaxBytesPerDay is { } budget && total > budget
            ? $"above the daily budget of {Named(c.Policy)} (with the last 24 hours {Beside(total, budget)})" : null;
    }

    // A policy schedules each move for its own start, so those times count.
    private static string? WhyOutside(PolicyCase c)
    {
        var (name, now) = (c.Policy.Window, c.Now);
        var window = c.Windows.FirstOrDefault(w => w.Name == name) is { Enabled: true, Kind: WindowKind.Maintenance } found ? found : null;
        bool IsOpen(DateTimeOffset at) => window is not null && WindowCalendar.Open(window, at) is not null;
        var starts = c.Plan.Starts.Select(start => (start.Number, At: start.At > now ? start.At.Value : now)).ToList();
        if (starts.TrueForAll(start => start.At == now))
        {
            return IsOpen(now) ? null : $"outside the window {name}";
        }

        return starts.Find(start => !IsOpen(start.At)) is { Number: > 0 } late
            ? $"move {late.Number} would start at {late.At:u}, outside the window {name}" : null;
    }
}
