using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Rebalancing;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Checks;

/// <summary>What newer scores have against an action of a running plan.</summary>
/// <param name="IsNeedless">Nobody needs it any more; else it would do harm.</param>
/// <param name="Reason">In words with figures.</param>
internal sealed record Objection(bool IsNeedless, string Reason);

/// <summary>
/// Looks again at what is left of a running plan: it may take hours, and its last actions rest on a forecast that has long been replaced. An action is needless when those whom it
/// relieves stay within their limits without anything that is left, with the hysteresis to spare; it does harm when who takes on would pass a limit by it.
/// </summary>
internal static class SecondLook
{
    /// <summary>The actions that should not begin any more, by number.</summary>
    /// <param name="input">The newest scores; moves and transfers under way are those of other plans, and what has begun of this one.</param>
    /// <param name="left">Numbers of the actions that have not begun.</param>
    /// <param name="basis">What the plan was made for: it is judged by the same, or it would be refused for what it was never to prevent.</param>
    public static IReadOnlyDictionary<int, Objection> At(PlanningInput input, PlanningOptions options, Plan plan, IReadOnlySet<int> left, PlanBasis basis)
    {
        // Other plans do not count as done here: a hot spot that one of them is still removing needs the migration slots.
        var isLowPriority = plan.Kind == RebalancePlanner.Kind;
        if (isLowPriority && RebalancePlanner.HasHotSpot(input, new Layout(input with { UnderWay = [], TransfersUnderWay = [] }, options)))
        {
            return left.ToDictionary(number => number, _ => new Objection(true, RebalancePlanner.GivesWay));
        }

        var present = input.Scores.Present is { } measured ? input with { Scores = input.Scores with { Field = measured } } : null;
        var search = new PlanSearch(basis.IsMeasured && present is not null ? present : input, options);
        var layout = search.Layout;
        var moves = plan.Moves.Where(m => left.Contains(m.Number)).Select(m => (m.Number, Picked: search.Find(m))).Where(m => m.Picked is not null).Select(m => (m.Number, Move: m.Picked!.Value)).ToList();
        var transfers = plan.Transfers.Where(t => left.Contains(t.Number)).Select(t => (t.Number, Picked: search.Find(t))).Where(t => t.Picked is not null).Select(t => (t.Number, Transfer: t.Picked!.Value)).ToList();
        var objections = new Dictionary<int, Objection>();

        // Without a forecast nothing is known of the time that a plan on one is for: what it relieves may still come.
        var mayBeNeedless = !isLowPriority && (input.Scores.Reactive is null || plan.Kind == Planner.Reactive);

        // Who is over a limit by what is measured is relieved whatever the forecast says of the time ahead.
        Layout[] judged = [new Layout(input, options), .. present is null ? Array.Empty<Layout>() : [new Layout(present, options)]];
        var handed = judged.SelectMany(l => Needed(l, [.. transfers.Select(t => t.Transfer)])).ToHashSet();
        var needed = judged.SelectMany(l => Needed(l, [.. moves.Select(m => m.Move)], handed)).ToHashSet();
        foreach (var (number, move) in moves.Where(m => mayBeNeedless && !needed.Contains(m.Move)))
        {
            objections[number] = new Objection(true, WhyNeedless(input, judged[0], l => [l.Shards[move.From], .. l.Roles[move.From].Select(r => l.Nodes[r.Node])]));
        }

        foreach (var (number, transfer) in transfers.Where(t => mayBeNeedless && !handed.Contains(t.Transfer)))
        {
            objections[number] = new Objection(true, WhyNeedless(input, judged[0], l => [.. l.FacesOf(transfer.From)]));
        }

        transfers.RemoveAll(t => objections.ContainsKey(t.Number));
        moves.RemoveAll(m => objections.ContainsKey(m.Number));
        transfers.ForEach(t => search.Take(t.Transfer));
        moves.ForEach(m => search.Take(m.Move));
        while (FirstHarm(layout, [.. moves.Select(m => m.Move)], [.. transfers.Select(t => t.Transfer)], input.Now + basis.Ahead) is { } harm)
        {
            // The last that brings something there: those before it may fit.
            var reason = $"{harm.Limited.Name} would reach {Words.Figure(harm.Limited, harm.Limited.Scores[harm.Step], input.Scores.ComfortZone)} at {Words.Time(harm.Limited.Field.Starts[harm.Step], input.Now)} ({Words.Limit(harm.Limited, input.Scores.ComfortZone)})";
            if (moves.FindLastIndex(m => Brings(layout, m.Move, harm.Limited)) is >= 0 and var at)
            {
                search.Undo(moves[at].Move);
                objections[moves[at].Number] = new Objection(false, reason);
                moves.RemoveAt(at);
                continue;
            }

            var last = transfers.FindLastIndex(t => layout.FacesOf(t.Transfer.To).Contains(harm.Limited));
            search.Undo(transfers[last].Transfer);
            objections[transfers[last].Number] = new Objection(false, reason);
            transfers.RemoveAt(last);
        }

        KeepTogether(input.Constraints, plan, left, objections);
        return objections;
    }

