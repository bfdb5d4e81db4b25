using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Value;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// The state of one search, which every goal shares: the current placement, the rules, and the budget. A goal proposes changes, and
/// takes the best of those that the rules allow. The budget counts candidates and not time, so every machine finds the same plan.
/// </summary>
internal sealed class LocalSearch(Evaluation start, PlanningOptions options, bool changesMembers = false)
{
    private readonly Probe probe = new(start.Model);
    private readonly TargetRanking ranking = new();
    private readonly bool?[] isMovable = new bool?[start.Model.Owners.Length];

    public ClusterModel Model => Current.Model;

    public PlanningOptions Options => options;

    public PlacementRules Rules { get; } = new(start.Model, options) { ChangesMembers = changesMembers };

    public CopyPrice Price { get; } = new(start.Model, options);

    public PlanClumps Groups { get; } = new(options.BytesPerCoAccess > 0 ? start.Model.Input.Links : []);

    /// <summary>Set it to an earlier value to take changes back.</summary>
    public Evaluation Current { get; set; } = start;

    /// <summary>The number of candidates tried.</summary>
    public int Evaluations { get; private set; }

    public bool IsSpent => Evaluations >= options.MaxEvaluations;

    public bool IsFull => Current.Changes.Count >= options.MaxMoves;

    /// <summary>Whether the rules let a segment move, and this search has not moved it yet.</summary>
    public bool MayMove(int segment) => options.MaxBytes > 0
        && Current.OwnerOf(segment) == Model.Owners[segment] && (isMovable[segment] ??= Rules.WhyStays(segment) is null);

    /// <summary>The <see cref="PlanClumps.Parts"/> of a segment's co-access group that are on its shard and may move.</summary>
    public IReadOnlyList<int[]> PartsAround(int segment) =>
        Groups.Parts(segment, other => Current.OwnerOf(other) == Current.OwnerOf(segment) && MayMove(other));

    /// <summary>The moves that take segments to a shard, together with those that constraints bind to them.</summary>
    public Change[] Moves(IEnumerable<int> segments, int to) =>
        [.. segments.SelectMany(Rules.UnitOf).Distinct().Where(s => Current.OwnerOf(s) != to)
            .Select(s => Change.Move(s, Current.OwnerOf(s), to))];

    /// <summary>Why the rules, or the limits on a plan's size, refuse changes; null if they allow them.</summary>
    public string? WhyNot(ReadOnlySpan<Change> changes)
    {
        var added = 0L;
        foreach (var change in changes)
        {
            added += BytesOf(change);
        }

        return IsFull ? $"the plan has reached its limit of {options.MaxMoves} moves"
            : Current.Changes.Count + changes.Length > options.MaxMoves
                ? $"its {changes.Length} moves would exceed the plan's limit of {options.MaxMoves}"
            : added > options.MaxBytes - Current.BytesCopied
                ? $"copying {Words.Bytes(added)} would exceed the plan's limit of {Words.Bytes(options.MaxBytes)}"
            : changes is [.., { IsTransfer: true } last] ? Rules.WhyNotLead(Current, last.Item, last.To)
            : Rules.WhyNot(Current, changes);
    }

    public Effect Try(ReadOnlySpan<Change> changes, Objective objective)
    {
        Evaluations++;
        return probe.Of(Current, changes, objective);
    }

    /// <param name="current">The value of <see cref="Current"/>.</param>
    public Worth Try(Valuation current, ReadOnlySpan<Change> changes)
    {
        Evaluations++;
        return current.Try(changes);
    }

    public void Take(IEnumerable<Change> changes) => Current = Current.With(changes);

    /// <inheritdoc cref="TargetRanking.Emptiest"/>
    public int[] Targets(Subject source, int count, int steps) => ranking.Emptiest(Current, source, count, steps);

    private long BytesOf(Change change) => change.IsTransfer ? 0 : Model.Input.SegmentBytes[change.Item];
}
