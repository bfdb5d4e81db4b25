using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>What no plan changes: the shards and nodes with their limits, and the placement that planning starts from. Immutable.</summary>
internal sealed class ClusterModel
{
    private readonly Dictionary<ShardId, int> shards;
    private readonly Dictionary<NodeId, int> nodes;

    public ClusterModel(PlanningInput input)
    {
        var board = input.Scores;
        (Input, Map, Field, Members, Alive) = (input, board.Map, board.Field, board.Members, Placement.Alive(board.Members));
        shards = Map.Shards.Index().ToDictionary(s => s.Item.Id, s => s.Index);
        nodes = Members.Index().ToDictionary(m => m.Item.Member.Id, m => m.Index);
        Holders = [.. Map.Shards.Select(shard => shard.Replicas.Select(IndexOf).Where(node => node >= 0).ToArray())];
        var hosted = Holders.SelectMany((holders, shard) => holders.Select(node => (node, shard))).ToLookup(h => h.node, h => h.shard);
        Hosted = [.. Members.Select((_, node) => hosted[node].ToArray())];

        Owners = [.. Map.Owners.Select(IndexOf)];
        foreach (var move in input.UnderWay.Where(move => move.Segment.Value < Owners.Length && IndexOf(move.To) >= 0))
        {
            Owners[move.Segment.Value] = IndexOf(move.To);
        }

        var pending = input.TransfersUnderWay.Where(transfer => Alive.Contains(transfer.To)).ToLookup(t => t.Shard, t => t.To);
        Leaders =
            [.. Map.Shards.Select(s => IndexOf(pending[s.Id].Where(s.Replicas.Contains).Append(Placement.LeaderOf(s, Alive)).First()))];

        var threshold = board.ThresholdMillicores;
        List<Subject> subjects =
            [.. Map.Shards.Select(
                (s, i) => new Subject(i, s.Id.ToString(), false, i, null, Field, 0, threshold, threshold / PlanLimits.ThresholdShare))];
        Subject Add(int node, NodeResource? resource, LoadField field, double basis, double capacity)
        {
            var limit = Members[node].Alive && capacity > 0 ? board.ComfortZone * capacity : double.PositiveInfinity;
            subjects.Add(new Subject(subjects.Count, Members[node].Member.Name, true, node, resource, field, basis, limit, capacity));
            return subjects[^1];
        }

        Resources =
        [
            .. Members.Select((member, node) => (Subject[])
            [
                Add(node, null, Field, board.Nodes[node].BaseMillicores, member.Member.Capacity.CpuMillicores),
                .. Field.Beside.Select(other => Add(node, other.Resource, other.Field, other.Base, other.Capacities[node])),
            ]),
        ];
        Subjects = [.. subjects];
    }

    public PlanningInput Input { get; }

    public ShardMap Map { get; }

    /// <summary>The CPU outlook. All other resources have the same steps.</summary>
    public LoadField Field { get; }

    public IReadOnlyList<MemberLoad> Members { get; }

    public IReadOnlySet<NodeId> Alive { get; }

    /// <summary>The shards in the order of the map, then each node's resources.</summary>
    public Subject[] Subjects { get; }

    /// <summary>Per node: its CPU, then the other resources that are planned for.</summary>
    public Subject[][] Resources { get; }

    /// <summary>Per shard: the nodes that hold a replica.</summary>
    public int[][] Holders { get; }

    /// <summary>Per node: the shards of which it holds a replica.</summary>
    public int[][] Hosted { get; }

    /// <summary>Per segment: its shard once the moves under way are done; -1 if the map lacks that shard.</summary>
    public int[] Owners { get; }

    /// <summary>Per shard: its leader once the transfers under way are done; -1 if that is no member.</summary>
    public int[] Leaders { get; }

    public int ShardCount => Map.Shards.Length;

    /// <summary>-1 for an unknown shard.</summary>
    public int IndexOf(ShardId shard) => shards.GetValueOrDefault(shard, -1);

    /// <summary>-1 for an unknown node.</summary>
    public int IndexOf(NodeId node) => nodes.GetValueOrDefault(node, -1);

    /// <summary>The shards whose load counts for a subject.</summary>
    public int[] ShardsOf(Subject subject) => subject.IsNode ? Hosted[subject.Owner] : [subject.Owner];

    /// <summary>The subjects for which a shard's load counts: the shard, then its nodes' resources.</summary>
    public IEnumerable<Subject> SubjectsOf(int shard) => Holders[shard].SelectMany(node => Resources[node]).Prepend(Subjects[shard]);

    /// <summary>Whether a plan for load may take segments off a subject. Sizes are known even where the load is not.</summary>
    /// <param name="isPassingOn">The subject makes room for another's load, so the plan need not be for it.</param>
    public bool MayOffload(Subject subject, bool isPassingOn = false) => (isPassingOn || Input.Sources?.Contains(subject.Name) != false)
        && (subject.Resource == NodeResource.Memory || NodeOf(subject) is not { KeepsSlots: true });

    /// <summary>The node itself, or a shard's leader; null if that is no member.</summary>
    public MemberLoad? NodeOf(Subject subject) => Members.ElementAtOrDefault(subject.IsNode ? subject.Owner : Leaders[subject.Owner]);

    /// <summary>Whether a shard takes from the same host as a subject does, so that a move to it would be no relief.</summary>
    public bool Shares(Subject subject, int shard) => subject.Resource is { } resource && Members[subject.Owner].Shared.Contains(resource)
        && Holders[shard].Any(node => Members[node].Host == Members[subject.Owner].Host);

    /// <summary>The subjects that a change can offload.</summary>
    public IEnumerable<Subject> SourcesOf(Change change) => change.IsTransfer ? Resources[change.From] : SubjectsOf(change.From);
}
