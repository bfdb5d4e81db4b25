using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Rebalancing;

/// <summary>
/// Low-priority plans for a healthy cluster with no overload ahead. They even out node load or, failing that, reunite split co-access
/// groups, and start in the next trough.
/// </summary>
internal static class RebalancePlanner
{
    public const string Kind = "rebalance";

    /// <summary>Why such a plan ends when a limit is at stake.</summary>
    public const string GivesWay = "a hot spot takes priority";

    /// <summary>Time that an operator has before the trough, and for which the plan stays valid after its start.</summary>
    private static readonly TimeSpan Notice = TimeSpan.FromHours(1);

    /// <summary>Steps whose load is within this ratio of the lowest are as good; the first is taken.</summary>
    private const double NearlyLowest = 0.02;

    /// <summary>Whether the cluster is imbalanced or splits co-access groups, and has nothing more urgent. Cheap beside a plan.</summary>
    /// <param name="isWatched">The previous check said yes, so the lower marks apply.</param>
    public static bool IsNeeded(PlanningInput input, PlanningOptions options, bool isWatched) => Calm(input, options) is { } layout
        && (NodeBalancing.IsNeeded(input, layout, isWatched) || Regrouping.IsNeeded(input, layout, isWatched));

    /// <summary>Whether a shard or node exceeds its limit, or is likely to.</summary>
    public static bool HasHotSpot(PlanningInput input, Layout layout) => input.Scores.IsOverNow || layout.All.Any(l => l.Triggered);

    /// <summary>The plan; null if none is needed, none has the minimum benefit, or the forecast shows no trough outside a freeze.</summary>
    public static PlanningResult? Run(PlanningInput input, PlanningOptions options)
    {
        if (Calm(input, options) is not { } layout || Trough(input, layout) is not { } start)
        {
            return null;
        }

        var joined = Bundles.Join(input.LeadersStay ? WithOneSegmentPinnedPerShard(input, layout) : input);
        if (NodeBalancing.IsNeeded(input, layout, isWatched: true) && Replay(NodeBalancing.Find(joined, options, layout)) is { } even)
        {
            var (before, after) = (PlanReport.Utilisation(input, layout, false), PlanReport.Utilisation(input, even.Layout, true));
            var reason = $"Low priority: even out node load. The busiest node peaks at {Words.Percent(before.Peak)} of its CPU "
                + $"(average {Words.Percent(before.Mean)}), or at {Words.Percent(after.Peak)} with the plan.";
            return Build(input, options, even, start, $"{reason} {Work(even)}", move => move.Reason);
        }

        if (Regrouping.IsNeeded(input, layout, isWatched: true) && Replay(Regrouping.Find(joined, options, layout)) is { } grouped)
        {
            var (before, after) = (Regrouping.CrossShardRate(input, layout), Regrouping.CrossShardRate(input, grouped.Layout));
            var reason = "Low priority: reunite split co-access groups. "
                + $"Cross-shard co-accesses fall from {Words.Number(before)}/s to {Words.Number(after)}/s.";
            return Build(input, options, grouped, start, $"{reason} {Work(grouped)}", move => $"Joins its co-access group. {move.Reason}");
        }

        return null;

        string Work(PlanSearch search) =>
            $"{Words.Work(search.Moves.Count, search.Transfers.Count, search.Bytes)}, at the lowest load ({Words.Time(start, input.Now)}).";

        // The same actions under the real limits, with one move for each segment of a bundle.
        PlanSearch? Replay(PlanSearch? found)
        {
            if (found is null)
            {
                return null;
            }

            var search = new PlanSearch(input, options);
            found.Transfers.ToList().ForEach(search.Take);
            found.Moves.SelectMany(move => found.SegmentsOf(move).Select(s => move with { Segment = s })).ToList().ForEach(search.Take);
            return search;
        }
    }

    /// <summary>A part of such a plan, with the same start; null if nothing is left of it.</summary>
    public static PlanningResult? Part(
        PlanningInput input, PlanningOptions options, Plan whole, IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers,
        string reason)
    {
        var search = new PlanSearch(input, options);
        search.TakeGiven(transfers);
        search.TakeGiven(moves);
        var start = StartOf(whole) > input.Now ? StartOf(whole) : input.Now;
        return search.Moves.Count + search.Transfers.Count == 0 ? null
            : Build(input, options, search, start, reason, move => whole.Moves.First(m => m.Segment == move.Segment).Reason);
    }

