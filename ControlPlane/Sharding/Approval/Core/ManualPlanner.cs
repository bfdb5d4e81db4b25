using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>Turns an operator's selection into a plan with one target shard, or into a refusal.</summary>
internal sealed class ManualPlanner(ManualFacts facts, MoveSelection selection, PlanningOptions options)
{
    /// <summary>Of the possible targets, this many of the emptiest are evaluated with the move.</summary>
    private const int MaxEvaluated = 32;

    private const int MaxNames = 6;

    private readonly ManualRules rules = new(facts);
    private readonly Evaluation before = Evaluation.Of(facts.Input);
    private readonly FleetState cluster = facts.Cluster;
    private readonly ShardMap map = facts.Input.Scores.Map;
    private readonly IReadOnlyList<SegmentId> selected = selection.Segments(facts.Cluster.Layout);

    /// <summary>Exactly one of the two is set.</summary>
    public (PlanningResult? Result, Outcome? Refusal) Run()
    {
        if (cluster.Nodes.FirstOrDefault(IsTarget) is { } node)
        {
            return ToNode(node);
        }

        if (selection.To == MoveRequest.Best)
        {
            return ToBest();
        }

        if (ShardId.TryParse(selection.To, out var shard) && selection.To.StartsWith('s') && map.Find(shard) is not null)
        {
            return To([shard], Outside([shard]));
        }

        return (null, new Outcome("invalid", $"to: There is no target \"{selection.To}\". Use {KnownTargets()}."));
    }

    private bool IsTarget(FleetNode node) => selection.To.Length > 0
        && node.Aliases.Concat([node.Member.Name, node.ServerId, node.Id.ToString()]).Contains(selection.To);

    private List<SegmentId> Outside(List<ShardId> shards) => [.. selected.Where(segment => !shards.Contains(map.OwnerOf(segment)))];

    private (PlanningResult?, Outcome?) ToNode(FleetNode node)
    {
        if (rules.WhyNot(node) is { } refusal)
        {
            return (null, refusal);
        }

        var led = map.Shards.Select(shard => shard.Id).Where(shard => cluster.LeaderOf(shard) == node.Id).ToList();
        if (led.Count == 0)
        {
            var role = facts.Terms.HasPrimaries ? "is not a primary" : "leads no shard";
            return (null, new Outcome("invalid", $"to: {node.Member.Name} {role}. Use {KnownTargets()}."));
        }

        return To(led, Outside(led));
    }

    private (PlanningResult?, Outcome?) ToBest()
    {
        var others = map.Shards.Select(shard => shard.Id).Except(selected.Select(map.OwnerOf)).ToList();
        if (others.Count == 0)
        {
            return (null, new Outcome(
                "no-target", "Every shard holds a part of the selection. Name a target, select less, or add a node."));
        }

        return To(others, [.. selected]);
    }

    private (PlanningResult?, Outcome?) To(List<ShardId> targets, List<SegmentId> segments)
    {
        if (segments.Count == 0)
        {
            var held = $"{selection.To} already holds {ManualText.Name(selected, facts)}. Choose another target.";
            return (null, new Outcome("already-there", held));
        }

        if (segments.Select(rules.WhyStays).FirstOrDefault(why => why is not null) is { } stays)
        {
            return (null, stays);
        }

        var drafts = targets.OrderBy(target => Fullness(before, target)).Select(target => Draft(segments, target));
        var best = drafts.Where(draft => rules.WhyNot(draft) is null).Take(MaxEvaluated)
            .MinBy(draft => Fullness(before.With(draft.Moves, []), draft.Moves[0].To));
        if (best is not null)
        {
            return (Report(best), null);
        }

        var refusal = rules.WhyNot(drafts.First())!;
        var none = $"None of the {targets.Count} possible targets can take the move. {refusal.Detail}";
        return (null, targets.Count == 1 ? refusal : refusal with { Detail = none });
    }

    // A target that stays within all limits comes first. Among those, the shard's and its leader's room count alike.
    private (double Excess, double Load) Fullness(Evaluation placement, ShardId target)
    {
        var (model, shard) = (placement.Model, placement.Model.IndexOf(target));
        double Of(Subject subject) => placement.Peak(subject, model.Field.StepCount) / subject.Limit;

        var own = Of(model.Subjects[shard]);
        var leader = placement.LeaderOf(shard) is >= 0 and var node ? model.Resources[node].Max(Of) : 0;
        return (Math.Max(1, model.SubjectsOf(shard).Max(Of)), own + leader);
    }

    private Plan Draft(List<SegmentId> segments, ShardId target) => new(
        PlanKinds.Manual, facts.Input.Now, map.Epoch, "",
        [.. segments.Select((segment, i) => new Move(i + 1, segment, map.OwnerOf(segment), target, 0, 0, ""))],
        new PlanPreconditions([], [], 1, []));

    private PlanningResult Report(Plan draft)
    {
        var (after, now) = (before.With(draft.Moves, []), facts.Input.Now);
        var result = new PlanReport(after, after.Model.Field.StepCount, options).WithPlan(PlanKinds.Manual, Schedule.At(after, now));
        var (headline, reason) = ManualText.Reason(result.Plan!, selection, facts);

        // No predicted peak is a precondition, and the start is the approver's choice.
        var plan = new Plan(
            PlanKinds.Manual, now, map.Epoch, reason,
            [.. result.Plan!.Moves.Select(move => move with { Reason = ManualText.MoveReason(selection), StartAt = null })],
            result.Plan.Preconditions with { ShardPeaks = [] });
        return result with { Plan = plan, Headline = headline, Reason = reason, Figures = result.Figures with { SuggestedStart = null } };
    }

    private string KnownTargets()
    {
        static string Few(List<string> names) => string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? ", …" : "");

        var leaders = map.Shards.Select(shard => cluster.Find(cluster.LeaderOf(shard.Id))?.Member.Name).OfType<string>();
        var nodes = Few([.. leaders.Distinct().Order(StringComparer.Ordinal)]);
        return facts.Terms.HasPrimaries
            ? $"a primary ({nodes}) or \"best\""
            : $"a shard ({Few([.. map.Shards.Select(shard => $"{shard.Id}")])}), a node ({nodes}) or \"best\"";
    }
}
