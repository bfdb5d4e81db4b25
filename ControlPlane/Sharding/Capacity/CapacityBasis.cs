using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Capacity.Core;

namespace ShardConsole.ControlPlane.Sharding.Capacity;

/// <summary>The cluster and its outlook at one moment, from which both the advice and the resizes follow.</summary>
/// <param name="Replicas">The servers that come with each primary; 0 on our own nodes, whose replicas share them.</param>
internal sealed record CapacityBasis(
    FleetState State, ScoreBoard Board, IReadOnlyList<long> SegmentBytes, IReadOnlyList<StepDemand> Steps, SizeRules Rules, int Replicas)
{
    /// <summary>Another tool places the slots, so <see cref="Steps"/> are those of an even split.</summary>
    public bool IsSplitByCount => State.AdviceOnly is not null;

    /// <summary>The demand of an even split, whoever places the slots.</summary>
    public IReadOnlyList<StepDemand> EvenSteps { get; init; } = [];

    /// <summary>The demand with the bursts of the moment. A scale-in has to leave room for them, but they buy no server.</summary>
    public required Lazy<IReadOnlyList<StepDemand>> StepsWithBursts { get; init; }

    /// <summary>The demand without a safety margin, and without peaks that may not come.</summary>
    public required Lazy<IReadOnlyList<StepDemand>> LikelySteps { get; init; }

    /// <summary>An empty primary counts only where ShardConsole can fill it.</summary>
    public static int SizeOf(FleetState state, FleetCapabilities can) => !can.HasPrimaries ? state.Nodes.Count
        : state.AdviceOnly is null ? state.Map.Shards.Length : state.Map.Owners.Distinct().Count();

    /// <summary>Null until the cluster was measured.</summary>
    public static CapacityBasis? Of(
        IFleet fleet, LoadIntake intake, ScoreKeeper scores, SettingsValues settings, IScalingStatus scaling, LoadEvidence evidence)
    {
        var state = fleet.State;
        if (scores.Score(scores.Options with { HorizonHours = 24 }) is not { } expected || intake.Live is not { } live)
        {
            return null;
        }

        long[] bytes = [.. live.Now(LoadMetric.DataBytes).Select(size => size > 0 ? (long)size : 0)];
        var (present, copies) = (SizeOf(state, fleet.Capabilities), ResourcePrices.Replicas(state.Map));

        // No group of our own nodes can have more replicas than there are nodes.
        var minimum = Math.Max(settings.MinPrimaries, fleet.Capabilities.HasPrimaries ? 0 : Math.Max(copies, state.MetaReplicas.Count));
        IReadOnlyList<StepDemand> Even(ScoreBoard of) =>
        [
            .. CapacityOutlook.Of(of, bytes, scores.Prices?.MemoryBase ?? 0, state.AdviceOnly is not null)
                .Select(step => step.WithCpu(WithTrustedMargins(step.Cpu, state, evidence))),
        ];
        IReadOnlyList<StepDemand> Placed(IReadOnlyList<StepDemand> all) =>
            state.AdviceOnly is not null ? all : [.. all.Select(step => step.Placed())];
        var board = expected.Sustained();
        if (Even(board) is not { Count: > 0 } even)
        {
            return null;
        }

        var steps = Placed(even);

        // The lead time is that of the largest scale-out in sight: from this size, or else from the lowest that a scale-in could reach.
        int[] needs = [.. steps.Select(step => step.Need(minimum).Primaries)];
        var from = needs.Max() <= present && settings.ScaleIn ? needs.Min() : present;
        var to = Math.Max(from + 1.0, Math.Min(needs.Max(), settings.MaxPrimaries));
        var lead = scaling.LeadTime(new CopyVolume(bytes.Sum() / (present + 1.0), bytes.Sum() * (1 - (from / to))));
        var rules = new SizeRules(present, minimum, int.MaxValue, lead);
        return new CapacityBasis(state, board, bytes, steps, rules, fleet.Capabilities.HasPrimaries ? copies - 1 : 0)
        {
            EvenSteps = even,
            StepsWithBursts = new(() => Placed(Even(expected))),
            LikelySteps = new(() => Placed(Even(board.Likely()))),
        };
    }

    private static Demand WithTrustedMargins(Demand cpu, FleetState state, LoadEvidence evidence)
    {
        // An outage makes the forecast's errors large, but all of them are too high. A margin for them would buy servers for no load.
        if (evidence.IsFarBelowHistory)
        {
            return cpu with { OwnMargin = 0, SharedMargin = 0 };
        }

        // Without slot statistics a segment's own error is that of the estimate, which changes with every resize.
        return state.LoadEstimated is null ? cpu : cpu with { OwnMargin = 0 };
    }
}
