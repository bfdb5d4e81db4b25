using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>
/// The load of every shard and node in every step, under one placement. Immutable: <c>With</c> returns
/// another evaluation, which shares all sums that the changes do not touch. Not safe for concurrent use, since it caches.
/// </summary>
internal sealed class Evaluation : IPlacement
{
    private readonly int[] owners;
    private readonly int[] leaders;
    private readonly int[][] segments;
    private readonly LoadSum[] sums;
    private readonly StepScores?[] scores;

    // Per shard: the load on its leader and on a follower, for each resource.
    private readonly (LoadSum Lead, LoadSum Follow)[]?[] shardLoads;

    private Evaluation? likelyBaseline;
    private Evaluation? likely;

    private Evaluation(ClusterModel model)
    {
        (Model, Baseline, owners, leaders) = (model, this, model.Owners, model.Leaders);
        var owned = Enumerable.Range(0, owners.Length).ToLookup(segment => owners[segment]);
        segments = [.. Enumerable.Range(0, model.ShardCount).Select(shard => owned[shard].ToArray())];
        shardLoads = new (LoadSum, LoadSum)[]?[model.ShardCount];
        scores = new StepScores?[model.Subjects.Length];
        sums = [.. model.Subjects.Select(subject => subject.IsNode ? NodeSum(subject) : LoadsOf(subject.Owner)[0].Lead)];
    }

    private Evaluation(Evaluation other)
    {
        (Model, Baseline, Changes, BytesCopied) = (other.Model, other.Baseline, other.Changes, other.BytesCopied);
        Choices = other.Choices;
        (owners, leaders, segments) = ([.. other.owners], [.. other.leaders], [.. other.segments]);
        (sums, scores, shardLoads) = ([.. other.sums], [.. other.scores], [.. other.shardLoads]);
    }

    public ClusterModel Model { get; }

    /// <summary>The evaluation without any change.</summary>
    public Evaluation Baseline { get; }

    /// <summary>What differs from the baseline, in the order in which it was added.</summary>
    public ImmutableList<Change> Changes { get; private set; } = [];

    /// <summary>For the moves whose target was not chosen by load alone: what chose it.</summary>
    public ImmutableDictionary<Change, TargetChoice> Choices { get; private set; } = ImmutableDictionary<Change, TargetChoice>.Empty;

    /// <summary>The size of the segments that the changes move.</summary>
    public long BytesCopied { get; private set; }

    /// <summary>The same placement under <see cref="Outlook.Likely"/>. Its subjects have the same indexes.</summary>
    public Evaluation WithoutMargin
    {
        get
        {
            if (Model.Input.Scores is not { Outlook.Likely: { } outlook } board)
            {
                return this;
            }

            Baseline.likelyBaseline ??= Of(Model.Input with { Scores = board with { Outlook = outlook.Value } });
            return likely ??= Baseline.likelyBaseline.With(Changes);
        }
    }

    /// <summary>The placement of an input, with the moves and transfers under way counted as done.</summary>
    public static Evaluation Of(PlanningInput input) => new(new ClusterModel(input));

    /// <summary>The placement after more changes. The reverse of an earlier change removes that one.</summary>
    public Evaluation With(IEnumerable<Change> changes, TargetChoice? choice = null)
    {
        var next = new Evaluation(this);
        foreach (var change in changes)
        {
            next.Apply(change, subject =>
            {
                next.scores[subject.Index] = null;
                ref var sum = ref next.sums[subject.Index];
                return sum = ReferenceEquals(sum, sums[subject.Index]) ? sum.Copy() : sum;
            });
            next.Record(change);
            next.Choices = choice is null ? next.Choices.Remove(change) : next.Choices.SetItem(change, choice);
        }

        return next;
    }

    /// <summary>The placement after a plan's actions. Those that are done, or name what the map lacks, are left out.</summary>
    public Evaluation With(IEnumerable<Move> moves, IEnumerable<LeaderTransfer> transfers) =>
        With(transfers.Select(ChangeOf).Concat(moves.Select(ChangeOf)).OfType<Change>());

    /// <summary>This placement with the scores of another in each step, to report on a plan that takes effect later.</summary>
    public Evaluation Staged(IReadOnlyList<Evaluation> perStep)
    {
        var staged = new Evaluation(this);
        foreach (var subject in Model.Subjects)
        {
            staged.scores[subject.Index] = new StepScores([.. perStep.Select((placement, step) => placement.Scores(subject)[step])]);
        }

        return staged;
    }

    public Change? ChangeOf(Move move) =>
        Model.IndexOf(move.To) is >= 0 and var to && move.Segment.Value < owners.Length && owners[move.Segment.Value] is >= 0 and var from
        && from != to ? Change.Move(move.Segment.Value, from, to) : null;

    public Change? ChangeOf(LeaderTransfer transfer) =>
        (Model.IndexOf(transfer.Shard), Model.IndexOf(transfer.To)) is ( >= 0 and var shard, var to) && Model.Holders[shard].Contains(to)
        && leaders[shard] is >= 0 and var from && from != to ? Change.Transfer(shard, from, to) : null;

    public int OwnerOf(int segment) => owners[segment];

    public int LeaderOf(int shard) => leaders[shard];

    /// <summary>A shard's segments, in no order. Do not modify.</summary>
    public int[] SegmentsOf(int shard) => segments[shard];

    /// <summary>The role in which a subject carries one of its shards.</summary>
    public LoadRole RoleOf(Subject subject, int shard) =>
        !subject.IsNode || leaders[shard] == subject.Owner ? LoadRole.Lead : LoadRole.Follow;

