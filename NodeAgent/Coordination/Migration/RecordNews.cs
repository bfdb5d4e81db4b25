using System.Collections.Immutable;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>What the leaders of shards hear of M's records: answers to their questions, and what has changed since they last heard.</summary>
internal sealed class RecordNews
{
    // Migrations by the shard that is to hear of them; 0 for what is no migration's.
    private readonly SortedDictionary<ShardId, SortedSet<ulong>> changed = [];

    /// <summary>The records that concern a shard, and its limits. Ask only with a state that a read-index has confirmed.</summary>
    public static RecordsAnswer Answer(MetaState state, ShardId shard, AskRecords question)
    {
        var orders = state.Migrations.Values.Where(m => m.From == shard || m.To == shard || question.Held.Contains(m.Id)).Select(m => m.ToOrder());
        return new RecordsAnswer(question.Question, state.AppliedIndex, [.. orders], Limits(state, shard));
    }

    /// <summary>An entry of M was applied.</summary>
    public void Note(MetaResult result)
    {
        foreach (var shard in result.Changed)
        {
            if (!changed.TryGetValue(shard, out var ids))
            {
                changed[shard] = ids = [];
            }

            ids.Add(result.Answer.MigrationId);
        }
    }

    /// <summary>
    /// What has changed since the last call, to each shard in one message, quoted from records: entries that were committed together are acted upon in one round, and what
    /// follows from them is committed together again. What is forgotten, or is no record's, is only hinted at.
    /// </summary>
    public IReadOnlyList<ShardMessage> Take(MetaState state)
    {
        if (changed.Count == 0)
        {
            return [];
        }

        var messages = new List<ShardMessage>();
        foreach (var (shard, ids) in changed)
        {
            var known = ids.Where(state.Migrations.ContainsKey).Select(id => state.Migrations[id]).ToList();
            var orders = known.SelectMany(m => state.Migrations.TryGetValue(m.Base, out var undone) ? [undone.ToOrder(), m.ToOrder()] : new[] { m.ToOrder() }).ToImmutableArray();
            if (orders.Length > 0)
            {
                messages.Add(new ShardMessage(GroupId.Meta, GroupId.Of(shard), new RecordsPushed(state.AppliedIndex, orders, Limits(state, shard))));
            }

            if (known.Count < ids.Count)
            {
                messages.Add(new ShardMessage(GroupId.Meta, GroupId.Of(shard), RecordsChanged.Instance));
            }
        }

        changed.Clear();
        return messages;
    }

    private static CopyLimits Limits(MetaState state, ShardId shard) => new(state.StreamBytesPerSecond(shard), state.Limits.NodeBytesPerSecond, state.Halted);
}
