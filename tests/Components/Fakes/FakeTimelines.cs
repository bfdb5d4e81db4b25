using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Components.Fakes;

/// <summary>Timelines by the name of their hot spot.</summary>
internal sealed class FakeTimelines : Dictionary<string, PlanTimeline>, IPlanTimelines
{
    public Task<PlanTimeline?> OfAsync(string planId, PlanHotSpot hotSpot, CancellationToken cancellation) =>
        Task.FromResult(this.GetValueOrDefault(hotSpot.Name));
}
