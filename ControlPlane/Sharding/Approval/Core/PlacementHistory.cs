using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>An action of a plan that took effect.</summary>
/// <param name="Number">The action's number in the plan.</param>
internal sealed record PlacementChange(DateTimeOffset At, Plan Plan, int Number);

/// <summary>A mutable copy of the shard map, in which the actions of plans are done or undone.</summary>
internal sealed class PlacementHistory(ShardMap map)
{
    private readonly ShardId[] owners = [.. map.Owners];
    private readonly Dictionary<ShardId, ShardInfo> shards = map.Shards.ToDictionary(s => s.Id);

    /// <summary>Sets what an action of a plan changes to its state after the action, or before it.</summary>
    public void Set(Plan plan, int number, bool isDone)
    {
        if (plan.TransferOf(number) is { } transfer && shards.TryGetValue(transfer.Shard, out var led))
        {
            shards[led.Id] = led with { PreferredLeader = isDone ? transfer.To : transfer.From };
        }
        else if (plan.ReplacementOf(number) is { } replacement && shards.TryGetValue(replacement.Shard, out var shard))
        {
            var (from, to) = isDone ? (replacement.From, replacement.To) : (replacement.To, replacement.From);
            shards[shard.Id] = new ShardInfo(
                shard.Id, [.. shard.Replicas.Remove(from).Union([to])], shard.PreferredLeader == from ? to : shard.PreferredLeader);
        }
        else if (plan.Moves.ElementAtOrDefault(number - 1) is { } move && move.Segment.Value < owners.Length)
        {
            owners[move.Segment.Value] = isDone ? move.To : move.From;
        }
    }

    public void Undo(PlacementChange change) => Set(change.Plan, change.Number, isDone: false);

    /// <summary>The segments whose load counts for a shard or node.</summary>
    /// <param name="roleOf">Its role for a shard's segments; null if it carries none of their load.</param>
    public List<(int Segment, LoadRole Role)> Carried(Func<ShardInfo, LoadRole?> roleOf)
    {
        var roles = shards.Values.Select(s => (s.Id, Role: roleOf(s))).Where(s => s.Role is not null).ToDictionary(s => s.Id, s => s.Role);
        var carried = new List<(int, LoadRole)>();
        for (var segment = 0; segment < owners.Length; segment++)
        {
            if (roles.GetValueOrDefault(owners[segment]) is { } role)
            {
                carried.Add((segment, role));
            }
        }

        return carried;
    }
}
