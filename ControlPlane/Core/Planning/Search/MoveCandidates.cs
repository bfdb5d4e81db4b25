using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>Segments that move together, as moves without a target.</summary>
/// <param name="Relief">The worth of only removing them.</param>
internal readonly record struct MoveUnit(Change[] Moves, Worth Relief);

/// <summary>Picks the segments of a source that are worth trying.</summary>
internal sealed class MoveCandidates(LocalSearch search)
{
    private const int SegmentsPerKind = 10, TargetsPerGroup = 6;

    /// <summary>A group that leaves its target at the limit only shifts the overload.</summary>
    private readonly Objective withMargin = new(search.Model.Field.StepCount, _ => 1, _ => 1 - PlanLimits.Margin);

    /// <summary>The units that save more than their price when they are removed, the best first.</summary>
    public List<MoveUnit> Of(Valuation current, Subject source, int[] targets)
    {
        var (chosen, maySplit) = (new List<int[]>(), !search.Groups.IsEmpty && current.IsOverloaded(source));

        // A segment moves with its co-access group. Parts of the group are tried only until one fits somewhere.
        foreach (var parts in Segments(current, source).Select(search.PartsAround))
        {
            var tooLarge = maySplit ? parts.SkipLast(1).TakeWhile(part => !Fits(current, part, targets)).Count() : 0;
            chosen.AddRange([.. parts.Take(tooLarge + 1).Where(part => !chosen.Exists(other => other.SequenceEqual(part)))]);
        }

        return
        [
            .. chosen.Select(part => search.Moves(part, Change.Nowhere)).Select(moves => new MoveUnit(moves, search.Try(current, moves)))
                .Where(unit => unit.Relief.Saved > 0)
                    .OrderByDescending(unit => unit.Relief.Rank / current.PriceOf(search.Current, unit.Moves)),
        ];
    }

    private static IEnumerable<T> Spread<T>(T[] all, int count) =>
        all.Length <= count ? all : Enumerable.Range(0, count).Select(i => all[i * (all.Length - 1) / (count - 1)]);

    private bool Fits(Valuation current, int[] part, int[] targets) => targets.Select(target => search.Moves(part, target))
        .Where(moves => moves.Length > 0 && search.WhyNot(moves) is null).Take(TargetsPerGroup)
        .Any(moves => search.Try(moves, withMargin).Harm is null
            && search.Try(current, moves) is { Filled: null } worth && worth.Saved > current.PriceOf(search.Current, moves));

    // The heaviest, the heaviest for their price, and some of every weight in case those fit nowhere.
    private IEnumerable<int> Segments(Valuation current, Subject source)
    {
        var (exposure, loads) = (current.ExposureOf(source), current.LoadsOf(source));
        var without = new float[loads.Length];
        double Saved(int segment, Scoring.LoadRole role)
        {
            loads.CopyTo(without, 0);
            exposure.Add(without, role, segment, -1);
            return exposure.Compare(loads, without).Saved;
        }

        double PriceOf(int segment) =>
            current.PriceOf(search.Current, [Change.Move(segment, search.Current.OwnerOf(segment), Change.Nowhere)]);

        var weighed = search.Current.CarriedBy(source).Where(one => search.MayMove(one.Segment))
            .Select(one => (one.Segment, Saved: Saved(one.Segment, one.Role))).Where(one => one.Saved > 0)
            .OrderByDescending(one => one.Saved).ThenBy(one => one.Segment).ToArray();
        return weighed.Take(SegmentsPerKind)
            .Concat(weighed.OrderByDescending(one => one.Saved / PriceOf(one.Segment)).Take(SegmentsPerKind))
            .Concat(Spread(weighed, SegmentsPerKind)).Select(one => one.Segment).DistinctBy(segment => search.Rules.UnitOf(segment)[0]);
    }
}
