using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Planning.Value;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

internal enum ObjectionKind
{
    /// <summary>It saves nothing any more.</summary>
    Needless,

    /// <summary>It would do more harm on its target than it saves.</summary>
    Harmful,

    /// <summary>Its target has no room at the moment, so it waits.</summary>
    TargetBusy,
}

/// <summary>Why an action of a running plan is not started.</summary>
internal sealed record Objection(ObjectionKind Kind, string Reason);

/// <summary>Values the rest of a running plan under the newest demand, since a plan can be started days after it was made.</summary>
internal static class MoveReview
{
    /// <summary>An action that saves less than this, in slow seconds, has clearly lost its value.</summary>
    private const double LeastSaving = 0.2;

    /// <summary>The actions that should not start now, by number. There are none if the demand is that of the plan's creation.</summary>
    /// <param name="input">Counts other plans, and the actions of this one that have started, as under way.</param>
    /// <param name="left">The numbers of the actions that have not started.</param>
    public static IReadOnlyDictionary<int, Objection> Of(
        PlanningInput input, PlanningOptions options, Plan plan, IReadOnlySet<int> left, PlanBasis basis)
    {
        // Other plans do not count as done here: a hot spot that one of them is still removing needs the migration slots.
        var isLowPriority = plan.Kind == RebalancePlanner.Kind;
        if (isLowPriority && RebalancePlanner.HasHotSpot(Evaluation.Of(input with { UnderWay = [], TransfersUnderWay = [] })))
        {
            return left.ToDictionary(number => number, _ => new Objection(ObjectionKind.Needless, RebalancePlanner.GivesWay));
        }

        var now = Evaluation.Of(input.For(basis));
        var numbers = plan.Transfers.Select(t => (t.Number, Change: now.ChangeOf(t)))
            .Concat(plan.Moves.Select(m => (m.Number, Change: now.ChangeOf(m))))
            .Where(action => left.Contains(action.Number) && action.Change is not null).ToDictionary(a => a.Change!.Value, a => a.Number);

        Dictionary<Change, Objection> Under(PlanningInput demand, bool isPlanned, bool mayBeNeedless) =>
            Review(WholePlan(now, demand, plan, left, options, isPlanned).With(numbers.Keys), Units(now, plan, numbers), mayBeNeedless);

        // Without a forecast, the load that a predictive plan is for may still come.
        var knowsDemand = input.Scores.Reactive is null || plan.Kind == Planner.Reactive;
        var found = basis.IsDrain
            ? DrainReview.Of(now.With(numbers.Keys), basis)
            : Under(now.Model.Input with { Episodes = null }, isPlanned: true, mayBeNeedless: knowsDemand);

        // An action is dropped only if it has no value both ways: with load that lasts and some tolerance, and as the planner saw it.
        if (found.Count > 0 && !basis.IsDrain)
        {
            var until = basis.IsNear ? input.Now + basis.Ahead : DateTimeOffset.MaxValue;
            var strict = Under(now.Model.Input with { PlannedUntil = until }, isPlanned: false, mayBeNeedless: true);
            found = found.Where(one => strict.ContainsKey(one.Key)).ToDictionary();
        }

        var objections = found.ToDictionary(one => numbers[one.Key], one => one.Value);
        KeepTogether(input.Constraints, plan, left, objections);
        return objections;
    }

    // The started actions are valued with the others. By itself, the last move of a plan only adds headroom, which starts no plan.
    private static Valuation WholePlan(
        Evaluation now, PlanningInput input, Plan plan, IReadOnlySet<int> left, PlanningOptions options, bool isPlanned)
    {
        var moves = plan.Moves.Where(move => !left.Contains(move.Number) && now.ChangeOf(move) is null).ToList();
        var transfers = plan.Transfers.Where(transfer => !left.Contains(transfer.Number) && now.ChangeOf(transfer) is null).ToList();
        var before = Evaluation.Of(input with
        {
            UnderWay = [.. input.UnderWay, .. moves.Select(move => new MoveUnderWay(move.Segment, move.To, move.From))],
            TransfersUnderWay = [.. transfers.Select(t => new TransferUnderWay(t.Shard, t.From)), .. input.TransfersUnderWay],
        });
        return Valuation.Of(before, options, isPlanned).With(before.With(moves, transfers).Changes);
    }

