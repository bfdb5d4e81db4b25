using System.Collections.Immutable;
using System.Globalization;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// Makes a whole plan. In this order: it removes predicted load above the limits (sharding thresholds and comfort zones); it copies little and keeps segments together that are
/// used together; it prefers empty and near targets. It never pushes a node over a limit, and a shard only by a <see cref="Separation"/>.
/// </summary>
internal static class Planner
{
    /// <summary>Kind of a plan that rests on a forecast.</summary>
    public const string Predictive = "load";

    /// <summary>Kind of a plan that rests on measured load.</summary>
    public const string Reactive = "reactive";

    /// <summary>Two plans whose remaining excess differs by less than this ratio are equally good; the cheaper one wins.</summary>
    private const double EquallyGood = 0.02;

    /// <summary>Overload within this time is planned for first, and separately from what comes later.</summary>
    public static readonly TimeSpan Near = TimeSpan.FromHours(2);

    /// <summary>Time in which a plan for the near hours has to be able to begin. A freeze that leaves less is worked around hours ahead.</summary>
    private static readonly TimeSpan Decided = TimeSpan.FromMinutes(30);

    /// <summary>A plan for later hours begins no earlier than this: by then newer forecasts have been made.</summary>
    private static readonly TimeSpan Seen = TimeSpan.FromHours(1);

    /// <summary>The plan, or why there is none. The same input gives the same result; ties go to the lower id.</summary>
    public static PlanningResult Run(PlanningInput input, PlanningOptions options)
    {
        input = input.Scores.Reactive is null ? input : input.ForMeasuredLoad();
        var isAhead = options.SoonFirst && input.Scores.Reactive is null;
        var result = Told(input, options, isAhead ? Ahead(input, options) : Find(input, options, null));
        return (isAhead ? AtOnce(input, options, result) : result) with { Sizing = SizingAdvice.Of(input.Scores) };
    }

    // The next hours are planned for first. A plan for the whole day needs more and more expensive moves, for hours that newer forecasts will show otherwise. Only if nothing is needed soon,
    // the whole horizon is planned for: operators see that plan early, and none of it begins before its time has come near.
    private static Found Ahead(PlanningInput input, PlanningOptions options)
    {
        var end = input.Now + Near;
        if (end > input.Scores.Field.Starts[^1])
        {
            return Sooner(input, options, Find(input, options, null));
        }

        var found = Sooner(input, options, Find(Until(end, input), options, end));
        if (found.IsWorthIt)
        {
            return found;
        }

        // If copying takes longer than the near hours leave for it, with reserve, waiting would make the plan too late: then the timetable alone decides when it begins.
        var whole = Find(input, options, null);
        var copying = PlanTimetable.DurationReserve * PlanTimetable.DurationOf(input, options, whole.Search);
        return copying > Near || (input.Frozen.Count > 0 && OpenBefore(PlanReport.CrossesAt(input, whole.Search.Layout) ?? end) < Decided) ? whole : whole with { NotBefore = input.Now + Seen };

        TimeSpan OpenBefore(DateTimeOffset needed) => Near - copying - FrozenTime.Within(input.Frozen, needed - Near, needed - copying);
    }

    // The same for a shorter time. What comes after it triggers nothing, but is known.
    private static PlanningInput Until(DateTimeOffset end, PlanningInput input) =>
        input with { Scores = input.Scores with { Field = input.Scores.Field.Until(end) }, Later = input.Scores.Field };

    // A shard or node that is over its limit now is relieved now, even if the forecast speaks against it: planning ahead must never be worse than reacting.
    private static PlanningResult AtOnce(PlanningInput input, PlanningOptions options, PlanningResult ahead)
    {
        if (input.Scores.Present is not { } present)
        {
            return ahead;
        }

        var measured = input.ForMeasuredLoad() with { Scores = input.Scores with { Field = present } };
        var search = new PlanSearch(measured, options);
        search.TakeGiven(ahead.Plan?.Transfers.Where(t => t.StartAt is null || t.StartAt <= input.Now) ?? []);
        search.TakeGiven(ahead.Plan?.Moves.Where(m => m.StartAt is null || m.StartAt <= input.Now) ?? []);
        var left = PlanReport.SoonLeft(measured, search.Layout);
        if (left <= 1e-6 || !MayRelieve(measured, search.Layout, left))
        {
            return ahead;
        }

        var end = present.Starts[0] + present.Spans[0];
        var now = Find(measured with { Later = input.Scores.Field }, options, end);
        return now.IsWorthIt && now.SoonLeft < (1 - EquallyGood) * left ? Told(input, options, now) with { Basis = new PlanBasis(end - input.Now, IsMeasured: true) } : ahead;
    }

