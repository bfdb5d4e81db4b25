namespace ShardConsole.ControlPlane.Core.Planning.Steering;

/// <summary>A leader transfer, by indexes of the shard and the nodes.</summary>
internal readonly record struct PickedTransfer(int Shard, int From, int To);

/// <summary>
/// Takes the transfer, or the chain of them, that saves most expected overload beyond what each has to, until none does. In a chain who takes a shard on hands one of its own on
/// (an ejection chain; Glover, "Ejection chains, reference structures and alternating path methods for traveling salesman problems", 1996). Ties go to the first found.
/// </summary>
/// <param name="risks">Is left with the transfers made.</param>
internal sealed class SteeringSearch(NodeRisks risks, SteeringRules rules, PlanningOptions options)
{
    /// <summary>Most transfers in a chain.</summary>
    private const int Longest = 3;

    /// <summary>Nodes looked at per round: those that are worst off.</summary>
    private const int NodesPerRound = 16;

    // What is taken, and behind it the chain that is being looked at.
    private readonly List<PickedTransfer> made = [];
    private readonly HashSet<int> stuck = [];
    private PickedTransfer[] best = [];
    private double most;
    private int taken;

    /// <summary>Transfers looked at so far.</summary>
    public int Evaluations { get; private set; }

    /// <summary>The transfers, each shard at most once, in the order in which they are carried out: who makes room goes first.</summary>
    public IReadOnlyList<PickedTransfer> Run()
    {
        while (taken < options.MaxMoves && Evaluations < options.MaxEvaluations && risks.AtRisk().Where(n => !stuck.Contains(n)).Take(NodesPerRound).ToArray() is { Length: > 0 } nodes)
        {
            (best, most) = ([], 0);
            Array.ForEach(nodes, node => Extend(node, 0));
            if (best.Length == 0)
            {
                stuck.UnionWith(nodes);
            }

            Array.ForEach(best, t => risks.Transfer(t.Shard, t.To));
            made.AddRange(best.Reverse());
            taken = made.Count;
        }

        return made;
    }

    private void Extend(int from, double saved)
    {
        foreach (var shard in risks.HeldBy(from))
        {
            if (risks.LeaderOf(shard) != from || made.Exists(t => t.Shard == shard))
            {
                continue;
            }

            foreach (var to in risks.HoldersOf(shard))
            {
                if (to != from && Evaluations < options.MaxEvaluations && rules.WhyNot(shard, to) is null)
                {
                    Try(new PickedTransfer(shard, from, to), saved);
                }
            }
        }
    }

    private void Try(PickedTransfer transfer, double savedBefore)
    {
        Evaluations++;

        // The busier the shard, the more clients feel it.
        var price = options.MinReliefPerSteering * (1 + risks.Weight(transfer.Shard));
        var saved = savedBefore + risks.Transfer(transfer.Shard, transfer.To) - price;
        made.Add(transfer);
        if (saved > most && !made.Exists(t => risks.IsHarmed(t.To)) && rules.Short(made) is null)
        {
            (best, most) = ([.. made[taken..]], saved);
        }

        // Handing one on saves no more than the taker's own overload.
        if (made.Count - taken < Longest && made.Count < options.MaxMoves && risks.Overload(transfer.To) > options.MinReliefPerSteering)
        {
            Extend(transfer.To, saved);
        }

        made.RemoveAt(made.Count - 1);
        risks.Transfer(transfer.Shard, transfer.From);
    }
}
