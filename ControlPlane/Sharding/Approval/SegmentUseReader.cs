using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Gathers the <see cref="SegmentUse"/> from plans, constraints, events and the forecast.</summary>
internal sealed class SegmentUseReader(PlanStore plans, SettingsStore settings, EventDesk events, ForecastStore forecasts)
{
    public async Task<SegmentUse> ReadAsync(CancellationToken cancellation)
    {
        var scopes = (await events.EventsAsync(cancellation)).Select(scoped => scoped.Scope).ToList();

        // In this order, because a plan that ends becomes a pin.
        var open = (await plans.InAsync(PlanStates.Open, cancellation)).Concat(await plans.AwaitingPinAsync(cancellation));
        var (rules, steps) = (settings.Now.Values.Constraints, forecasts.Latest(LoadMetric.Cpu)?.Mean);
        return new SegmentUse
        {
            Named =
            [
                .. open.SelectMany(plan => plan.Plan.Moves).Select(move => move.Segment),
                .. rules.SelectMany(rule => rule.Segments).Select(segment => new SegmentId((ushort)segment)),
                .. scopes.Where(scope => scope.TaggedSlot is null).SelectMany(scope => scope.Segments ?? []),
            ],
            Tagged =
            [
                .. rules.SelectMany(rule => rule.Tags).Select(KeyName.SlotOfTag).Concat(scopes.Select(s => s.TaggedSlot)).OfType<int>(),
            ],
            Peaks = steps is [var first, ..] ? [.. first.Select((_, segment) => steps.Max(step => step[segment]))] : [],
        };
    }
}