    // If no placement keeps everybody inside the limits for all of that time, there may still be one for the next hour alone. What it causes afterwards is left to later plans.
    private static Found Sooner(PlanningInput input, PlanningOptions options, Found longer)
    {
        var end = input.Now.AddHours(1);
        if (end > longer.Whole.Scores.Field.Starts[^1] || !MayRelieve(longer.Whole, longer.Search.Layout, longer.SoonLeft))
        {
            return longer;
        }

        var hour = Find(Until(end, input), options, end);
        return hour.IsWorthIt && hour.SoonLeft < (1 - EquallyGood) * longer.SoonLeft ? hour : longer;
    }

    // Whether any placement could leave clearly less overload within the next hour. In a fleet that is too full none can, so the search is spared.
    private static bool MayRelieve(PlanningInput input, Layout layout, double left) => PlanBound.Soon(layout, PlanReport.SoonSteps(input)) < (1 - EquallyGood) * left;

    // The same plan with shard peaks of the whole horizon as preconditions, since later checks compare with those.
    private static PlanningResult Comparable(PlanningInput input, PlanningResult shorter)
    {
        var (plan, peaks) = (shorter.Plan!, ShardPeaks(input, shorter.Plan!.Preconditions.ShardsUsed));
        var conditions = plan.Preconditions with { ShardPeaks = [.. plan.Preconditions.ShardsUsed.Select(s => peaks[s])] };
        return shorter with { Plan = new Plan(plan.Kind, plan.MadeAt, plan.Epoch, plan.Reason, plan.Moves, conditions, plan.Transfers) };
    }

    /// <summary>
    /// Newest predicted peak per shard with moves under way counted as done, mcore: what <see cref="PlanPreconditionCheck"/> compares a plan's peaks with.
    /// </summary>
    public static IReadOnlyDictionary<ShardId, double> ShardPeaks(ScoreBoard board, IReadOnlyList<MoveUnderWay> underWay) =>
        ShardPeaks(new PlanningInput(board.MadeAt, board, []) { UnderWay = underWay });

    /// <inheritdoc cref="ShardPeaks(ScoreBoard, IReadOnlyList{MoveUnderWay})"/>
    /// <param name="only">The shards that are asked for, each once; null: all.</param>
    public static IReadOnlyDictionary<ShardId, double> ShardPeaks(PlanningInput input, IEnumerable<ShardId>? only = null)
    {
        var (map, field) = (input.Scores.Map, input.Scores.Field);
        var sums = (only ?? map.Shards.Select(s => s.Id)).ToDictionary(id => id, _ => new LoadSum(field));
        var owners = map.Owners.ToArray();
        foreach (var move in input.UnderWay.Where(m => m.Segment.Value < owners.Length && map.Find(m.To) is not null))
        {
            owners[move.Segment.Value] = move.To;
        }

        for (var s = 0; s < owners.Length; s++)
        {
            sums.GetValueOrDefault(owners[s])?.Add(LoadRole.Lead, s);
        }

        return sums.ToDictionary(p => p.Key, p => Limited.PeakOf(p.Value.Scores()));
    }

