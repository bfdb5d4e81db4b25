using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>The planner's results with their sentences, as the control plane stores them.</summary>
internal static class Worded
{
    public static PlanningResult Run(PlanningInput input, PlanningOptions options) =>
        PlanText.Write(Sizing.AddTo(Planner.Run(input, options), input), input.Now);

    public static string? Advice(this PlanningResult result) => result.Shortage is { } size ? FindingText.Of(size, ClusterCase.Now) : null;

    public static IReadOnlyDictionary<ShardId, double> ShardPeaks(this PlanningInput input) =>
        PlanPreconditionCheck.ShardPeaks(input.Scores, input.UnderWay);
}
