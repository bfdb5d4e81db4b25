using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>A decision to resize, written as a plan.</summary>
internal sealed record ResizeProposal(Plan Plan, PlanFindings Findings)
{
    /// <summary>What a policy will judge the stored plan by.</summary>
    public PolicyFacts Facts => new StoredPlan(Plan.Hash, PlanState.Proposed, 0, Plan, Findings, null, [], []).Facts;

    /// <param name="isHistoryEstimated">The forecast rests on history whose split among the slots is a guess.</param>
    /// <param name="caveat">What the inspection of new servers cannot compare; null if there is nothing.</param>
    public static ResizeProposal Of(
        ResizeSituation situation, ResizeDecision decision, ResizeTrial trial, bool isHistoryEstimated, string? caveat)
    {
        var (now, board, change, cause) = (situation.Facts.Now, situation.Basis.Board, decision.Change!, decision.Cause);
        var (headline, action) = cause is null
            ? ScaleInText(situation, change, trial.Resize)
            : ScaleOutText(cause, trial.Resize, now, situation.Facts.Nouns);
        action = trial.Resize.ByOwner ? $"asks the cluster's owner for {CapacityText.Primaries(change.To)}" : action;
        var (before, after) = (trial.Findings.Nodes.Max(node => node.Before), trial.Findings.Nodes.Max(node => node.After));
        var effect = before is null || after is null ? "."
            : $", and the busiest one then peaks at {Words.Percent(after.Value)} of its CPU instead of {Words.Percent(before.Value)}.";
        string?[] reason =
            [$"{headline} The plan {action}{effect}", decision.NeedsPerson ? decision.Hold!.Reason : null, cause is null ? null : caveat];

        // A scale-out that is due for measured load, for memory or for the minimum would be needed whatever the history is.
        var restsOnForecast = board.Reactive is null && !(cause is not null && change.StartAt <= now
            && (board.IsOverNow || cause.Need.LimitedBy == CapacityLimit.Minimum || IsShortOfMemory(situation.Facts)));
        return new ResizeProposal(
            new Plan(
                PlanKinds.Resize, now, situation.Basis.State.Map.Epoch, string.Join(' ', reason.OfType<string>()), [],
                new PlanPreconditions([], [], 1, []), Resize: trial.Resize),
            trial.Findings with
            {
                Headline = headline,
                ForecastAt = board.ForecastAt,
                SuggestedStart = change.StartAt > now ? change.StartAt : null,
                CrossesAt = cause?.ShortAt,
                IsEstimated = isHistoryEstimated && restsOnForecast,
                FollowsFailure = decision.NeedsPerson,
            });
    }

    private static bool IsShortOfMemory(ResizeFacts facts) =>
        facts.Steps[0].Resources.Any(demand => demand.Resource == CapacityLimit.Memory && demand.Primaries() > facts.Size.Present);

    private static (string Headline, string Action) ScaleOutText(
        GrowthCause cause, PlanResize resize, DateTimeOffset now, NodeNouns nouns) => (
        cause.Need.LimitedBy == CapacityLimit.Minimum ? $"The minimum size is {nouns.Size(cause.Need.Primaries)}."
            : $"The load needs {nouns.Size(cause.Need.Primaries)} {(cause.At <= now ? "now" : $"at {Words.Time(cause.At, now)}")}, "
                + $"limited by {CapacityText.Of(cause.Need.LimitedBy)}.",
        $"adds {nouns.Size(resize.Change)}"
            + (resize.Replicas == 0 ? "" : $" with {Show.Of(resize.Replicas, "replica")}{(resize.Change > 1 ? " each" : "")}"));

    private static (string Headline, string Action) ScaleInText(ResizeSituation situation, SizeChange change, PlanResize resize) => (
        change.From > situation.Facts.Settings.MaxPrimaries ? $"The maximum size is {change.To} {situation.Facts.Nouns.Primaries}."
            : $"{resize.To} {situation.Facts.Nouns.Primaries} are enough until {Words.Time(change.Until, situation.Facts.Now)}.",
        $"removes {string.Join(", ", resize.Remove.Select(node => situation.Basis.State.Find(node)?.Member.Name))}");
}
