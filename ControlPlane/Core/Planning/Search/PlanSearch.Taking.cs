using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>What is taken into a plan, and taken back.</summary>
internal sealed partial class PlanSearch
{
    /// <summary>Takes moves that somebody chose, as they are: a segment or shard that the map does not know, and a segment that is there already, are left out.</summary>
    public void TakeGiven(IEnumerable<Move> chosen)
    {
        foreach (var move in chosen)
        {
            if (Find(move) is { } found)
            {
                Take(found);
            }
        }
    }

    /// <summary>A plan's move in this layout; null where the map does not know it, or the segment is there already.</summary>
    public PickedMove? Find(Move move)
    {
        var to = Array.FindIndex([.. Layout.Map.Shards], s => s.Id == move.To);
        return to >= 0 && move.Segment.Value < input.SegmentBytes.Count && Layout.OwnerOf(move.Segment.Value) is >= 0 and var from && from != to
            ? new PickedMove(move.Segment.Value, from, to) : null;
    }

    /// <summary>Takes transfers that somebody chose, as they are: what the map does not know, or is so already, is left out.</summary>
    public void TakeGiven(IEnumerable<LeaderTransfer> chosen)
    {
        foreach (var transfer in chosen)
        {
            if (Find(transfer) is { } found)
            {
                Take(found);
            }
        }
    }

    /// <summary>A plan's transfer in this layout; null where the map does not know it, or it is so already.</summary>
    public PickedTransfer? Find(LeaderTransfer transfer)
    {
        var shard = Array.FindIndex([.. Layout.Map.Shards], s => s.Id == transfer.Shard);
        var to = input.Scores.Members.ToList().FindIndex(m => m.Member.Id == transfer.To);
        return shard >= 0 && Layout.FollowersOf(shard).Contains(to) && Layout.LeaderOf(shard) is >= 0 and var from ? new PickedTransfer(shard, from, to) : null;
    }

    /// <summary>Takes a transfer of leadership.</summary>
    public void Take(PickedTransfer transfer)
    {
        open = null;
        Layout.Transfer(transfer.Shard, transfer.To);
        later?.Transfer(transfer.Shard, transfer.To);
        Eligibility.LeaderChanged(transfer.Shard);
        transfers.Add(transfer);
    }

    /// <summary>Takes a transfer of leadership back.</summary>
    public void Undo(PickedTransfer transfer)
    {
        open = null;
        Layout.Transfer(transfer.Shard, transfer.From);
        later?.Transfer(transfer.Shard, transfer.From);
        Eligibility.LeaderChanged(transfer.Shard);
        transfers.Remove(transfer);
    }

    /// <summary>The same found for the input that this one's was joined from, a move for each segment of a bundle; itself where there is none.</summary>
    public PlanSearch Unjoined(PlanningInput whole)
    {
        if (input.Bundles.Count == 0)
        {
            return this;
        }

        var unjoined = new PlanSearch(whole, options, perByte, new Layout(whole, options), null) { Evaluations = Evaluations, hasLeftOut = hasLeftOut };
        unjoined.GiveUpLike(this);
        transfers.ForEach(unjoined.Take);
        foreach (var move in moves)
        {
            foreach (var segment in SegmentsOf(move))
            {
                unjoined.Take(move with { Segment = segment });
            }
        }

        return unjoined;
    }

    /// <summary>Adds the result of a search that counted the moves taken here as done.</summary>
    public void Append(PlanSearch rest)
    {
        GiveUpLike(rest);
        rest.transfers.ForEach(Take);
        rest.moves.ForEach(Take);
        (Evaluations, hasLeftOut) = (Evaluations + rest.Evaluations, rest.hasLeftOut);
        Order();
    }

    /// <summary>The segments that a move takes along, its own first.</summary>
    public IReadOnlyList<int> SegmentsOf(PickedMove move) => input.Bundles.TryGetValue(move.Segment, out var bundle) ? bundle.Segments : [move.Segment];

    /// <summary>Takes everything back.</summary>
    public void Clear()
    {
        Replace([]);
        foreach (var transfer in transfers.ToArray())
        {
            Undo(transfer);
        }
    }

    /// <summary>Takes a move.</summary>
    public void Take(PickedMove move)
    {
        open = null;
        cut += Eligibility.Cut(move.Segment, move.To);
        Layout.Apply(move.Segment, move.To);
        later?.Apply(move.Segment, move.To);
        Eligibility.Book(move.Segment, move.To, 1);
        bytes += input.SegmentBytes[move.Segment];
        copies += SizeOf(move.Segment);
        moves.Add(move);
        taken[move.Segment] = true;
    }

    /// <summary>Takes a move back.</summary>
    public void Undo(PickedMove move)
    {
        open = null;
        cut += Eligibility.Cut(move.Segment, move.From);
        Layout.Apply(move.Segment, move.From);
        later?.Apply(move.Segment, move.From);
        Eligibility.Book(move.Segment, move.To, -1);
        bytes -= input.SegmentBytes[move.Segment];
        copies -= SizeOf(move.Segment);
        moves.Remove(move);
        taken[move.Segment] = false;
    }

    /// <summary>Replaces all moves taken.</summary>
    public void Replace(IReadOnlyList<PickedMove> others)
    {
        foreach (var move in moves.ToArray())
        {
            Undo(move);
        }

        foreach (var move in others)
        {
            Take(move);
        }

        Order();
    }

    private void GiveUpLike(PlanSearch other)
    {
        for (var i = 0; i < Layout.Shards.Length; i++)
        {
            for (var k = 0; k < input.Scores.Field.StepCount; k++)
            {
                if (!other.Layout.Shards[i].IsJudged(k))
                {
                    Layout.Shards[i].GiveUp(k);
                }
            }
        }
    }
}
