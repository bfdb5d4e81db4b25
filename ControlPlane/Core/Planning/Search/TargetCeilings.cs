using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// The safety limit on the targets of a source, whatever a move saves. A target may exceed its own limit in the outlook only while it
/// stays clearly below the source, and a node only up to <see cref="PlanLimits.Full"/>, unless the source is sure to saturate soon.
/// </summary>
internal static class TargetCeilings
{
    public static Objective For(Subject source, Valuation value)
    {
        var (before, exposure) = (value.Placement.Baseline, value.ExposureOf(source));
        var (model, input) = (before.Model, before.Model.Input);
        var near = model.Field.StepsBefore(input.Now + Planner.Near);
        if (input.BalancesLeaders)
        {
            return new Objective(model.Field.StepsBefore(input.Until), _ => 1, _ => 1);
        }

        // Load that is only predicted, or assumed, must not keep a full node from room that is measured.
        if (model.NodeOf(source) is { } node && value.IsFull(model.Resources[model.IndexOf(node.Member.Id)][0], atStart: true))
        {
            return new Objective(0, _ => 1, _ => 1);
        }

        var worst = Enumerable.Range(0, exposure.Scenarios.Length).Where(exposure.IsReason)
            .Select(scenario => exposure.Ratio(exposure.Baseline, scenario)).DefaultIfEmpty().Max();
        var peak = worst * source.Limit / source.Capacity;
        var highest = peak - (PlanLimits.Margin * (source.IsNode ? 1 : Math.Max(1, peak)));
        var most = IsSurelySaturated(source, before) ? double.MaxValue : PlanLimits.Full;
        double Ceiling(Subject target)
        {
            if (!target.IsLimited || (target.IsNode && (!source.IsNode || target.Resource != source.Resource)))
            {
                return 1;
            }

            return Math.Max(1, Math.Min(highest, target.IsNode ? most : double.MaxValue) * target.Capacity / target.Limit);
        }

        // Distant hours change with every forecast, so they bind only a plan that is made for them.
        var planned = model.Field.StepsBefore(input.PlannedUntil < input.Until ? input.PlannedUntil : input.Until);
        return new Objective(before.Peak(source, planned) > source.Limit ? planned : Math.Min(near, planned), _ => 1, Ceiling);
    }

    // An hourly step has the mean error of its hour, which makes a short burst look certain.
    public static bool IsSurelySaturated(Subject source, Evaluation before) => source is { IsNode: true, Resource: null, Capacity: > 0 }
        && Enumerable.Range(1, source.Field.StepCount - 1).Any(step => before.Likely(source, step) > source.Capacity
            && source.Field.SpanMinutes[step] < 60 && before.SumOf(source).Sd(step) <= PlanLimits.Far * before.SumOf(source).Mean(step));
}
