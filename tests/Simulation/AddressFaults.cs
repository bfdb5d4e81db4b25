using ShardConsole.NodeAgent.Coordination.Replicas;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation;

/// <summary>Restarts nodes at other addresses and wiped nodes under their old names, and checks that the cluster follows them.</summary>
internal sealed class AddressFaults(World world)
{
    private const int ConvergeMs = 5000;
    private const int JoinEveryMs = 100;

    /// <summary>Restarts of a single node at a new address.</summary>
    public int Moves { get; private set; }

    /// <summary>Restarts of all nodes at once at new addresses.</summary>
    public int MassMoves { get; private set; }

    private List<SimNode> Living => world.Nodes.FindAll(n => !n.IsGone);

    public void Disturb()
    {
        var dice = world.Random.Next(4000);
        if (dice == 0)
        {
            MassMoves++;
            Move(Living);
        }
        else if (dice <= 3)
        {
            Moves++;
            Move([Living[world.Random.Next(Living.Count)]]);
        }
    }

    /// <summary>Starts a node with an empty folder and the name of a wiped one, at that node's address if it is still free.</summary>
    public void Succeed(SimNode wiped)
    {
        var (former, taken) = (wiped.Gossip!.Member, Living.ConvertAll(n => n.Gossip!.Member.Addresses));
        var successor = new SimNode(world, (ulong)world.Nodes.Count + 1);
        successor.Gossip!.Member = former with
        {
            Id = new NodeId(successor.Id),
            Addresses = taken.Contains(former.Addresses) ? FreeAddresses(taken).First() : former.Addresses,
        };
        successor.Gossip.Start();
        world.Nodes.Add(successor);
        AskToJoin(successor);
    }

    /// <summary>Steps the healed world until <see cref="Invariant.AddressesFollowNodes"/> holds.</summary>
    public void Converge(Action step)
    {
        for (var limit = world.Now + ConvergeMs; FindOutdated() is { } outdated; step())
        {
            if (world.Now > limit)
            {
                throw new SimulationFailedException(Invariant.AddressesFollowNodes, outdated);
            }
        }
    }

    private static string Show(IEnumerable<Member> members) =>
        string.Join(", ", members.OrderBy(m => m.Id).Select(m => $"{m.Id.Value} {m.Name} at {m.Addresses.Host}:{m.Addresses.ClientPort}"));

    private string? FindOutdated()
    {
        var actual = Show(Living.Select(n => n.Gossip!.Member));
        return Living.Where(n => n.Meta.OpenedBy is not null).Select(n => (Who: $"Node {n.Id}", Members: Show(n.Gossip!.Directory)))
            .Prepend((Who: "The meta group", Members: Show(world.Reference.Meta.State.Members)))
            .Where(view => view.Members != actual).Select(view => $"{view.Who} names {view.Members}; the nodes are {actual}.")
            .FirstOrDefault();
    }

    private void Move(List<SimNode> moving)
    {
        var staying = Living.Except(moving).Select(n => n.Gossip!.Member.Addresses).ToList();
        foreach (var (node, addresses) in moving.Zip(FreeAddresses(staying)))
        {
            if (node.IsUp)
            {
                world.Kill(node, world.Random.Next(20, 600));
            }

            node.Gossip!.Member = node.Gossip.Member with { Addresses = addresses };
        }
    }

    /// <summary>The pool is small, so nodes often get each other's former addresses.</summary>
    private List<NodeAddresses> FreeAddresses(List<NodeAddresses> taken) =>
    [
        .. Enumerable.Range(1, world.Options.Nodes + 2).Select(i => World.NewMember(i).Addresses).Except(taken)
            .OrderBy(_ => world.Random.Next()),
    ];

    private void AskToJoin(SimNode node)
    {
        if (world.Reference.Meta.State.Members.Any(m => m.Id.Value == node.Id))
        {
            return;
        }

        if (node.IsUp)
        {
            var request = new JoinRequest(node.Gossip!.Member, Founding.FormatVersion) { Level = MetaCommand.NewestLevel };
            node.Send(world.LeaderOf(GroupId.Meta), request with { MayReplace = true });
        }

        world.After(JoinEveryMs, () => AskToJoin(node));
    }
}
