using ShardConsole.ControlPlane.Core.Planning.Model;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>What a placement does for one subject in the scenarios of one kind. Loads are ratios of the limit.</summary>
/// <param name="Saved">In slow seconds.</param>
/// <param name="Step">The step of the set's field with the highest load before the plan.</param>
/// <param name="Minutes">The minutes of overload that end, or ease by five points. It is 0 unless some load clearly falls.</param>
internal sealed record Easing(Subject Subject, ScenarioSet Set, double Saved, int Step, double Before, double After, double Minutes)
{
    /// <summary>
    /// Light tenants gain too little by leaving a saturated node, unless it stays so. After this many seconds, the fall that counts
    /// shrinks in proportion to the overload's age, down to the least share.
    /// </summary>
    private const double LastingSeconds = 600, LeastShare = 0.1;

    /// <summary>All overloads that a placement lowers, the greatest saving first.</summary>
    public static List<Easing> Of(Valuation value) =>
    [
        .. value.Changed.SelectMany(exposure => exposure.Sets.Select(set => Of(value, exposure, set)))
            .OfType<Easing>().OrderByDescending(easing => easing.Saved),
    ];

    private static Easing? Of(Valuation value, Exposure exposure, ScenarioSet set)
    {
        var (subject, loads, offset) = (exposure.Subject, value.LoadsOf(exposure.Subject), exposure.RangeOf(set.Kind).Start.Value);
        var overloads = Enumerable.Range(offset, set.Scenarios.Length).Where(exposure.IsReason)
            .Select(k => (Index: k, Before: exposure.Ratio(exposure.Baseline, k), After: exposure.Ratio(loads, k))).ToList();
        if (overloads.Count == 0 || exposure.SavedIn(set.Kind, loads) is not (> 0 and var saved))
        {
            return null;
        }

        var episode = set.Kind == ScenarioKind.Present && !value.IsClusterOver
            ? value.Placement.Model.Input.Episodes?.Of(subject.Name, subject.Resource) : null;
        bool Falls(double before, double after) => before - after >= LeastFall(subject, before, episode?.Seconds ?? 0) - 1e-5;

        var eased = overloads.FindAll(one => one.After <= 1 + 1e-6 || Falls(one.Before, one.After));
        var minutes = eased.Exists(one => Falls(one.Before, one.After)) ? eased.Sum(one => exposure.Scenarios[one.Index].Minutes) : 0;
        var peak = overloads.MaxBy(one => one.Before);
        return new(subject, set, saved, peak.Index - offset, peak.Before, overloads.Max(one => one.After), minutes);
    }

    private static double LeastFall(Subject subject, double before, double ageSeconds)
    {
        // A shard has no real capacity, so far above its threshold it has to fall by a share of its load.
        var capacity = subject.Capacity / subject.Limit;
        if (!subject.IsNode)
        {
            return PlanLimits.Margin * Math.Max(capacity, before);
        }

        var share = before > capacity ? Math.Clamp(LastingSeconds / ageSeconds, LeastShare, 1) : 1;
        return PlanLimits.Margin * capacity * share;
    }
}
