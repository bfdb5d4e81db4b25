using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>A move as the search has it: indexes of the segment and of the shards.</summary>
internal readonly record struct PickedMove(int Segment, int From, int To);

/// <summary>A transfer of leadership as the search has it: indexes of the shard and of the nodes.</summary>
internal readonly record struct PickedTransfer(int Shard, int From, int To);

/// <summary>
/// Search over whole plans, the cheapest actions first: transfers of leadership where they relieve a node, then greedily the best move (of a segment, or of a clump as one) until nobody is over a limit or nothing helps, then swaps and chains of two where single moves
/// were stuck, then every move that turns out not to be needed is dropped and dear ones are replaced by cheaper ones. Tried by greatest relief and by
/// relief per byte; the caller keeps the better plan. Its budget counts moves looked at, never time, so the same input gives the same plan.
/// </summary>
internal sealed partial class PlanSearch
{
    /// <summary>Candidates this close to the best relief count as equal, and the cheaper one wins.</summary>
    private const double NearlyEqual = 0.9;

    /// <summary>Segments looked at per round: those that weigh most where it hurts.</summary>
    private const int SegmentsPerRound = 192;

    /// <summary>Emptiest targets looked at per round at first; all of them where none of these helps.</summary>
    private const int TargetsPerRound = 24;

    /// <summary>Shards and nodes over their limits looked at per round: the worst.</summary>
    private const int SourcesPerRound = 16;

    /// <summary>What copies in no time need not save as much as <see cref="PlanningOptions.MinReliefPerCopy"/>: this for a minute of copying is enough, minutes × ratio.</summary>
    private const double MinReliefPerCopyMinute = 1;

    /// <summary>Part of that which is enough where load was measured.</summary>
    private const double MeasuredPart = 0.125;

    private readonly PlanningInput input;
    private readonly PlanningOptions options;
    private readonly bool perByte;
    private readonly List<PickedMove> moves = [];
    private readonly bool[] taken;
    private readonly HashSet<Limited> stuck = [];
    private readonly List<PickedTransfer> transfers = [];
    private readonly PlanClumps clumps;
    private readonly double[] weights;
    private readonly LaterLoads? later;
    private readonly List<int> weighed = [];
    private readonly double reliefPerByte;
    private Limited[]? open;
    private (int Count, long Version, int[] Shards) emptiest = (0, -1, []);
    private double cut;
    private long bytes;
    private int copies;
    private bool hasLeftOut;

    public PlanSearch(PlanningInput input, PlanningOptions options)
        : this(input, options, perByte: false, new Layout(input, options), null)
    {
        GiveUpHopelessSteps();
        later = Excess > 0 ? LaterLoads.Of(input, options, MoveOverhead) : null;
    }

    /// <summary>A search against limits other than the real ones.</summary>
    public PlanSearch(PlanningInput input, PlanningOptions options, PricedFrom limits)
        : this(input, options, perByte: false, new Layout(input, options, limits), null)
    {
    }

    private PlanSearch(PlanningInput input, PlanningOptions options, bool perByte, Layout layout, LaterLoads? later)
    {
        this.later = later;
        this.input = input;
        this.options = options;
        this.perByte = perByte;
        Layout = layout;
        Eligibility = new Eligibility(input, options, Layout);
        clumps = new PlanClumps(input.Links);
        weights = new double[Layout.Map.SegmentCount];
        taken = new bool[Layout.Map.SegmentCount];
        var relief = Math.Min(
            options.MinReliefPerCopy / Math.Max(1, input.SegmentBytes.DefaultIfEmpty().Average() + MoveOverhead), MinReliefPerCopyMinute / (60 * options.CopyBytesPerSecond));
        reliefPerByte = relief * (input.Scores.Field.Deviations > 0 ? 1 : MeasuredPart);
    }

    public Layout Layout { get; }

    public Eligibility Eligibility { get; }

    /// <summary>The moves taken; after <see cref="Run"/> those first whose source passes its limit first.</summary>
    public IReadOnlyList<PickedMove> Moves => moves;

    /// <summary>The transfers of leadership taken; they come before the moves.</summary>
    public IReadOnlyList<PickedTransfer> Transfers => transfers;

    /// <summary>Bytes of all moves.</summary>
    public long Bytes => bytes;

    /// <summary>What is left over the limits, minutes × ratio.</summary>
    public double Excess => Layout.Excess;

    /// <inheritdoc cref="LaterLoads.Harm"/>
    public (Limited Limited, int Step)? LaterHarm(DateTimeOffset from) => later?.Harm(from);

    /// <summary>What the plan costs, as bytes: its moves, and the overload that it leaves to later hours.</summary>
    public double Cost => CostOfMoves + (later?.Cost ?? 0);

    /// <summary>The part of it for the moves: their bytes, per move what could have been copied meanwhile, and what is torn apart (less what is brought together).</summary>
    public double CostOfMoves => bytes + (copies * MoveOverhead) + CutCost;