    private static Found Find(PlanningInput whole, PlanningOptions options, DateTimeOffset? until)
    {
        if (whole.SegmentBytes.Count != whole.Scores.Map.SegmentCount)
        {
            throw new ArgumentException($"There are {whole.SegmentBytes.Count} segment sizes and {whole.Scores.Map.SegmentCount} segments in the map.");
        }

        var input = Bundles.Join(whole);
        var search = new PlanSearch(input, options);
        new Separation(search, input, options).Run();
        var separates = search.Moves.Count > 0;
        if (!separates)
        {
            search = Search(search, input, options);
        }
        else if (search.HasRoom)
        {
            // The rest of the search may not take any shard over its threshold, so it starts from the separated placement.
            var shards = input.Scores.Map.Shards;
            var done = search.Moves.Select(m => new MoveUnderWay(new SegmentId((ushort)m.Segment), shards[m.From].Id, shards[m.To].Id));
            var rest = input with { UnderWay = [.. input.UnderWay, .. done] };
            var budget = options with { MaxMoves = options.MaxMoves - search.Moves.Count, MaxBytes = options.MaxBytes - search.Bytes };
            search.Append(Search(new PlanSearch(rest, budget), rest, budget));
        }

        var isWorthIt = separates || (!IsEmpty(search) && PlanReport.GainMinutes(search.Layout) >= options.MinGainMinutes);
        return new Found(input, whole, until, search, isWorthIt, PlanReport.SoonLeft(input, search.Layout, planned: isWorthIt));
    }

    private static PlanSearch Search(PlanSearch search, PlanningInput input, PlanningOptions options)
    {
        search.TransferLeaders();
        var frugal = search.PerByte();
        search.Run();
        if (search.Moves.Count > 0)
        {
            frugal.Run();
            search = Better(search, frugal);
        }

        if (search.Layout.All.Any(l => l.Triggered))
        {
            ExactSearch.MaybeImprove(search, input, options);
        }

        return search;
    }

    // Puts a result into words, with reasons and refusals. That takes as long as the search, so it is done only for the result that is used.
    private static PlanningResult Told(PlanningInput whole, PlanningOptions options, Found found)
    {
        // Refusals are of what was searched, in which segments that are kept together are one.
        var (until, searched) = (found.Until, found.Search);
        var refusals = new PlanWording(found.Input, options, searched) { Asked = found.Whole.Only }.Refusals();
        var nothingToDo = IsEmpty(searched) ? new PlanWording(found.Input, options, searched) { Asked = found.Whole.Only }.NothingToDo() : "";
        var (input, search) = (found.Whole, searched.Unjoined(found.Whole));
        var starts = Starts(found.Input, options, searched, found.NotBefore);
        DateTimeOffset? leadAt = found.NotBefore > input.Now ? PlanTimetable.AfterFreezes(input, found.NotBefore) : null;
        var figures = PlanReport.Figures(input, options, search, [.. starts, .. search.Transfers.Select(_ => leadAt ?? input.Now)]);
        var wording = new PlanWording(input, options, search);
        var basis = input.Scores.Unforeseen is { } unforeseen ? $" Not forecast: {unforeseen}. This load is assumed to last an hour."
            : input.Scores.Reactive is null ? "" : $" Based on current load, because {input.Scores.Reactive}.";
        if (IsEmpty(search))
        {
            return Nothing(input, search, figures, refusals, nothingToDo + basis) with { TransferRefusals = wording.TransferRefusals() };
        }

        if (!found.IsWorthIt)
        {
            var little = string.Create(
                CultureInfo.InvariantCulture,
                $"{Words.Actions(search.Moves.Count, search.Transfers.Count)} would save {figures.GainMinutes:0} min over the limit (minimum benefit {options.MinGainMinutes:0} min)");

            // No move of this search is made, so refusals are judged without them.
            search.Clear();
            searched.Clear();
            refusals = new PlanWording(found.Input, options, searched) { Asked = found.Whole.Only, TooLittle = $"benefit too small: {little}" }.Refusals();
            return Nothing(input, search, figures, refusals, $"Nothing to do: {little}.{basis}");
        }

        var reason = new HotSpotReason(input, search).Reason() + basis + (until is { } end && basis.Length == 0 ? Only(end, whole, searched) : "") + WiderMargin(input.Scores);
        var moves = InTime(search, wording, input, starts);
        var plan = new Plan(
            input.Scores.Reactive is null ? Predictive : Reactive, input.Now, input.Scores.Map.Epoch, reason, moves, Preconditions(input, options, search), wording.Transfers(moves.Length, _ => leadAt));
        var result = new PlanningResult(
            plan, reason, refusals, input.Scores.Reactive, figures, PlanReport.Shards(search.Layout), PlanReport.Nodes(input, search.Layout))
        {
            ExcessLeft = search.Excess,
            SoonLeft = PlanReport.SoonLeft(input, search.Layout),
            PlannedFor = until is null ? null : input.Scores.Field,
            Basis = input.Scores.Reactive is null ? new PlanBasis((until ?? input.Now + Near) - input.Now, IsMeasured: false)
                : new PlanBasis(input.Scores.Field.Starts[^1] + input.Scores.Field.Spans[^1] - input.Now, IsMeasured: true),
            ExcessBound = PlanBound.Excess(search.Layout, input.Scores.Field.Spans),
            Evaluations = search.Evaluations,
            TransferRefusals = wording.TransferRefusals(),
        };
        return until is null ? result : Comparable(whole, result);
    }

