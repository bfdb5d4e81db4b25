using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Steering;

/// <summary>What steering does and what it leaves, in plain words with figures.</summary>
/// <param name="before">Without the transfers.</param>
/// <param name="after">With them.</param>
internal sealed class SteeringWording(ScoreBoard board, NodeRisks before, NodeRisks after, IReadOnlyList<PickedTransfer> picked)
{
    /// <summary>Why there is a plan: who is at risk, and where the plan brings them.</summary>
    public string Reason()
    {
        int[] relieved = [.. before.AtRisk().Where(n => after.Overload(n) < before.Overload(n))];
        var more = relieved.Length > 1 ? $", and offloads {relieved.Length - 1} more" : "";
        return relieved is [var worst, ..]
            ? $"{Risk(worst)}. With {Words.Actions(0, picked.Count)}, the plan lowers it to {Use(after.Measured(worst))}{more}."
            : $"{Words.Work(0, picked.Count, 0)}.";
    }

    /// <summary>The transfers with their reasons.</summary>
    public ImmutableArray<LeaderTransfer> Transfers() => [.. picked.Select((t, i) =>
    {
        var (shard, leading) = (board.Map.Shards[t.Shard].Id, board.Nowcast!.Leading[t.Shard]);
        var why = before.Reach(t.From) <= 1 && picked.Where(o => o.To == t.From).ToArray() is [var other, ..]
            ? $"Makes room for {Name(t.From)} to lead {board.Map.Shards[other.Shard].Id}" : Risk(t.From);
        var there = after.Measured(t.To) > 0 ? $" It then uses {Use(after.Measured(t.To))} of its CPU." : "";
        return new LeaderTransfer(
            i + 1, shard, board.Members[t.From].Member.Id, board.Members[t.To].Member.Id, leading.Expected,
            $"{why}. Leading {shard} takes {Words.Millicores(leading.Measured)}. {Name(t.To)} already has a replica, so no data is copied.{there}");
    })];

    /// <summary>Of the nodes that are still at risk, each shard that they lead, with its emptiest follower and what stands against that.</summary>
    public IEnumerable<TransferRefusal> Refusals(SteeringRules rules) =>
        from node in after.AtRisk().ToArray()
        from shard in after.HeldBy(node).ToArray()
        where after.LeaderOf(shard) == node && before.LeaderOf(shard) == node
        from to in after.HoldersOf(shard).ToArray().Where(n => n != node).OrderBy(n => rules.WhyNot(shard, n) is not null).ThenBy(after.Expected).Take(1)
        select new TransferRefusal(
            board.Map.Shards[shard].Id, board.Members[node].Member.Id, board.Members[to].Member.Id, rules.WhyNot(shard, to) ?? WhyNoHelp(new PickedTransfer(shard, node, to), rules));

    private string WhyNoHelp(PickedTransfer transfer, SteeringRules rules)
    {
        var saved = after.Transfer(transfer.Shard, transfer.To);
        var (isHarmed, use) = (after.IsHarmed(transfer.To), Use(after.Expected(transfer.To)));
        after.Transfer(transfer.Shard, transfer.From);
        return isHarmed ? $"{Name(transfer.To)} would reach {use} (comfort zone {Words.Percent(board.ComfortZone)})"
            : rules.Short([.. picked, transfer]) is { } other ? $"{other.Name} would exceed its comfort zone for {Words.Of(other.Resource)}"
            : saved <= 0 ? $"would only shift the risk: {Name(transfer.To)} would reach {use}"
            : "benefit too small for another transfer";
    }

    private string Risk(int node) => before.Measured(node) > 1
        ? $"{Name(node)} uses {Use(before.Measured(node))} of its CPU (comfort zone {Words.Percent(board.ComfortZone)})"
        : $"{Name(node)} uses {Use(before.Measured(node))} of its CPU and may reach {Use(before.Reach(node))} within {Nowcast.Span.Minutes} minutes (comfort zone {Words.Percent(board.ComfortZone)})";

    private string Use(double ofLimit) => Words.Percent(ofLimit * board.ComfortZone);

    private string Name(int node) => board.Members[node].Member.Name;
}
