using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

/// <summary>Why an action of a running plan is not started.</summary>
/// <param name="IsNeedless">Its source no longer needs it; otherwise it would overload its target.</param>
internal sealed record Objection(bool IsNeedless, string Reason);

/// <summary>Evaluates the rest of a running plan under the newest outlook, since a plan can outlast its forecast by hours.</summary>
internal static class SecondLook
{
    /// <summary>The actions that should not start, by number.</summary>
    /// <param name="input">Counts other plans, and the actions of this one that have started, as under way.</param>
    /// <param name="left">The numbers of the actions that have not started.</param>
    /// <param name="basis">The time that the plan was made for. Harm after it is left to later plans, as it was by the planner.</param>
    public static IReadOnlyDictionary<int, Objection> At(
        PlanningInput input, PlanningOptions options, Plan plan, IReadOnlySet<int> left, PlanBasis basis)
    {
        // Other plans do not count as done here: a hot spot that one of them is still removing needs the migration slots.
        var isLowPriority = plan.Kind == RebalancePlanner.Kind;
        if (isLowPriority && RebalancePlanner.HasHotSpot(Evaluation.Of(input with { UnderWay = [], TransfersUnderWay = [] })))
        {
            return left.ToDictionary(number => number, _ => new Objection(true, RebalancePlanner.GivesWay));
        }

        var before = Evaluation.Of(input.For(basis));
        var numbers = plan.Transfers.Select(t => (t.Number, Change: before.ChangeOf(t)))
            .Concat(plan.Moves.Select(m => (m.Number, Change: before.ChangeOf(m))))
            .Where(action => left.Contains(action.Number) && action.Change is not null).ToDictionary(a => a.Change!.Value, a => a.Number);
        var objections = new Dictionary<int, Objection>();

        // Without a forecast, the load that a predictive plan is for may still come.
        var needed = isLowPriority || basis.IsDrain || (input.Scores.Reactive is not null && plan.Kind != Planner.Reactive)
            ? [.. numbers.Keys]
            : Needed(before, [.. numbers.Keys], options, hasStarted: left.Count < plan.ActionCount);

        // The first segment of a co-access group may relieve its source enough, but the others still have to follow it.
        var begun = plan.Moves.Where(move => move.Clump is not null && before.ChangeOf(move) is null).Select(m => m.Clump).ToHashSet();
        needed.UnionWith(plan.Moves.Where(move => begun.Contains(move.Clump)).Select(before.ChangeOf).OfType<Change>());
        foreach (var change in numbers.Keys.Except(needed))
        {
            var steps = before.Model.Field.StepCount;
            var source = before.Model.SourcesOf(change).MaxBy(subject => before.Peak(subject, steps) / subject.Limit)!;
            objections[numbers[change]] = new Objection(
                true, $"{source.Name} is now predicted to reach only {Words.Figure(source, before.Peak(source, steps))} "
                    + $"({Words.Limit(source)})");
        }

        // The last action that adds to an overloaded target goes first, since those before it may fit.
        var after = before.With(numbers.Keys.Where(needed.Contains));
        while (FirstHarm(after, before.Model.Field.StepsBefore(input.Now + basis.Ahead)) is { } harm)
        {
            var score = after.Scores(harm.Subject)[harm.Step];
            var adds = (Change change) => after.With([change.Reversed]).Scores(harm.Subject)[harm.Step] < score - 1e-9;
            var last = after.Changes.Reverse().Where(adds).Append(after.Changes[^1]).First();
            objections[numbers[last]] = new Objection(false, Words.WouldReach(harm, input.Now));
            after = after.With([last.Reversed]);
        }

        KeepTogether(input.Constraints, plan, left, objections);
        return objections;
    }

    /// <summary>
    /// The first subject that a placement likely takes over its limit, or further over it. That is no harm if it stays below what the
    /// source would carry without its help, and, for a node, below <see cref="PlanLimits.Full"/> unless the load is only predicted
    /// and would saturate the source.
    /// </summary>
    public static Harm? FirstHarm(Evaluation after, int steps)
    {
        var before = after.Baseline;
        Subject[] sources = [.. after.Changes.SelectMany(after.Model.SourcesOf).Distinct().Where(source => source.IsLimited)];
        foreach (var subject in after.Changes.SelectMany(change => after.Model.SourcesOf(change.Reversed)).Distinct())
        {
            for (var step = 0; step < steps; step++)
            {
                var (score, likely) = (after.Scores(subject)[step], after.Likely(subject, step));
                if (likely > subject.Limit && score > before.Scores(subject)[step] + 1e-6
                    && !IsOverflow(subject, likely / subject.Capacity, step))
                {
                    return new Harm(subject, step, score);
                }
            }
        }

        return null;

        bool IsOverflow(Subject target, double utilisation, int step)
        {
            var without = after.With(after.Changes.Select(c => c.Reversed).Where(back => after.Model.SourcesOf(back).Contains(target)));

            // The planner fills a target up to the limit, and noise must not undo that.
            var hasRoom = !target.IsNode || utilisation <= PlanLimits.Hot * PlanLimits.Full;
            return Array.Exists(sources, source => (!target.IsNode || (source.IsNode && source.Resource == target.Resource))
                && without.Peak(source, steps) is var peak && after.Peak(source, steps) < peak && utilisation < peak / source.Capacity
                && (hasRoom || (step > 0 && peak > source.Capacity && target.Resource != NodeResource.Memory)));
        }
    }

    // A plan starts only while a source is at or near its limit. Once it has started, it continues until the sources have their headroom.
    private static HashSet<Change> Needed(Evaluation before, Change[] changes, PlanningOptions options, bool hasStarted)
    {
        bool IsTight(Subject source) => Enumerable.Range(0, source.Field.StepCount).Any(step => hasStarted
            ? before.Scores(source)[step] > PlanLimits.Aim(options) * source.Limit
            : before.Likely(source, step) > (1 - options.Hysteresis) * source.Limit);

        var needed = changes.Where(change => before.Model.SourcesOf(change).Any(IsTight)).ToHashSet();
        for (var count = 0; count != needed.Count;)
        {
            count = needed.Count;
            needed.UnionWith([.. changes.Where(room => needed.Any(other => other.IsTransfer == room.IsTransfer && other.To == room.From))]);
        }

        return needed;
    }

    // Segments that a constraint keeps together stay or go as one. Once one has gone, the others follow.
    private static void KeepTogether(
        IReadOnlyList<PlanConstraint> constraints, Plan plan, IReadOnlySet<int> left, Dictionary<int, Objection> objections)
    {
        foreach (var bundle in Bundles.Of(constraints, segment => plan.Moves.FirstOrDefault(move => move.Segment == segment)?.From))
        {
            var numbers = plan.Moves.Where(move => bundle.Segments.Contains(move.Segment.Value)).Select(move => move.Number).ToList();
            var objection = numbers.TrueForAll(left.Contains)
                ? numbers.Select(objections.GetValueOrDefault).FirstOrDefault(o => o is not null)
                : null;
            foreach (var number in numbers)
            {
                objections.Remove(number);
                if (objection is not null)
                {
                    objections[number] = objection;
                }
            }
        }
    }
}