    private static string WiderMargin(ScoreBoard scores) => scores is { Field.Deviations: > 0, Uncertainty: { MarginFactor: >= 1.01 } u }
        ? string.Create(
            CultureInfo.InvariantCulture,
            $" The forecast is uncertain (error {100 * u.Error:0} %), so the safety margin is {100 * (u.MarginFactor - 1):0} % wider.")
        : "";

    private static string Only(DateTimeOffset end, PlanningInput input, PlanSearch search)
    {
        var later = search.LaterHarm(end) is not { } harm ? ""
            : $" After that, it would take {harm.Limited.Name} over its limit at {Words.Time(harm.Limited.Field.Starts[harm.Step], input.Now)} unless another plan follows.";
        return end == input.Now + Near
            ? $" The plan covers the time until {Words.Time(end, input.Now)}.{later}"
            : $" The plan covers only the time until {Words.Time(end, input.Now)}, because no placement works as well for longer.{later}";
    }

    /// <summary>What exactly these moves and transfers would do, on the newest forecast: the plan that consists of them, with its figures. A plan without any is null.</summary>
    /// <param name="chosen">The moves, in the order in which they are made.</param>
    /// <param name="transfers">The transfers of leadership.</param>
    /// <param name="reason">Why they were chosen.</param>
    public static PlanningResult Evaluate(PlanningInput input, PlanningOptions options, IEnumerable<Move> chosen, IEnumerable<LeaderTransfer> transfers, string reason)
    {
        var joined = Bundles.Join(input);
        var together = new PlanSearch(joined, options);
        together.TakeGiven(transfers);
        together.TakeGiven(chosen.Where(m => !joined.Bundles.Values.Any(b => b.Segments.Skip(1).Contains(m.Segment.Value))));
        var leadAt = transfers.Where(t => t.StartAt > input.Now).ToDictionary(t => t.Shard, t => t.StartAt);
        var (search, starts) = (together.Unjoined(input), Starts(joined, options, together, leadAt.Values.Max() ?? input.Now));
        var figures = PlanReport.Figures(input, options, search, [.. starts, .. search.Transfers.Select(t => leadAt.GetValueOrDefault(search.Layout.Map.Shards[t.Shard].Id) ?? input.Now)]);
        if (IsEmpty(search))
        {
            return Nothing(input, search, figures, [], "Nothing is left to move.");
        }

        reason = new HotSpotReason(input, search).WithOverloadLeft(reason);
        var wording = new PlanWording(input, options, search);
        var moves = InTime(search, wording, input, starts);
        var plan = new Plan(
            input.Scores.Reactive is null ? Predictive : Reactive, input.Now, input.Scores.Map.Epoch, reason, moves, Preconditions(input, options, search), wording.Transfers(moves.Length, shard => leadAt.GetValueOrDefault(shard)));
        return new PlanningResult(
            plan, reason, [], input.Scores.Reactive, figures, PlanReport.Shards(search.Layout), PlanReport.Nodes(input, search.Layout));
    }

    // One start for each segment; segments of a bundle begin together.
    private static IReadOnlyList<DateTimeOffset> Starts(PlanningInput input, PlanningOptions options, PlanSearch search, DateTimeOffset notBefore) =>
        [.. PlanTimetable.Of(input, options, search, notBefore).SelectMany((start, i) => search.SegmentsOf(search.Moves[i]).Select(_ => start))];

    private static bool IsEmpty(PlanSearch search) => search.Moves.Count == 0 && search.Transfers.Count == 0;

