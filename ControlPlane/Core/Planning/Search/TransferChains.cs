namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Where nobody has room for a leader more: who takes one hands one of its own on, and so forth, until somebody has room. Single transfers reach a dead end where nodes are nearly full,
/// and then data would be copied. An ejection chain, after Glover, "Ejection chains, reference structures and alternating path methods for traveling salesman problems" (1996).
/// </summary>
/// <param name="takersOf">The members that may take a shard's leadership over; none once it has been handed on.</param>
internal sealed class TransferChains(PlanSearch search, Layout layout, Func<int, int[]> takersOf)
{
    /// <summary>Most transfers in a chain.</summary>
    private const int Longest = 4;

    /// <summary>What each transfer of a chain has to save, minutes × ratio: it is felt by the clients of its shard.</summary>
    private const double LeastOfEach = 0.25;

    /// <summary>Transfers that are looked at for chains of more than two, in one search: their number grows with the power of their length.</summary>
    private const int Budget = 20_000;

    private readonly List<PickedTransfer> chain = [];
    private PickedTransfer[]? best;
    private double before;
    private double most;
    private int looked;

    /// <summary>The chain that saves most, of the shortest that save anything, in the order in which it is carried out: who makes room goes first. Null where there is none.</summary>
    /// <param name="nodes">Who is to be relieved.</param>
    public PickedTransfer[]? Best(IReadOnlyList<int> nodes)
    {
        best = null;
        before = layout.Excess;
        for (var length = 2; length <= Longest && best is null; length++)
        {
            most = length * LeastOfEach;
            foreach (var node in nodes)
            {
                Extend(node, length);
            }
        }

        return best;
    }

    private void Extend(int from, int length)
    {
        foreach (var shard in layout.LedBy(from).ToArray())
        {
            foreach (var to in takersOf(shard))
            {
                search.Count();
                if (search.IsSpent || (length > 2 && ++looked > Budget))
                {
                    return;
                }

                var isLast = chain.Count + 1 == length;
                var effect = layout.TryTransfer(shard, to);
                if (isLast ? effect.Harmed is not null || before - layout.Excess + effect.Gain <= most : effect.Harmed is null)
                {
                    continue;
                }

                var transfer = new PickedTransfer(shard, layout.MemberOf(from), to);
                layout.Transfer(shard, to);
                chain.Add(transfer);
                if (chain.Count == 1 || !IsHarmed(transfer.From))
                {
                    if (!isLast)
                    {
                        Extend(to, length);
                    }
                    else if (before - layout.Excess is var saved && saved > most)
                    {
                        (best, most) = ([.. chain.AsEnumerable().Reverse()], saved);
                    }
                }

                chain.RemoveAt(chain.Count - 1);
                layout.Transfer(shard, transfer.From);
            }
        }
    }

    private bool IsHarmed(int member) => layout.FacesOf(member).Any(n => n.FirstHarm(n.Scores) >= 0);
}
