using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using static ShardConsole.ControlPlane.Sharding.Approval.Core.HotSpotAction;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Where a hot spot stands. <see cref="HotSpotChecks.All"/> defines each state.</summary>
internal enum HotSpotState
{
    AwaitsResize,
    Brief,
    Settling,
    Keyless,
    Doubtful,
    Missed,
    Measured,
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
/// <param name="Episode">See <see cref="HotSpotEvidence.EpisodeOf"/>.</param>
/// <param name="Harm">See <see cref="HotSpotEvidence.HarmOf"/>.</param>
internal sealed record CheckedHotSpot(
    Subject Subject, HotSpotState State, HotSpotAction Action, double Confidence, Episode? Episode, double Harm);

/// <summary>The one table of when to act on a hot spot. The control step and the manual both come from it.</summary>
internal static class HotSpotChecks
{
    /// <summary>The first row that applies decides.</summary>
    public static readonly IReadOnlyList<HotSpotCheck> All =
    [
        new(HotSpotState.AwaitsResize, NoMove, "a scale-out that needs no further approval comes first",
            (facts, evidence, spot) => !evidence.IsHotBefore(spot, facts.Input.Until)),
        new(HotSpotState.Brief, Wait,
            "it has done too little harm to pay for any plan, or has just fallen below its limit. An unforeseen overload of a shard, a "
            + "disk or a network has to last two minutes",
            (_, evidence, spot) => evidence.IsBrief(spot)),
        new(HotSpotState.Settling, Wait, "a plan is offloading its node, or may be missing its promise there",
            (facts, evidence, spot) => facts.Restraints.Any(restraint => !restraint.IsMiss && restraint.Node == evidence.NodeOf(spot))
                || (evidence.EpisodeOf(spot) is { IsOfNodeCpu: true } && IsAboutToOffload(facts, evidence.NodeOf(spot)!.Value))),
        new(HotSpotState.Keyless, NoMove, "it would be within its limit with no more keyless work than its peers have",
            (_, evidence, spot) => evidence.IsKeyless(spot)),
        new(HotSpotState.Doubtful, NoMove,
            "its forecast is not trusted, in one of two ways. (1) Within half an hour of a real overload, it is not measured, and is "
            + "either overdue or predicted below 90 %. (2) The forecast errs by over 10 % or has under 50 % confidence, and its mean is "
            + "within the limit, or at most 15 % above it when more than two hours ahead",
            (_, evidence, spot) => evidence.IsUnmeasured(spot) || evidence.IsDoubtful(spot)),
        new(HotSpotState.Missed, AskPerson, "an earlier plan missed its promise on the node",
            (facts, evidence, spot) => facts.Restraints.Any(restraint => restraint.Node == evidence.NodeOf(spot))),
        new(HotSpotState.Measured, Relieve, "it is measured. A plan for a node's CPU has to pay its price",
            (_, evidence, spot) => evidence.EpisodeOf(spot) is not null),
        new(HotSpotState.Predicted, Relieve, "it is only predicted", (_, _, _) => true),
    ];

    public static List<CheckedHotSpot> Of(PlanFacts facts)
    {
        var evidence = new HotSpotEvidence(facts.Input, facts.Episodes);
        return
        [
            .. from spot in evidence.HotSpots
               let row = All.First(check => check.Applies(facts, evidence, spot))
               select new CheckedHotSpot(
                   spot, row.State, row.Action, evidence.ConfidenceOf(spot), evidence.EpisodeOf(spot), evidence.HarmOf(spot)),
        ];
    }

    // A restraint begins with the first move. Until then, the same harm would pay for a second plan.
    private static bool IsAboutToOffload(PlanFacts facts, NodeId node) => facts.Open.Any(open =>
        open is { State: PlanState.Approved or PlanState.Running, Plan.Kind: Planner.Predictive or Planner.Reactive }
        && facts.Input.Now - open.Plan.MadeAt < LoadWindow.DefaultLasting && facts.Input.Offloads(open.Plan, node));
}
