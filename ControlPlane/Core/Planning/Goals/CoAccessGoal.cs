using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Planning.Value;

namespace ShardConsole.ControlPlane.Core.Planning.Goals;

/// <summary>Brings segments that are used together into one of the shards that hold a part of them.</summary>
internal static class CoAccessGoal
{
    /// <summary>The cross-shard co-accesses a second that need a plan. It has to save half of that.</summary>
    private const double Noticed = 50;

    /// <summary>The share of its limit to which regrouping fills a target at most, so that it causes no hot spot.</summary>
    private const double Fill = 1 - PlanLimits.Far;

    private const int MaxGroups = 256;

    public static bool IsNeeded(Evaluation placement) => Benefit.CrossShardRate(placement) >= Noticed;

    /// <summary>The fall of the cross-shard co-accesses, as a multiple of the minimum.</summary>
    public static double Gain(Evaluation after) => (Benefit.CrossShardRate(after.Baseline) - Benefit.CrossShardRate(after)) / (Noticed / 2);

    /// <summary>Reunites the split groups for which that saves more than it copies, the most used first.</summary>
    /// <param name="value">That of the search's placement. A group stays split if joining it would do harm in any scenario.</param>
    public static void Pursue(LocalSearch search, Valuation value)
    {
        var model = search.Model;
        var objective = new Objective(model.Field.StepCount, _ => Fill, _ => Fill);
        var seen = new HashSet<int>();
        var split = model.Input.Links.OrderByDescending(link => link.PerSecond)
            .Where(link => Benefit.IsSplit(search.Current, link) && !seen.Contains(link.One.Value));
        foreach (var link in split.Take(MaxGroups))
        {
            var group = search.Groups.Around(link.One.Value, segment => !seen.Contains(segment) && search.Current.OwnerOf(segment) >= 0);
            seen.UnionWith(group);
            var candidates = group.Select(search.Current.OwnerOf).Distinct().Order()
                .Select(home => search.Moves(group.Where(search.MayMove), home))
                .Where(moves => search.Price.Bytes(search.Current, moves) < -1 && WhyNot(search, moves, objective) is null)
                .Where(moves => value.Try(moves).Added <= value.PriceOf(search.Current, moves));
            value = value.With(candidates.MinBy(moves => search.Price.Bytes(search.Current, moves)) ?? []);
            search.Current = value.Placement;
        }
    }

    /// <summary>Gathers the given segments in the shard for which the least is copied, among those that can take them all.</summary>
    /// <returns>The reason for each shard that cannot; empty if the segments are together now.</returns>
    public static IReadOnlyList<string> Gather(LocalSearch search, IReadOnlyList<int> segments)
    {
        var objective = Objective.ForOverload(search.Model.Field.StepCount, search.Options);
        var refusals = new List<string>();
        var candidates = segments.Select(search.Current.OwnerOf).Distinct().Order().Select(home => search.Moves(segments, home));
        foreach (var moves in candidates.Where(m => m.Length > 0).OrderBy(m => m.Sum(move => search.Model.Input.SegmentBytes[move.Item])))
        {
            var stays = moves.Select(move => search.Rules.WhyStays(move.Item) is { } why ? $"segment {move.Item} is {why}" : null);
            if ((stays.FirstOrDefault(why => why is not null) ?? WhyNot(search, moves, objective)) is not { } reason)
            {
                search.Take(moves);
                return [];
            }

            refusals.Add($"{search.Model.Subjects[moves[0].To].Name}: {reason}");
        }

        return refusals;
    }

    private static string? WhyNot(LocalSearch search, Change[] moves, Objective objective) =>
        search.WhyNot(moves) ?? (search.Try(moves, objective).Harm is { } harm ? Words.WouldReach(harm, search.Model.Input.Now) : null);
}
