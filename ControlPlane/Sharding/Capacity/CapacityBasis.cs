using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Prediction.Scores;

namespace ShardConsole.ControlPlane.Sharding.Capacity;

/// <summary>The cluster and its outlook at one moment, from which both the advice and the resizes follow.</summary>
/// <param name="Replicas">The servers that come with each primary; 0 on our own nodes, whose replicas share them.</param>
internal sealed record CapacityBasis(
    FleetState State, ScoreBoard Board, IReadOnlyList<long> SegmentBytes, IReadOnlyList<StepDemand> Steps, SizeRules Rules, int Replicas)
{
    public static int SizeOf(FleetState state, FleetCapabilities can) => can.HasPrimaries ? state.Map.Shards.Length : state.Nodes.Count;

    /// <summary>Null until the cluster was measured.</summary>
    public static CapacityBasis? Of(IFleet fleet, LoadIntake intake, ScoreKeeper scores, SettingsValues settings, IScalingStatus scaling)
    {
        var state = fleet.State;
        if (scores.Score(scores.Options with { HorizonHours = 24 }) is not { } board || intake.Live is not { } live)
        {
            return null;
        }

        long[] bytes = [.. live.Now(LoadMetric.DataBytes).Select(size => size > 0 ? (long)size : 0)];
        var (present, copies) = (SizeOf(state, fleet.Capabilities), ResourcePrices.Replicas(state.Map));

        // No group of our own nodes can have more replicas than there are nodes.
        var minimum = Math.Max(settings.MinPrimaries, fleet.Capabilities.HasPrimaries ? 0 : Math.Max(copies, state.MetaReplicas.Count));
        var rules = new SizeRules(present, minimum, int.MaxValue, scaling.LeadTime(bytes.Sum() / (present + 1.0)));
        return CapacityOutlook.Of(board, bytes, scores.Prices?.MemoryBase ?? 0) is { Count: > 0 } steps
            ? new CapacityBasis(state, board, bytes, steps, rules, fleet.Capabilities.HasPrimaries ? copies - 1 : 0) : null;
    }
}
