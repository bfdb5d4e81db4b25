using System.Globalization;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>Whether a plan that waits for a decision goes on waiting when a newer one is found: an operator should not find another plan after every forecast.</summary>
internal static class WaitingPlan
{
    /// <summary>
    /// Why the waiting plan stays, in words; null when the newer finding takes its place. It stays while it harms nobody under the newest forecast, still
    /// saves what is worth a plan, and the newer one neither leaves clearly less overload nor takes clearly less apart that is used together.
    /// </summary>
    /// <param name="waiting">The plan that waits; its preconditions hold.</param>
    /// <param name="input">What the newer result was made from.</param>
    /// <param name="newer">The newer result, a plan or "nothing to do".</param>
    /// <param name="options">Settings.</param>
    public static string? WhyItStays(Plan waiting, PlanningInput input, PlanningResult newer, PlanningOptions options)
    {
        if (waiting.Kind != (input.Scores.Reactive is null ? Planner.Predictive : Planner.Reactive))
        {
            return null;
        }

        input = newer.Basis.IsMeasured ? input.ForMeasuredLoad() : input;
        var search = new PlanSearch(input, options);
        var before = search.Excess;
        if (!TryTake(waiting, search, input, options))
        {
            return null;
        }

        var figures = PlanReport.Figures(input, options, search, [input.Now]);
        var separates = search.Moves.Any(m => Separation.Is(search.Layout, m));
        if (search.Layout.All.Any(l => IsHarmed(search, l)) || (!separates && figures.GainMinutes < options.MinGainMinutes))
        {
            return null;
        }

        // Both in minutes × ratio: how far over the limits counts, not only for how long.
        var saved = before - search.Excess;
        var left = newer.Plan is null ? before : newer.ExcessLeft;
        return search.Excess - left <= options.ReplaceGain * saved && !TearsMore(search, newer.Plan, input, options)
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"Plan {waiting.Hash[..4]} is still awaiting approval. It saves {figures.GainMinutes:0} min over the limit, and a new plan ({newer.Figures.GainMinutes:0} min) is not clearly better.")
            : null;
    }

    private static bool IsHarmed(PlanSearch search, Limited limited) => Enumerable.Range(0, limited.Before.Length)
        .Any(k => limited.IsHarm(k, limited.Scores[k]) && !Separation.Allows(search.Layout, search.Moves, limited, k));

    // What is used together is found in the course of hours: a plan that was made before may take it apart.
    private static bool TearsMore(PlanSearch waiting, Plan? newer, PlanningInput input, PlanningOptions options)
    {
        var other = new PlanSearch(input, options);
        return newer is not null && TryTake(newer, other, input, options) && waiting.CutCost - other.CutCost > options.ReplaceGain * Math.Abs(waiting.Cost);
    }

    /// <summary>Takes the plan's actions; false if one is no longer possible.</summary>
    public static bool TryTake(Plan plan, PlanSearch search, PlanningInput input, PlanningOptions options)
    {
        foreach (var transfer in plan.Transfers)
        {
            if (search.Find(transfer) is not { } found || new TransferSearch(search, input, options).WhyNot(found.Shard, found.To) is not null)
            {
                return false;
            }

            search.Take(found);
        }

        var places = search.Layout.Map.Shards.Select((s, i) => (s.Id, i)).ToDictionary(p => p.Id, p => p.i);
        foreach (var move in plan.Moves)
        {
            if (!places.TryGetValue(move.From, out var from) || !places.TryGetValue(move.To, out var to)
                || search.Layout.OwnerOf(move.Segment.Value) != from || !search.MayMove(move.Segment.Value) || !search.Eligibility.MayGo(move.Segment.Value, to))
            {
                return false;
            }

            search.Take(new PickedMove(move.Segment.Value, from, to));
        }

        return true;
    }
}