    // What a constraint keeps together goes or stays as one: an objection to one holds for all, and to none where one has gone already.
    private static void KeepTogether(IReadOnlyList<PlanConstraint> constraints, Plan plan, IReadOnlySet<int> left, Dictionary<int, Objection> objections)
    {
        foreach (var bundle in Bundles.Of(constraints, s => plan.Moves.FirstOrDefault(m => m.Segment == s)?.From))
        {
            var numbers = plan.Moves.Where(m => bundle.Segments.Contains(m.Segment.Value)).Select(m => m.Number).ToList();
            var objection = numbers.TrueForAll(left.Contains) ? numbers.Select(n => objections.GetValueOrDefault(n)).FirstOrDefault(o => o is not null) : null;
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

    // Moves whose source, or one of its nodes, is over its limit or just below it; and those that make room for such a one, or for leadership that is handed over.
    private static HashSet<PickedMove> Needed(Layout layout, IReadOnlyList<PickedMove> moves, IReadOnlySet<PickedTransfer> handed)
    {
        var needed = moves.Where(m => layout.Shards[m.From].IsTight() || Array.Exists(layout.Roles[m.From], r => layout.Nodes[r.Node].IsTight())).ToHashSet();
        needed.UnionWith(moves.Where(m => handed.Any(t => t.To == layout.LeaderOf(m.From))));
        return WithRoomMakers(needed, moves, (maker, other) => other.To == maker.From);
    }

    // The same for transfers of leadership.
    private static HashSet<PickedTransfer> Needed(Layout layout, IReadOnlyList<PickedTransfer> transfers) =>
        WithRoomMakers(transfers.Where(t => layout.FacesOf(t.From).Any(n => n.IsTight())).ToHashSet(), transfers, (maker, other) => other.To == maker.From);

    private static HashSet<T> WithRoomMakers<T>(HashSet<T> needed, IReadOnlyList<T> all, Func<T, T, bool> makesRoomFor)
    {
        for (var before = -1; before != needed.Count;)
        {
            before = needed.Count;
            needed.UnionWith(all.Where(maker => needed.Any(other => makesRoomFor(maker, other))).ToList());
        }

        return needed;
    }

    // Who takes something on and is pushed over a limit by all that is left, and when. What comes later than what has to be decided now is for later plans, as it was for the planner.
    private static (Limited Limited, int Step)? FirstHarm(Layout layout, IReadOnlyList<PickedMove> moves, IReadOnlyList<PickedTransfer> transfers, DateTimeOffset until)
    {
        var taking = moves.SelectMany(m => layout.Roles[m.To].Select(r => layout.Nodes[r.Node]).Where(n => Brings(layout, m, n)).Prepend(layout.Shards[m.To]))
            .Concat(transfers.SelectMany(t => layout.FacesOf(t.To)));
        foreach (var limited in taking)
        {
            for (var k = 0; k < limited.Before.Length && limited.Field.Starts[k] < until; k++)
            {
                if (limited.IsLikelyHarmed(k) && !Separation.Allows(layout, moves, limited, k))
                {
                    return (limited, k);
                }
            }
        }

        return null;
    }

    // A node that carries both shards gets the segment only where it leads the one and followed the other.
    private static bool Brings(Layout layout, PickedMove move, Limited limited)
    {
        if (ReferenceEquals(limited, layout.Shards[move.To]))
        {
            return true;
        }

        var after = Array.FindIndex(layout.Roles[move.To], r => ReferenceEquals(layout.Nodes[r.Node], limited));
        var before = Array.FindIndex(layout.Roles[move.From], r => ReferenceEquals(layout.Nodes[r.Node], limited));
        return after >= 0 && (before < 0 || layout.Roles[move.To][after].Role < layout.Roles[move.From][before].Role);
    }

    private static string WhyNeedless(PlanningInput input, Layout layout, Func<Layout, IReadOnlyList<Limited>> relieved)
    {
        var fullest = relieved(layout).Where(l => double.IsFinite(l.Limit)).MaxBy(l => l.Before.Max() / l.Limit) ?? layout.Shards[0];
        return $"{fullest.Name} is now predicted to reach only {Words.Figure(fullest, fullest.Before.Max(), input.Scores.ComfortZone)} ({Words.Limit(fullest, input.Scores.ComfortZone)})";
    }
}