    // A co-access group is one unit. Once a part of it has moved, or if the plan is to reunite it, it moves even if that saves nothing.
    private static List<Unit> Units(Evaluation now, Plan plan, Dictionary<Change, int> numbers)
    {
        var begun = plan.Moves.Where(move => move.Clump is not null && now.ChangeOf(move) is null).Select(move => move.Clump).ToHashSet();
        var groups =
            numbers.GroupBy(action => plan.Moves.ElementAtOrDefault(action.Value - 1)?.Clump ?? -action.Value, action => action.Key);
        return [.. groups.Select(group => new Unit([.. group], begun.Contains(group.Key) || plan.Kind == RebalancePlanner.Kind))];
    }

    // One unit at a time, the worst first: of two moves that do the same job, one is still needed.
    private static Dictionary<Change, Objection> Review(Valuation after, List<Unit> units, bool mayBeNeedless)
    {
        var objections = new Dictionary<Change, Objection>();
        while (units.Count > 0 && Next(after, units, mayBeNeedless) is var (unit, objection))
        {
            Array.ForEach(unit.Changes, change => objections[change] = objection);
            after = after.With(unit.Back);
            units.Remove(unit);
        }

        return objections;
    }

    private static (Unit, Objection)? Next(Valuation after, List<Unit> units, bool mayBeNeedless)
    {
        var savings = Enumerable.Reverse(units).Select(unit => (Unit: unit, Saved: -after.Try(unit.Back).Saved)).OrderBy(one => one.Saved);

        // A move that makes room for another stays with it.
        var (probe, withinLimits) =
            (new Probe(after.Placement.Model), new Objective(after.Placement.Model.Field.StepCount, _ => 1, _ => 1));
        bool MayStayBehind(Unit unit) => probe.Of(after.Placement, unit.Back, withinLimits).Harm is null;
        foreach (var (unit, saved) in savings.TakeWhile(one => one.Saved < LeastSaving).Where(one => MayStayBehind(one.Unit)))
        {
            if (saved < -LeastSaving - (unit.MustFollow ? after.PriceOf(after.Placement.Baseline, unit.Changes) : 0))
            {
                return (unit, new(ObjectionKind.Harmful, WhyHarmful(after, unit)));
            }

            if (mayBeNeedless && !unit.MustFollow)
            {
                return (unit,
                    new(ObjectionKind.Needless, WhyNeedless(after.Placement.With(units.SelectMany(one => one.Back)), unit.Changes[0])));
            }
        }

        if (after.Filled() is not { Subject: var node })
        {
            return null;
        }

        var last = units.FindLast(unit => after.With(unit.Back).LoadsOf(node)[0] < after.LoadsOf(node)[0]);
        return last is null ? null : (last, new(ObjectionKind.TargetBusy, $"{node.Name} is too busy to take more load"));
    }

    private static string WhyNeedless(Evaluation without, Change change)
    {
        var steps = without.Model.Field.StepCount;
        var source = without.Model.SourcesOf(change).MaxBy(subject => without.Peak(subject, steps) / subject.Limit)!;
        var peak = $"{Words.Figure(source, without.Peak(source, steps))} ({Words.Limit(source)})";
        var isFollower = source.IsNode && !change.IsTransfer && source.Owner != without.Model.Leaders[change.From];
        var name = isFollower ? $"{source.Name}, the busiest replica of its shard," : source.Name;
        return without.Peak(source, steps) > source.Limit
            ? $"it now gains too little for {source.Name}, which may reach {peak}"
            : $"{name} is now predicted to reach at most {peak}";
    }

    private static string WhyHarmful(Valuation after, Unit unit)
    {
        var (without, placement) = (after.With(unit.Back), after.Placement);
        var target = after.Changed.MinBy(e => e.Compare(without.LoadsOf(e.Subject), after.LoadsOf(e.Subject)).Saved)!.Subject;
        var step = placement.PeakStep(target, placement.Model.Field.StepCount);
        return placement.Scores(target)[step] > target.Limit
            ? Words.WouldReach(new Harm(target, step, placement.Scores(target)[step]), placement.Model.Input.Now)
            : $"it would harm {target.Name} more than it relieves its source";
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

    private sealed record Unit(Change[] Changes, bool MustFollow)
    {
        public Change[] Back { get; } = Array.ConvertAll(Changes, change => change.Reversed);
    }
}
