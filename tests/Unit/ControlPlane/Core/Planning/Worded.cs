using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>The planner's results with their sentences, as the control plane stores them.</summary>
internal static class Worded
{
    public static PlanningResult Run(PlanningInput input, PlanningOptions options) =>
        PlanText.Write(Sizing.AddTo(Planner.Run(input, options), input), input.Now);

    /// <param name="load">By segment, and by the hours before now, from 1.</param>
    public static PlanningInput WithHistory(this PlanningInput input, Func<int, int, double> load, int hours = 7 * 24) => input with
    {
        History = LoadField.Certain(
            [.. Enumerable.Range(0, hours).Select(step => input.Now.AddHours(step - hours))],
                [.. Enumerable.Repeat(TimeSpan.FromHours(1), hours)],
            input.SegmentBytes.Count, (role, segment, step) => role == LoadRole.Lead ? load(segment, hours - step) : 0),
    };

    public static string? Advice(this PlanningResult result) => result.Shortage is { } size ? FindingText.Of(size, ClusterCase.Now) : null;

    public static IReadOnlyDictionary<ShardId, double> ShardPeaks(this PlanningInput input) =>
        PlanPreconditionCheck.ShardPeaks(input.Scores, input.UnderWay);
}
