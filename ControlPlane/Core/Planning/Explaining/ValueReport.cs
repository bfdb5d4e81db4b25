using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>
/// Reports on a placement by the outlook, and adds what the outlook does not show: its value, and the past that it guards against.
/// </summary>
internal sealed class ValueReport(Valuation found, PlanningOptions options)
{
    private readonly Evaluation after = found.Placement;
    private readonly PlanningInput input = found.Placement.Model.Input;
    private readonly List<Easing> easings = Easing.Of(found);

    private int Steps => after.Model.Field.StepsBefore(input.PlannedUntil < input.Until ? input.PlannedUntil : input.Until);

    public PlanningResult WithoutPlan() => new PlanReport(after.Baseline, Steps, options).WithoutPlan(after);

    public PlanningResult WithPlan(string kind)
    {
        var (steps, main) = (Steps, Main());

        // The past does not say when the next overload comes, so a policy has no reason to wait.
        var (isCertain, isForPast) = (PaysBy(ScenarioKind.Present, ScenarioKind.History), main?.Set.Kind == ScenarioKind.History);
        var near = after.Model.Field.StepsBefore(input.Now + Planner.Near);
        var schedule = Schedule.Of(after, steps, options, from: options.SoonFirst && near < steps ? near : 0);
        if (isForPast)
        {
            schedule = Schedule.At(after, input.Now);
        }
        else if (isCertain && input.IsUnattended)
        {
            schedule = schedule with { Starts = Schedule.At(after, input.Now).Starts };
        }

        // A plan for a predicted overload can also hold moves for the past.
        ActionCause Revised(Change action, ActionCause cause) =>
            isForPast || cause is { Source.Kind: FindingKind.Busiest, MakesRoomFor: null } ? PastCause(action, cause) : cause;

        var report = new PlanReport(after, steps, options);
        var result = report.WithPlan(kind, schedule, Revised, Findings(report.Overloads, main));
        var figures = result.Figures with
        {
            GainMinutes = easings.Select(easing => easing.Minutes).DefaultIfEmpty().Max(),
            Confidence = isCertain && (input.Episodes is not null || isForPast) ? 1 : result.Figures.Confidence,
        };

        // A policy's search leaves out a forecast that it does not trust, and so must its verdict on a plan that pays only by it.
        if (!isCertain && input is { Episodes: not null, IsUnattended: false })
        {
            figures = figures with { Confidence = report.Confidence(trustsMeasured: false) };
        }

        return result with { Figures = figures, Value = found.Value };
    }

    private bool PaysBy(params ScenarioKind[] kinds) =>
        found.Changed.Sum(exposure => kinds.Sum(kind => exposure.SavedIn(kind, found.LoadsOf(exposure.Subject))))
        > found.Price + Valuation.PlanPrice;

    // What is measured or predicted says more than the past, as long as it justifies the plan by itself.
    private Easing? Main()
    {
        var eased = easings.FindAll(easing => easing.Minutes > 0);
        var past = eased.Find(easing => easing.Set.Kind == ScenarioKind.History);
        var ahead = eased.Find(easing => easing.Set.Kind != ScenarioKind.History);
        return past is null || (ahead is not null && PaysBy(ScenarioKind.Present, ScenarioKind.Forecast)) ? ahead : past;
    }

    private IReadOnlyList<PlanFinding> Findings(IReadOnlyList<PlanFinding> ofOutlook, Easing? main)
    {
        if (main is null)
        {
            return ofOutlook;
        }

        if (main.Set.Kind == ScenarioKind.History)
        {
            return [FindingOf(main), .. WorstPastPeak(FindingOf(main)), .. ofOutlook];
        }

        if (ofOutlook is not [var first, ..] || !(first.After < first.Before))
        {
            return [FindingOf(main), .. ofOutlook];
        }

        var past = easings.Find(easing => easing is { Set.Kind: ScenarioKind.History, Minutes: > 0 });
        return past is null ? ofOutlook : [.. ofOutlook, FindingOf(past)];
    }