    /// <summary>The part of it for segments that are used together and no longer share a shard, less those that do now; bytes.</summary>
    public double CutCost => options.BytesPerCoAccess * cut;

    /// <summary>What a move costs beside its bytes, as bytes that could have been copied meanwhile.</summary>
    public double MoveOverhead => options.SecondsPerMove * options.CopyBytesPerSecond;

    /// <summary>Excess that copying a segment has to save, minutes × ratio.</summary>
    public double WorthOfCopying(int segment) => Math.Max(1e-6, (input.SegmentBytes[segment] + MoveOverhead) * reliefPerByte);

    /// <summary>Moves looked at so far.</summary>
    public int Evaluations { get; private set; }

    /// <summary>Whether the budget is spent.</summary>
    public bool IsSpent => Evaluations >= options.MaxEvaluations;

    /// <summary>Which limit of the plan ended the search before everything was relieved; null where none did.</summary>
    public string? StoppedBy => WhyFull ?? (hasLeftOut ? $"a plan may copy at most {Words.Bytes(options.MaxBytes)}" : null);

    /// <summary>Why the plan takes no further action at all; null where it has room.</summary>
    public string? WhyFull => HasRoom ? null : $"the plan has reached its limit of {options.MaxMoves} moves";

    /// <summary>Why the plan has no room for a segment, wherever it would go; null where it has.</summary>
    public string? WhyNoRoomFor(int segment) =>
        WhyFull ?? (copies + transfers.Count + SizeOf(segment) > options.MaxMoves ? $"its {SizeOf(segment)} moves would exceed the plan's limit of {options.MaxMoves}"
        : MayCopy(input.SegmentBytes[segment]) ? null : $"copying {Words.Bytes(input.SegmentBytes[segment])} would exceed the plan's limit of {Words.Bytes(options.MaxBytes)}");

    /// <summary>Takes the transfers of leadership that help: the first part of a search.</summary>
    public void TransferLeaders() => new TransferSearch(this, input, options).Run();

    /// <summary>A search of its own that begins with the transfers taken here, before any move, and goes by relief per byte.</summary>
    public PlanSearch PerByte()
    {
        var copy = new PlanSearch(input, options, perByte: true, Layout.Copy(), later?.Copy()) { Evaluations = Evaluations };
        copy.transfers.AddRange(transfers);
        return copy;
    }

    /// <summary>Searches for moves and makes the plan small.</summary>
    public void Run()
    {
        // Where chains or dropped moves have made room, single moves may help again.
        for (long seen = -1; seen != Layout.Version && Excess > 1e-9 && !IsSpent;)
        {
            stuck.Clear();
            Greedy();
            seen = Layout.Version;
            if (Excess > 1e-9)
            {
                new ChainSearch(this).Run();
            }
        }

        DropWhatIsNotNeeded();
        Cheapen();
        Order();
    }

    /// <summary>How much excess a move would remove, counted as looked at; NaN where it would harm somebody.</summary>
    public double GainOf(int segment, int to)
    {
        Evaluations++;
        if (Layout.SurelyHarms(segment, to))
        {
            return double.NaN;
        }

        if (Layout.SureGain(segment, to) is { } gain)
        {
            return gain;
        }

        var effect = Layout.Try(segment, to);
        return effect.Harmed is null ? effect.Gain : double.NaN;
    }

    /// <summary>Whether the plan has room for both segments.</summary>
    public bool HasRoomFor(int one, int other) =>
        MayCopy(input.SegmentBytes[one] + input.SegmentBytes[other]) && copies + transfers.Count + SizeOf(one) + SizeOf(other) <= options.MaxMoves;

    /// <summary>Counts a move that was looked at by taking it.</summary>
    public void Count() => Evaluations++;

    /// <summary>Whether the plan may get so many more actions.</summary>
    public bool HasRoomFor(int actions) => copies + transfers.Count + actions <= options.MaxMoves;

    /// <summary>Whether the plan may get one more action.</summary>
    public bool HasRoom => copies + transfers.Count < options.MaxMoves;

    /// <summary>Segments of whoever is still over a limit after the greedy part gave up.</summary>
    public IReadOnlyList<int> StuckSegments(int count)
    {
        stuck.Clear();
        return Segments(count);
    }

    /// <summary>Whether a segment may still be moved by this plan, its size included.</summary>
    public bool MayMove(int segment) =>
        !taken[segment] && MayCopy(input.SegmentBytes[segment]) && copies + transfers.Count + SizeOf(segment) <= options.MaxMoves && Eligibility.MayMove(segment);

    /// <summary>The emptiest shards, by the fullest of the shard and its nodes; all of them where there are no more.</summary>
    public int[] Targets(int count)
    {
        if (count >= Layout.Shards.Length)
        {
            return [.. Enumerable.Range(0, Layout.Shards.Length)];
        }

        if (emptiest.Count != count || emptiest.Version != Layout.Version)
        {
            emptiest = (count, Layout.Version, Emptiest.Of([.. Enumerable.Range(0, Layout.Shards.Length)], s => (Layout.FullnessOf(s), s), count));
        }

        return emptiest.Shards;
    }

