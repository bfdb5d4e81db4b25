using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Steering;

/// <summary>What steering may do beside the CPU that it is for. Every no has its words.</summary>
internal sealed class SteeringRules(PlanningInput input, PlanningOptions options, NodeRisks risks)
{
    private static readonly Objective OtherResourcesNow = new(1, _ => 1, subject => subject.Resource is null ? double.PositiveInfinity : 1);

    private readonly PlanConstraints constraints = new(input.Constraints);
    private readonly ILookup<ShardId, PastTransfer> resting = input.PastTransfers.Where(p => (input.Now - p.EndedAt).TotalMinutes < options.SteeringRestMinutes).ToLookup(p => p.Shard);
    private readonly int[] leaders = [.. input.Scores.Map.Shards.Select((_, shard) => risks.LeaderOf(shard))];
    private readonly Dictionary<(int Shard, int To), string?> known = [];
    private Evaluation? placement;
    private Probe? probe;

    /// <summary>Why a member can not take a shard over from the one that led it at the beginning, load aside; null when it can.</summary>
    public string? WhyNot(int shard, int to)
    {
        if (!known.TryGetValue((shard, to), out var why))
        {
            var info = input.Scores.Map.Shards[shard];
            known[(shard, to)] = why = TransferRules.WhyNot(input, constraints, info, leaders[shard], to)
                ?? (resting.Contains(info.Id) ? $"in cooldown: the leader changed less than {Words.Number(options.SteeringRestMinutes)} min ago" : null);
        }

        return why;
    }

    /// <summary>Who would be pushed out of its comfort zone in network or disk I/O by these transfers together; null where nobody would.</summary>
    public Subject? Short(IReadOnlyList<PickedTransfer> transfers)
    {
        if (input.Scores.Field.Beside.Count == 0)
        {
            return null;
        }

        var now = placement ??= Evaluation.Of(input with { UnderWay = [], TransfersUnderWay = [] });
        probe ??= new Probe(now.Model);
        return probe.Of(now, [.. transfers.Select(t => Change.Transfer(t.Shard, t.From, t.To))], OtherResourcesNow).Harm?.Subject;
    }
}