    private PlanFinding FindingOf(Easing easing)
    {
        // Of a shard and its node, the node says more.
        bool IsItsNode(Easing other) => other.Set.Kind == easing.Set.Kind && other is { Subject.IsNode: true, Minutes: > 0 }
            && !easing.Subject.IsNode && other.Subject.Owner == after.Baseline.LeaderOf(easing.Subject.Owner);
        easing = easings.Find(IsItsNode) ?? easing;
        var (subject, at) = (easing.Subject, easing.Set.Field.Starts[easing.Step]);
        var unit = subject.IsNode ? subject.Limit / subject.Capacity : subject.Limit;
        var finding = Diagnosis.Of(after, subject, 1) with
        {
            Kind = easing.Set.Kind == ScenarioKind.Forecast && subject.Resource is null ? FindingKind.Risk : FindingKind.Overload,
            At = at,
            PeakAt = at,
            Before = unit * easing.Before,
            After = unit * easing.After,
            Measured = null,
            Range = null,
            Likely = null,
            Basis = easing.Set.Kind == ScenarioKind.Present ? FindingBasis.Measured : FindingBasis.Forecast,
        };
        return easing.Set.Kind != ScenarioKind.History ? finding
            : PastFinding(finding, subject) with { Recurrence = RecurrenceOf(easing, unit) };
    }

    // Its peak with the plan may be on another day than the one that the plan lowers.
    private PlanFinding PastFinding(PlanFinding finding, Subject subject) =>
        finding with { Kind = FindingKind.PastOverload, Basis = FindingBasis.History, After = PastPeak(found, subject) };

    // The node that the plan would have left busiest, if that is near its limit and not the main one.
    private IEnumerable<PlanFinding> WorstPastPeak(PlanFinding main) => after.Model.Resources.Select(node => node[0])
        .Where(cpu => cpu.IsLimited && PastPeak(found, cpu) > PlanLimits.Aim(options) * cpu.Limit / cpu.Capacity)
        .Where(cpu => cpu.Name != main.Subject)
        .OrderByDescending(cpu => PastPeak(found, cpu)).Take(1)
        .Select(cpu => PastFinding(Diagnosis.Of(after, cpu, 1), cpu) with
        {
            Before = PastPeak(found.Baseline, cpu),
            Measured = null,
            Range = null,
            Likely = null,
        });

    private static double PastPeak(Valuation value, Subject subject) =>
        value.LoadsOf(subject)[value.ExposureOf(subject).RangeOf(ScenarioKind.History)].DefaultIfEmpty().Max()
        / (subject.IsNode ? subject.Capacity : 1);

    private Recurrence RecurrenceOf(Easing easing, double unit)
    {
        var (exposure, starts) = (found.ExposureOf(easing.Subject), easing.Set.Field.Starts);
        var offset = exposure.RangeOf(ScenarioKind.History).Start.Value;
        var level = easing.Subject.IsNode && unit * easing.Before > PlanLimits.Severe ? Math.Max(unit, PlanLimits.Severe) : unit;
        int DayOf(DateTimeOffset start) => Math.Clamp((input.Now - start).Days, 0, PastLoad.Days - 1);
        var days = starts.Where((_, step) => unit * exposure.Ratio(exposure.Baseline, offset + step) > level).Select(DayOf).Distinct();
        return new Recurrence(level, days.Count(), DayOf(starts[0]) + 1);
    }

    // The outlook may show nothing on the subjects of such an action.
    private ActionCause PastCause(Change action, ActionCause cause)
    {
        var sources = after.Model.SourcesOf(action).ToHashSet();
        var ofSources = easings.Where(easing => easing.Set.Kind == ScenarioKind.History && sources.Contains(easing.Subject));
        if (ofSources.MaxBy(easing => easing.Subject.IsNode) is not { } past)
        {
            return cause;
        }

        var (exposure, field) = (found.ExposureOf(past.Subject), past.Set.Field);
        var range = exposure.RangeOf(ScenarioKind.History);
        int[] segments = action.IsTransfer ? after.SegmentsOf(action.Item) : [action.Item];
        var share = Enumerable.Range(0, field.StepCount).Where(step => exposure.IsReason(range.Start.Value + step))
            .Max(step => segments.Sum(segment => field.Means(LoadRole.Lead, segment)[step]) / exposure.Baseline[range.Start.Value + step]);
        var leader = action.IsTransfer ? action.To : after.LeaderOf(action.To);
        var target = past.Subject.IsNode && leader >= 0 ? after.Model.Resources[leader][0] : after.Model.Subjects[action.To];
        var peak = found.LoadsOf(target)[found.ExposureOf(target).RangeOf(ScenarioKind.History)].Max();
        var unit = target is { IsNode: true, Capacity: > 0 } ? target.Capacity : 1;
        return cause with
        {
            Source = FindingOf(past),
            Share = share,
            Target = Diagnosis.Of(after, target, 1) with { After = peak / unit },
            MakesRoomFor = null,
        };
    }
}