    /// <summary>Why a waiting plan is withdrawn; null while it keeps half the minimum benefit and no limit is at stake.</summary>
    public static string? WhyWithdrawn(Plan waiting, PlanningInput input, PlanningOptions options)
    {
        var search = new PlanSearch(input, options);
        var (layout, split) = (search.Layout, Regrouping.CrossShardRate(input, search.Layout));
        if (HasHotSpot(input, layout))
        {
            return GivesWay;
        }

        if (input.Now > StartOf(waiting) + Notice)
        {
            return "it was not approved in time for the period of lowest load";
        }

        // Current load says nothing about the day's peaks.
        if (input.Scores.Reactive is not null)
        {
            return null;
        }

        if (!WaitingPlan.TryTake(waiting, search, input, options) || layout.All.Any(l => l.FirstHarm(l.Scores) >= 0))
        {
            return "it is no longer possible within the limits and constraints";
        }

        // Co-access rates follow the current traffic, which is lowest just when the plan is due: any saving counts.
        return NodeBalancing.Benefit(input, layout) >= 0.5 || Regrouping.CrossShardRate(input, layout) < split ? null
            : "its benefit has become too small";
    }

    // Null unless there is a forecast, no hot spot, and no change to the cluster in progress.
    private static Layout? Calm(PlanningInput input, PlanningOptions options)
    {
        var isChanging = input.UnderWay.Any(move => !move.HasArrived) || input.TransfersUnderWay.Count > 0
            || input.ReplicasChanging.Count > 0 || input.Excluded.Count > 0
            || input.Scores.Members.Any(member => member is { TakesLoad: true, Alive: false });
        if (isChanging || input.Scores.Reactive is not null)
        {
            return null;
        }

        var layout = new Layout(input, options);
        return HasHotSpot(input, layout) ? null : layout;
    }

    // A Valkey or Redis primary that loses its last slot becomes a replica.
    private static PlanningInput WithOneSegmentPinnedPerShard(PlanningInput input, Layout layout)
    {
        var lightest = Enumerable.Range(0, layout.Shards.Length)
            .SelectMany(shard => layout.SegmentsOf(shard).OrderBy(s => input.Scores.Segments[s].Peak).Take(1));
        return input with { Pinned = input.Pinned.Concat(lightest.Select(s => new SegmentId((ushort)s))).ToHashSet() };
    }

    private static DateTimeOffset? Trough(PlanningInput input, Layout layout)
    {
        var steps = input.Scores.Field.Starts.Select((start, k) => (Start: start, Load: layout.Shards.Sum(shard => shard.Sum.Mean(k))))
            .Where(step => step.Start >= input.Now + Notice && PlanTimetable.AfterFreezes(input, step.Start) == step.Start).ToList();
        if (steps.Count == 0)
        {
            return null;
        }

        var lowest = steps.Min(step => step.Load);
        return steps.First(step => step.Load <= lowest + (NearlyLowest * Math.Abs(lowest))).Start;
    }

    private static DateTimeOffset StartOf(Plan plan) =>
        plan.Moves.Select(m => m.StartAt).Concat(plan.Transfers.Select(t => t.StartAt)).Min() ?? plan.MadeAt;

    private static PlanningResult Build(
        PlanningInput input, PlanningOptions options, PlanSearch search, DateTimeOffset start, string reason, Func<Move, string> reasonOf)
    {
        var (wording, groups) = (new PlanWording(input, options, search), new PlanClumps(input.Links).Number(search.Moves));
        ImmutableArray<Move> moves =
        [
            .. search.Moves.Select((move, i) => wording.Describe(move, i + 1, start, groups[i]))
                .Select(m => m with { Reason = reasonOf(m) }),
        ];
        var plan = new Plan(
            Kind, input.Now, input.Scores.Map.Epoch, reason, moves, Planner.Preconditions(input, options, search),
            wording.Transfers(moves.Length, _ => start));
        var figures = PlanReport.Figures(input, options, search, [start]) with { CrossesAt = null, LatestStart = null };
        return new PlanningResult(plan, reason, [], null, figures, PlanReport.Shards(search.Layout), PlanReport.Nodes(input, search.Layout))
        {
            Basis = new PlanBasis(TimeSpan.FromDays(1), IsMeasured: false),
            Sizing = SizingAdvice.Of(input.Scores),
        };
    }
}