    /// <summary>Movable segments of whoever is over a limit, by what they weigh in the worst step, the heaviest first.</summary>
    public IReadOnlyList<int> Segments(int count)
    {
        weighed.Clear();
        foreach (var limited in Open().Where(l => !stuck.Contains(l)).Take(SourcesPerRound))
        {
            Layout.WeighCarried(limited, limited.WorstStep(), weights, weighed);
        }

        weighed.RemoveAll(s =>
        {
            var stays = taken[s] || !Eligibility.MayMove(s);
            weights[s] = stays ? 0 : weights[s];
            return stays;
        });
        var heaviest = Emptiest.Of(weighed, s => (-weights[s], s), Math.Min(count, weighed.Count));
        foreach (var segment in weighed)
        {
            weights[segment] = 0;
        }

        return heaviest;
    }

    private bool MayCopy(long more) => bytes + more <= options.MaxBytes;

    // Moves that a segment takes: what is kept together is searched as one.
    private int SizeOf(int segment) => input.Bundles.Count > 0 && input.Bundles.TryGetValue(segment, out var bundle) ? bundle.Segments.Count : 1;

    // Who is over a limit, the worst first; kept until something is taken or taken back.
    private Limited[] Open() => open ??= [.. Layout.All.Where(l => l.ExcessNow > 1e-9).OrderByDescending(l => l.ExcessNow)];

    // The most urgent first: plans are carried out in this order.
    private void Order()
    {
        int FirstOver(Limited limited)
        {
            var step = Array.FindIndex(limited.Before, score => score > limited.Limit);
            return step < 0 ? int.MaxValue : step;
        }

        // Who makes room for others is as urgent as these, and goes first.
        var arrivals = moves.ToLookup(m => m.To);
        bool MakesRoom(PickedMove move) => arrivals[move.From].Any() && !Layout.Shards[move.From].Triggered && !Layout.Shards[move.To].Triggered;
        int Urgency(PickedMove move) => MakesRoom(move) ? Math.Min(Own(move), arrivals[move.From].Min(Own)) : Own(move);
        int Own(PickedMove move) => Math.Min(FirstOver(Layout.Shards[move.From]), Layout.Roles[move.From].Select(r => FirstOver(Layout.Nodes[r.Node])).DefaultIfEmpty(int.MaxValue).Min());
        var ordered = moves.Select(m => (Move: m, Urgency: Urgency(m))).OrderBy(m => m.Urgency).ThenBy(m => MakesRoom(m.Move) ? 0 : 1).ThenBy(m => m.Move.From).ThenBy(m => m.Move.Segment).Select(m => m.Move).ToArray();
        moves.Clear();
        moves.AddRange(ordered);
    }

    private void Greedy()
    {
        // Half of the budget is for this, spread over the moves that a plan may have; a small cluster is looked at as a whole.
        var breadth = Math.Max(96, options.MaxEvaluations / (4 * options.MaxMoves));
        while (Excess > 1e-9 && !IsSpent)
        {
            if (!HasRoom)
            {
                return;
            }

            var targets = Math.Min(TargetsPerRound, Layout.Shards.Length);
            var segments = Segments(Math.Clamp(breadth / Math.Max(1, targets), 4, SegmentsPerRound));
            if (segments.Count == 0)
            {
                return;
            }

            var emptiest = Targets(targets);
            var best = Best(segments, _ => emptiest);
            if (best is null && targets < Layout.Shards.Length && !IsSpent)
            {
                best = Best(segments, from => [.. Layout.OpenTargets(from)]);
            }

            if (best is { } found)
            {
                foreach (var move in found)
                {
                    Take(move);
                }
            }
            else if (!GiveUpWorst())
            {
                return;
            }
        }
    }

    // In a large cluster the worst may be beyond help while others are not: the next round looks at those.
    private bool GiveUpWorst()
    {
        var left = Open().Where(l => !stuck.Contains(l)).ToArray();
        stuck.UnionWith(left.Take(SourcesPerRound));
        return left.Length > SourcesPerRound;
    }

    // A shard whose immovable segments pass the threshold by themselves stays over it whatever leaves: moving the others away would only cost.
    private void GiveUpHopelessSteps()
    {
        var field = input.Scores.Field;
        for (var i = 0; i < Layout.Shards.Length; i++)
        {
            if (!Layout.Shards[i].Triggered)
            {
                continue;
            }

            var stays = new LoadSum(field);
            foreach (var s in Layout.SegmentsOf(i))
            {
                if (!Eligibility.MayMove(s) || Eligibility.WhyTooHot(s) is not null)
                {
                    stays.Add(LoadRole.Lead, s);
                }
            }

            for (var k = 0; k < field.StepCount; k++)
            {
                if (stays.Score(k) > Layout.Shards[i].Limit)
                {
                    Layout.Shards[i].GiveUp(k);
                }
            }
        }
    }
}
