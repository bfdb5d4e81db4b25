using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Model;
using static ShardConsole.ControlPlane.Sharding.Approval.Core.HotSpotAction;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Where a hot spot stands. <see cref="HotSpotChecks.All"/> defines each state.</summary>
internal enum HotSpotState
{
    Cooling,
    AwaitsResize,
    Unconfirmed,
    Jumping,
    Settling,
    Keyless,
    ClusterWide,
    Doubtful,
    Missed,
    Saturated,
    Sustained,
    Predicted,
}

/// <summary>What the control step does about a hot spot.</summary>
internal enum HotSpotAction
{
    /// <summary>It makes no plan, draws no conclusion, and leaves a waiting plan as it is.</summary>
    Wait,
    NoMove,
    AskPerson,
    Relieve,
}

/// <summary>A row of <see cref="HotSpotChecks.All"/>.</summary>
/// <param name="Condition">As a clause for the manual.</param>
internal sealed record HotSpotCheck(
    HotSpotState State, HotSpotAction Action, string Condition, Func<PlanFacts, HotSpotEvidence, Subject, bool> Applies);

/// <summary>A shard, or one resource of a node, that exceeds its limit or is predicted to.</summary>
/// <param name="Confidence">Of its forecast.</param>
/// <param name="IsConfirmed">See <see cref="HotSpotEvidence.IsConfirmed"/>.</param>
internal sealed record CheckedHotSpot(Subject Subject, HotSpotState State, HotSpotAction Action, double Confidence, bool IsConfirmed);

/// <summary>The one table of when to act on a hot spot. The control step and the manual both come from it.</summary>
internal static class HotSpotChecks
{
    /// <summary>The first row that applies decides.</summary>
    public static readonly IReadOnlyList<HotSpotCheck> All =
    [
        new(HotSpotState.Cooling, Wait, "a plan waits for approval, and the overload ended less than a minute ago",
            (_, evidence, spot) => !evidence.IsHotBefore(spot, DateTimeOffset.MaxValue)),
        new(HotSpotState.AwaitsResize, NoMove, "a scale-out that needs no further approval comes first",
            (facts, evidence, spot) => !evidence.IsHotBefore(spot, facts.Input.Until)),
        new(HotSpotState.Unconfirmed, Wait,
            "no forecast shows it, it has not lasted two of the last three minutes, and its node is not saturated",
            (_, evidence, spot) => !evidence.IsConfirmed(spot) && !evidence.IsSaturated(spot)),
        new(HotSpotState.Jumping, Wait, "its load is jumping and not yet over the limit, so a plan would be too small",
            (facts, evidence, spot) => !facts.Input.Scores.IsOverNow && facts.Input.Scores.Rising.Any(n => n == evidence.NodeOf(spot))),
        new(HotSpotState.Settling, Wait, "the effect of the last plan is not measured yet. That takes a minute, or 12 s on a full node",
            (facts, evidence, spot) => facts.Restraints.Any(restraint => !restraint.IsMiss && restraint.Node == evidence.NodeOf(spot))),
        new(HotSpotState.Keyless, NoMove, "it would be within its limit with no more keyless work than its peers have",
            (_, evidence, spot) => evidence.IsKeyless(spot)),
        new(HotSpotState.ClusterWide, NoMove,
            "no other node has room, and all traffic has risen alike or the nodes average over 90 %",
            (_, evidence, spot) => evidence.IsClusterWide(spot)),
        new(HotSpotState.Doubtful, NoMove,
            "its forecast errs by over 10 % or has under 50 % confidence, and the mean is within the limit. Beyond two hours, the mean "
            + "may be 15 % above it",
            (_, evidence, spot) => evidence.IsDoubtful(spot)),
        new(HotSpotState.Missed, AskPerson, "an earlier plan missed its promise on the node",
            (facts, evidence, spot) => facts.Restraints.Any(restraint => restraint.Node == evidence.NodeOf(spot))),
        new(HotSpotState.Saturated, Relieve,
            "load that can move takes its node above 90 %. If most other nodes rose with it, that has to last 40 s",
            (_, evidence, spot) => evidence.IsSaturated(spot)),
        new(HotSpotState.Sustained, Relieve, "it is measured, and has lasted or was predicted",
            (_, evidence, spot) => evidence.IsMeasured(spot)),
        new(HotSpotState.Predicted, Relieve, "it is only predicted", (_, _, _) => true),
    ];

    public static List<CheckedHotSpot> Of(PlanFacts facts)
    {
        var evidence = new HotSpotEvidence(facts.Input);
        var cooled = facts.Open.Any(open => open.State == PlanState.Proposed) ? evidence.Cooled : [];
        return
        [
            .. from spot in evidence.HotSpots.Concat(cooled)
               let row = All.First(check => check.Applies(facts, evidence, spot))
               select new CheckedHotSpot(spot, row.State, row.Action, evidence.ConfidenceOf(spot), evidence.IsConfirmed(spot)),
        ];
    }
}
