using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>Tells whether the overload that a planner's result leaves is due to the cluster's size, by the formula of capacity.</summary>
internal static class Sizing
{
    public static PlanningResult AddTo(PlanningResult result, PlanningInput input) =>
        result.Findings.Any(finding => finding.After > finding.Limit && finding.Kind != FindingKind.Risk)
            ? result with { Shortage = ShortageOf(input) } : result;

    private static Shortage? ShortageOf(PlanningInput input)
    {
        if (input.Scores is { Reactive: not null, Measured.Window.IsComplete: false })
        {
            return null;
        }

        var board = input.Scores.Sustained();
        var memoryBase = board.Field.Beside.FirstOrDefault(load => load.Resource == NodeResource.Memory)?.Base ?? 0;
        IEnumerable<StepDemand> StepsOf(ScoreBoard scores) =>
            CapacityOutlook.Of(scores, input.SegmentBytes, memoryBase, isSplitByCount: false).Select(step => step.Placed());
        var up = board.Members.Count(member => member is { Alive: true, TakesLoad: true });

        // Only the likely load says that a cluster is too small. The size to grow to has the safety margin.
        if (StepsOf(board.Likely()).All(step => step.Tolerates(up)))
        {
            return null;
        }

        var (need, at) = StepsOf(board).Select(step => (Need: step.Need(1), step.Start)).MaxBy(step => step.Need.Primaries);
        return new Shortage(need.Primaries, up, board.Members[0].IsPrimary is not null, at, need.LimitedBy switch
        {
            CapacityLimit.Memory => NodeResource.Memory,
            CapacityLimit.Network => NodeResource.Network,
            CapacityLimit.Disk => NodeResource.Disk,
            _ => null,
        });
    }
}
