using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation;

/// <summary>A node's gossip, run by the real core where addresses change. Its messages go to addresses, not to node ids.</summary>
internal sealed class SimGossip(World world, SimNode node)
{
    private const int TickMs = 10;

    private static readonly SwimOptions Options = new()
    {
        ProbeMs = 100,
        ProbeTimeoutMs = 50,
        GossipMs = 20,
        PushPullMs = 1000,
        JoinMs = 100,
        ReconnectMs = 300,
        StallMs = 200,
    };

    private SwimCore core = null!;
    private (long Version, MembershipView View)? cached;

    /// <summary>The node as its command line describes it. A change takes effect at the next start.</summary>
    public Member Member { get; set; } = World.NewMember((int)node.Id);

    public MembershipView View => (cached?.Version == core.Version ? cached : cached = (core.Version, core.View())).Value.View;

    /// <summary>The members at the addresses to which this node redirects clients.</summary>
    public IReadOnlyList<Member> Directory => MemberDirectory.Current(node.Meta.Machine.State.Members, View);

    private GossipAddress Address => new(Member.Addresses.Host, Member.Addresses.GossipPort);

    public void Start()
    {
        // The seeds are DNS names, which follow their nodes. A wall clock that is behind lowers the incarnation.
        var seeds = world.Genesis.Members.Where(m => m.Name != Member.Name).Select(m => new GossipAddress(m.Name, 1));
        var self = new NodeMeta(Member, world.Genesis.ClusterId);
        (core, cached) = (new SwimCore(Options, self, (ulong)node.UnixMs, seeds, new Random(world.Random.Next()), world.NowMicros), null);
    }

    public void Step()
    {
        if (world.Now % TickMs != 0)
        {
            return;
        }

        core.Tick(world.NowMicros);
        var (output, from) = (core.TakeOutput(), Address);
        foreach (var (to, datagram) in output.Datagrams)
        {
            Send(to, peer => peer.core.Receive(from, datagram, world.NowMicros));
        }

        foreach (var (to, request) in output.PushPulls)
        {
            Send(to, peer =>
            {
                if (peer.core.Answer(request, world.NowMicros) is { } reply)
                {
                    peer.Send(from, self => self.core.Merge(reply, world.NowMicros));
                }
            });
        }
    }

    /// <summary>Whether a peer connection comes about: it is dialled at the address in gossip, and the handshake checks the id.</summary>
    public bool Reaches(SimNode peer) =>
        View.Members.TryGetValue(new NodeId(peer.Id), out var seen) && seen.Meta.Member.Addresses == peer.Gossip!.Member.Addresses;

    private void Send(GossipAddress to, Action<SimGossip> deliver)
    {
        if (world.Nodes.Find(n => !n.IsGone && (n.Gossip!.Address == to || n.Gossip.Member.Name == to.Host)) is { } listener)
        {
            world.Carry(node.Id, listener.Id, peer => deliver(peer.Gossip!), isGossip: true);
        }
    }
}
