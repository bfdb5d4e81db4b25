using ShardConsole.NodeAgent.Coordination.Replicas;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.NodeAgent.Coordination.Replicas;

/// <summary>The meta group and its leader, with groups that carry out every change of replicas at once.</summary>
internal sealed class MetaScript
{
    private readonly MetaMachine machine = new();

    public MetaScript(MetaState state)
    {
        machine.Restore(state);
        Leader = new ReplicaMetaCore(machine, new ReplicaOptions());
    }

    public ReplicaMetaCore Leader { get; }

    public MetaState State => machine.State;

    public long NowMs { get; set; }

    /// <summary>What reachable nodes announce.</summary>
    public Dictionary<NodeId, Member> Gossip { get; } = [];

    public static Member Node(int number) => new(
        new NodeId((ulong)number), $"n{number}", "", new NodeCapacity(500, 0, 0, 0), new NodeAddresses($"10.0.0.{number}", 1, 2, 3, 4));

    /// <summary>A new cluster with one shard per node, all nodes reachable.</summary>
    public static MetaScript Found(int nodes, int level = MetaCommand.NewestLevel)
    {
        var script = new MetaScript(MetaState.Empty with { Level = level });
        var members = Enumerable.Range(1, nodes).Select(Node).ToList();
        script.Apply(new FoundCluster(0, Founding.Create("c", members, 64, 1, null)));
        members.ForEach(m => script.Gossip[m.Id] = m);
        return script;
    }

    public MetaAnswer Apply(MetaCommand command) =>
        machine.Apply(new Entry(1, State.AppliedIndex + 1, EntryKind.Normal, command.Encode())).Answer;

    /// <summary>Runs the leader until it proposes nothing more.</summary>
    public void Settle()
    {
        for (var round = 0; round < 20; round++)
        {
            foreach (var change in State.ReplicaChanges.Values)
            {
                Apply(new NoteReplicas(0, change.Id, State.AppliedIndex, change.Target, change.Target, []));
            }

            var proposals = Leader.Look(Gossip.ContainsKey, NowMs += 1000, 0, Gossip.GetValueOrDefault).Proposals;
            if (proposals.Count == 0)
            {
                return;
            }

            Assert.All(proposals, command => Assert.True(Apply(command).Accepted, $"{command}"));
        }

        Assert.Fail("The leader keeps proposing.");
    }

    /// <summary>"meta 1 2 3; s-01 1* 2 3", a star for the preferred leader.</summary>
    public string Replicas() => string.Join("; ", State.Map.Shards
        .Select(s => $"{s.Id} {string.Join(' ', s.Replicas.Select(n => $"{n.Value}{(n == s.PreferredLeader ? "*" : "")}"))}")
        .Prepend($"meta {string.Join(' ', State.MetaReplicas.Select(n => n.Value))}"));
}
