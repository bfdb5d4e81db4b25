using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// Transfers of leadership: where a node is over its comfort zone, others that hold replicas of what it leads may lead instead. Nothing is copied, so this comes before any
/// move. A shard that is over its threshold is not helped by it: its segments stay.
/// </summary>
internal sealed class TransferSearch(PlanSearch search, PlanningInput input, PlanningOptions options)
{
    /// <summary>Transfers this close to the best relief count as equal, and the one that fewest requests feel wins.</summary>
    private const double NearlyEqual = 0.9;

    /// <summary>Nodes looked at per round: those that are worst off.</summary>
    private const int NodesPerRound = 16;

    private readonly Layout layout = search.Layout;
    private readonly HashSet<int> stuck = [];
    private readonly Dictionary<(int Shard, int Leader), int[]> takers = [];
    private readonly UnrelievedNodes? unrelieved = UnrelievedNodes.Of(input, search.Layout);
    private ILookup<ShardId, PastTransfer>? past;

    /// <summary>Takes transfers while one helps.</summary>
    public void Run()
    {
        if (input.LeadersStay || input.Only is not null)
        {
            return;
        }

        var chains = new TransferChains(search, layout, TakersOf);
        while (search.HasRoom && !search.IsSpent && Worst() is { Length: > 0 } nodes)
        {
            if (Best(nodes) is { } transfer)
            {
                Take(transfer);
            }
            else if (chains.Best(nodes) is { } chain && search.HasRoomFor(chain.Length))
            {
                Array.ForEach(chain, Take);
            }
            else
            {
                stuck.UnionWith(nodes);
            }
        }
    }

    /// <summary>Every transfer that is allowed as things stand, whatever it is worth.</summary>
    public IReadOnlyList<PickedTransfer> Possible() => input.LeadersStay || input.Only is not null ? []
        : [.. Enumerable.Range(0, layout.Shards.Length).SelectMany(s => TakersOf(s).Select(to => new PickedTransfer(s, layout.LeaderOf(s), to)))];

    private int[] Worst() => [.. Enumerable.Range(0, layout.Nodes.Length).Where(n => layout.Nodes[n].ExcessNow > 1e-9 && !stuck.Contains(n))
        .OrderByDescending(n => layout.Nodes[n].ExcessNow).ThenBy(n => n).Take(NodesPerRound)];

    /// <summary>Why a node can not take over a shard's leadership, predicted load aside; null when it can.</summary>
    public string? WhyNot(int shard, int to)
    {
        var info = layout.Map.Shards[shard];
        if (TransferRules.WhyNot(input, search.Eligibility.Constraints, info, layout.LeaderOf(shard), to) is { } forbidden)
        {
            return forbidden;
        }

        var member = input.Scores.Members[to];
        if (unrelieved?.HasNoRoomYet(shard, to) == true)
        {
            return $"{member.Member.Name} has no headroom until the running migrations finish";
        }

        var last = PastOf(info.Id).MaxBy(p => p.EndedAt);
        var minutes = last is null ? double.MaxValue : (input.Now - last.EndedAt).TotalMinutes;
        return minutes < options.CoolDownMinutes ? $"in its {Words.Minutes(options.CoolDownMinutes)} cooldown: the leader changed {Words.Minutes(minutes)} ago"
            : LedAgo(info.Id, member.Member.Id) is { } ago && ago < options.ReturnTransferMinutes ? $"{member.Member.Name} was its leader {Words.Minutes(ago)} ago (return cooldown {Words.Minutes(options.ReturnTransferMinutes)})"
            : null;
    }

    private void Take(PickedTransfer transfer)
    {
        search.Take(transfer);
        if (unrelieved is not null)
        {
            unrelieved.Transfer(transfer.Shard, transfer.To);
            takers.Clear();
        }
    }

    // Who may take a shard's leadership over. Chains ask thousands of times, and the answer changes only with the leader, or with what is taken while moves are under way.
    private int[] TakersOf(int shard)
    {
        var led = (shard, layout.LeaderOf(shard));
        return takers.TryGetValue(led, out var known) ? known : takers[led] = [.. layout.FollowersOf(shard).Where(to => WhyNot(shard, to) is null)];
    }

    private IEnumerable<PastTransfer> PastOf(ShardId shard) => (past ??= input.PastTransfers.Where(p => p.Cause != TransferCause.Steering).ToLookup(p => p.Shard))[shard];

    // Minutes since a node last gave a shard's leadership away, be it by way of others; null where it did not.
    private double? LedAgo(ShardId shard, NodeId node) =>
        PastOf(shard).Where(p => p.From == node).Select(p => (double?)(input.Now - p.EndedAt).TotalMinutes).Min();

    private PickedTransfer? Best(int[] nodes)
    {
        var found = new List<(PickedTransfer Transfer, double Gain, double Load, double Fullest)>();
        foreach (var node in nodes)
        {
            var worst = layout.Nodes[node].WorstStep();
            foreach (var shard in layout.LedBy(node))
            {
                foreach (var to in TakersOf(shard))
                {
                    search.Count();
                    var effect = layout.TryTransfer(shard, to);
                    if (effect.Harmed is null && effect.Gain > 1e-6)
                    {
                        found.Add((new PickedTransfer(shard, layout.MemberOf(node), to), effect.Gain, layout.Shards[shard].Sum.Mean(worst), effect.Fullest));
                    }
                }
            }
        }

        if (found.Count == 0)
        {
            return null;
        }

        var enough = NearlyEqual * found.Max(f => f.Gain);
        return found.Where(f => f.Gain >= enough).OrderBy(f => f.Load).ThenBy(f => f.Fullest).ThenBy(f => f.Transfer.Shard).ThenBy(f => f.Transfer.To).First().Transfer;
    }
}