    /// <summary>The segments whose load counts for a subject.</summary>
    public IEnumerable<(int Segment, LoadRole Role)> CarriedBy(Subject subject) =>
        Model.ShardsOf(subject).SelectMany(shard => segments[shard].Select(segment => (segment, RoleOf(subject, shard))));

    /// <summary>Do not modify.</summary>
    public LoadSum SumOf(Subject subject) => sums[subject.Index];

    /// <summary>The load score in each step. Do not modify.</summary>
    public double[] Scores(Subject subject) => ScoresOf(subject).All;

    /// <summary>The first of the first steps with the highest score.</summary>
    public int PeakStep(Subject subject, int steps) => ScoresOf(subject).Peak(steps).Step;

    public double Peak(Subject subject, int steps) => ScoresOf(subject).Peak(steps).Score;

    /// <summary>The first step with a score over the limit; -1 if there is none.</summary>
    public int FirstOver(Subject subject, int from = 0) => Array.FindIndex(Scores(subject), from, score => score > subject.Limit);

    /// <summary>Halfway from the mean to the score. Data that are copied for less likely load are mostly copied for nothing.</summary>
    public double Likely(Subject subject, int step) => (sums[subject.Index].Mean(step) + Scores(subject)[step]) / 2;

    /// <summary>
    /// Whether a subject needs a plan: its likely load clearly exceeds the limit, or its forecast for the next hour does at all.
    /// </summary>
    public bool IsHot(Subject subject, int steps)
    {
        if (Peak(subject, steps) <= subject.Limit)
        {
            return false;
        }

        var hour = Math.Min(steps, Model.Field.StepsBefore(Model.Input.Now.AddHours(1)));
        return Enumerable.Range(0, steps).Any(step => Likely(subject, step) > PlanLimits.Hot * subject.Limit)
            || Enumerable.Range(0, hour).Average(sums[subject.Index].Mean) > subject.Limit;
    }

    /// <summary>The subjects that need a plan, the furthest over its limit first.</summary>
    public IReadOnlyList<Subject> HotSpots(int steps) =>
        [.. Model.Subjects.Where(subject => IsHot(subject, steps)).OrderByDescending(subject => Peak(subject, steps) / subject.Limit)];

    /// <summary>Adds what a change does to the sum of each subject that it concerns. It does not change this evaluation.</summary>
    /// <param name="sumOf">Returns the sum to be modified.</param>
    public void Apply(Change change, Func<Subject, LoadSum> sumOf)
    {
        if (change.IsTransfer)
        {
            foreach (var (resource, (lead, follow)) in LoadsOf(change.Item).Index())
            {
                sumOf(Model.Resources[change.From][resource]).Exchange(lead, follow);
                sumOf(Model.Resources[change.To][resource]).Exchange(follow, lead);
            }

            return;
        }

        ReadOnlySpan<(int, int)> ends = [(change.To, 1), (change.From, -1)];
        foreach (var (shard, sign) in change.To == Change.Nowhere ? ends[1..] : ends)
        {
            sumOf(Model.Subjects[shard]).Add(LoadRole.Lead, change.Item, sign);
            foreach (var node in Model.Holders[shard])
            {
                foreach (var subject in Model.Resources[node])
                {
                    sumOf(subject).Add(RoleOf(subject, shard), change.Item, sign);
                }
            }
        }
    }

    private StepScores ScoresOf(Subject subject) => scores[subject.Index] ??= new StepScores(sums[subject.Index].Scores());

    private void Record(Change change)
    {
        var isReversal = change.To == (change.IsTransfer ? Model.Leaders : Model.Owners)[change.Item];
        Changes = isReversal ? Changes.Remove(change.Reversed) : Changes.Add(change);
        if (change.IsTransfer)
        {
            leaders[change.Item] = change.To;
            return;
        }

        BytesCopied += (isReversal ? -1 : 1) * Model.Input.SegmentBytes[change.Item];
        owners[change.Item] = change.To;
        segments[change.From] = Array.FindAll(segments[change.From], segment => segment != change.Item);
        segments[change.To] = [.. segments[change.To], change.Item];
        (shardLoads[change.From], shardLoads[change.To]) = (null, null);
    }

    private (LoadSum Lead, LoadSum Follow)[] LoadsOf(int shard) => shardLoads[shard] ??=
    [
        .. Model.Field.Beside.Select(other => other.Field).Prepend(Model.Field)
            .Select(field => (LoadSum.Of(field, LoadRole.Lead, segments[shard]), LoadSum.Of(field, LoadRole.Follow, segments[shard]))),
    ];

    private LoadSum NodeSum(Subject subject)
    {
        var (sum, resource) = (new LoadSum(subject.Field, subject.Base), Array.IndexOf(Model.Resources[subject.Owner], subject));
        foreach (var shard in Model.Hosted[subject.Owner])
        {
            sum.Add(leaders[shard] == subject.Owner ? LoadsOf(shard)[resource].Lead : LoadsOf(shard)[resource].Follow);
        }

        return sum;
    }

    // Remembers the last peak asked for, since a search ranks all targets by it before every move.
    private sealed class StepScores(double[] all)
    {
        private (int Steps, int Step, double Score) peak = (-1, 0, 0);

        public double[] All => all;

        public (int Step, double Score) Peak(int steps)
        {
            if (peak.Steps != steps)
            {
                var highest = 0;
                for (var step = 1; step < steps; step++)
                {
                    highest = all[step] > all[highest] + 1e-9 ? step : highest;
                }

                peak = (steps, highest, all[highest]);
            }

            return (peak.Step, peak.Score);
        }
    }
}