    // In the order in which they begin.
    private static ImmutableArray<Move> InTime(PlanSearch search, PlanWording wording, PlanningInput input, IReadOnlyList<DateTimeOffset> starts)
    {
        var clumps = new PlanClumps([.. input.Links, .. Bundles.Links(input.Constraints, search.Moves)]).Number(search.Moves);
        return
        [
            .. search.Moves.Select((m, i) => (Move: m, Start: starts[i], Clump: clumps[i])).OrderBy(m => m.Start)
                .Select((m, i) => wording.Describe(m.Move, i + 1, input.Scores.Reactive is null ? m.Start : null, m.Clump)),
        ];
    }

    private static PlanSearch Better(PlanSearch first, PlanSearch second)
    {
        var (a, b) = (first.Excess, second.Excess);
        if (Math.Abs(a - b) > (EquallyGood * Math.Max(a, b)) + 1e-6)
        {
            return a < b ? first : second;
        }

        return second.Cost < first.Cost ? second : first;
    }

    // Nothing moves: before and after are the same.
    private static PlanningResult Nothing(PlanningInput input, PlanSearch search, PlanFigures figures, IReadOnlyList<Refusal> refusals, string reason)
    {
        var unchanged = figures with
        {
            Moves = 0,
            Bytes = 0,
            BalanceAfter = figures.BalanceBefore,
            MinutesOverAfter = figures.MinutesOverBefore,
            NodeMinutesOverAfter = figures.NodeMinutesOverBefore,
            LatestStart = null,
            SuggestedStart = null,
        };
        return new PlanningResult(
            null, reason, refusals, input.Scores.Reactive, unchanged,
            [.. PlanReport.Shards(search.Layout).Select(s => s with { AfterMillicores = s.BeforeMillicores })],
            [.. PlanReport.Nodes(input, search.Layout).Select(n => n with { After = n.Before })])
        {
            ExcessLeft = ExcessWithout(search),
            SoonLeft = PlanReport.SoonLeft(input, search.Layout),
            ExcessBound = PlanBound.Excess(search.Layout, input.Scores.Field.Spans),
            Evaluations = search.Evaluations,
        };
    }

    private static double ExcessWithout(PlanSearch search)
    {
        search.Clear();
        return search.Excess;
    }

    /// <summary>What must still hold when the actions of a search start.</summary>
    public static PlanPreconditions Preconditions(PlanningInput input, PlanningOptions options, PlanSearch search)
    {
        var layout = search.Layout;
        var used = search.Moves.SelectMany(m => new[] { m.From, m.To }).Concat(search.Transfers.Select(t => t.Shard)).Distinct().OrderBy(i => layout.Map.Shards[i].Id).ToArray();
        var members = search.Moves.SelectMany(m => layout.Map.Shards[m.To].Replicas.Where(layout.Alive.Contains)
            .Append(Placement.LeaderOf(layout.Map.Shards[m.From], layout.Alive)))
            .Concat(search.Transfers.SelectMany(t => new[] { t.From, t.To }).Select(n => input.Scores.Members[n].Member.Id));
        return new PlanPreconditions(
            [.. used.Select(i => layout.Map.Shards[i].Id)], [.. members.Where(layout.Alive.Contains).Distinct().Order()], options.ForecastTolerance,
            [.. used.Select(i => layout.Shards[i].Before.Max())], input.Scores.ThresholdMillicores);
    }

    /// <summary>What a search found, before it is put into words.</summary>
    /// <param name="Input">What was searched: <paramref name="Whole"/> with each bundle as one segment.</param>
    /// <param name="Whole">With the loads that it was judged by.</param>
    /// <param name="Until">End of a shorter horizon; null: the whole one.</param>
    /// <param name="IsWorthIt">Whether it saves enough to be a plan.</param>
    /// <param name="SoonLeft">See <see cref="PlanningResult.SoonLeft"/>.</param>
    private sealed record Found(PlanningInput Input, PlanningInput Whole, DateTimeOffset? Until, PlanSearch Search, bool IsWorthIt, double SoonLeft)
    {
        /// <summary>No move of the plan begins earlier.</summary>
        public DateTimeOffset NotBefore { get; init; } = Whole.Now;
    }
}
