using System.Collections.Frozen;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Membership.Core;

/// <summary>
/// SWIM with Lifeguard as a state machine: ticks and messages in, datagrams, push/pulls and member changes out. Any message may be lost, doubled or late.
/// Times are microseconds of any clock that only rises. One thread.
/// </summary>
internal sealed class SwimCore
{
    private readonly SwimOptions options;
    private readonly Random random;
    private readonly RumourQueue rumours;
    private readonly LocalHealth health;
    private readonly MemberTable table;
    private readonly Prober prober;
    private readonly List<GossipAddress> seeds;
    private readonly List<(GossipAddress To, Datagram Datagram)> datagrams = [];
    private readonly List<(GossipAddress To, PushPull Message)> pushPulls = [];
    private List<GossipAddress> memberAddresses = [];
    private ulong clusterTag;
    private long lastTickAt = long.MinValue;
    private long nextGossipAt = long.MinValue;
    private long nextPushPullAt;
    private long nextReconnectAt = long.MinValue;
    private int nextSeed;
    private long nextDoubtAt = long.MinValue;
    private long doubted;
    private long twinForgottenAt = long.MaxValue;
    private long foreign;
    private long stalls;

    /// <param name="options">Times and limits.</param>
    /// <param name="self">This node.</param>
    /// <param name="incarnation">Higher than at any earlier start of the same node.</param>
    /// <param name="seeds">Addresses to try; this node's own one is left out.</param>
    /// <param name="random">Order of probes, targets of gossip.</param>
    /// <param name="now">Microseconds.</param>
    /// <param name="startUnixMs">The least version of its payloads, which have to rise over restarts.</param>
    public SwimCore(
        SwimOptions options, NodeMeta self, ulong incarnation, IEnumerable<GossipAddress> seeds, Random random, long now,
        ulong startUnixMs = 0)
    {
        this.options = options;
        this.random = random;
        rumours = new RumourQueue(options);
        health = new LocalHealth(options.MaxHealth);
        table = new MemberTable(options, self, incarnation, Math.Max(incarnation, startUnixMs), rumours, health);
        prober = new Prober(options, table, health, random, Send);
        clusterTag = ClusterTags.Of(self.ClusterId);
        nextPushPullAt = now + (long)(random.NextDouble() * options.PushPullMs * 1000);
        this.seeds = [.. seeds.Where(s => s != self.Address).Distinct()];
        table.Announce();
    }

    /// <summary>This node.</summary>
    public NodeId Self => table.SelfId;

    /// <summary>Rises with every change that <see cref="View"/> would show.</summary>
    public long Version => table.Version;

    /// <summary>True from the good-bye on.</summary>
    public bool IsLeaving => table.IsLeaving;

    /// <summary>True once the good-bye was sent as often as it is to be.</summary>
    public bool HasLeft => table.IsLeaving && !rumours.HoldsLiveness(Self);

    /// <summary>When <see cref="Tick"/> has something to do next, if nothing comes in before: microseconds. Calling it earlier changes nothing, later makes it late.</summary>
    public long DueAt
    {
        get
        {
            // A process that sleeps for long must not take its own sleep for a stall.
            var due = Math.Min(Math.Min(table.DueAt, prober.DueAt), Math.Min(nextPushPullAt, nextReconnectAt));
            due = lastTickAt == long.MinValue ? due : Math.Min(due, lastTickAt + (options.StallMs * 250L));
            due = Math.Min(due, table.Doubles > doubted ? nextDoubtAt : twinForgottenAt);
            return rumours.Count > 0 ? Math.Min(due, nextGossipAt) : due;
        }
    }

    public SwimCounts Counts => new(foreign + table.Foreign, table.Refutations, prober.Failed, stalls, table.Doubles, table.Double) { Twin = Twin, Yields = Yields };

    /// <summary>Where another node answers that has this node's identity; null: none has. Both were started with copies of one data folder.</summary>
    public GossipAddress? Twin { get; private set; }

    /// <summary>The twin was there first: this node must end, since both would vote and acknowledge as one.</summary>
    public bool Yields { get; private set; }

    /// <summary>The cluster that was recovered from this node's, once one of its nodes has answered; this node must then end. Null before.</summary>
    public string? SupersededBy { get; private set; }

    /// <summary>All members.</summary>
    public MembershipView View()
    {
        var members = table.Others.ToDictionary(m => m.Key, m => m.Value.ToView());
        members[Self] = new MemberView(table.Self, table.IsLeaving ? MemberState.Left : MemberState.Alive, table.Incarnation, table.Gossip, table.GossipVersion, 0);
        return new MembershipView(Self, members.ToFrozenDictionary(), health.Score);
    }

    /// <summary>Members that are known, this node included; as <see cref="View"/> would say, without making one.</summary>
    public int MemberCount => table.Others.Count + 1;

    /// <summary>This node belongs to a cluster.</summary>
    public bool HasCluster => clusterTag != 0;

    /// <summary>Members that may be talked to, this node included.</summary>
    public int Reachable => table.Reachable;

    /// <summary>What a member last said of itself, as far as it is known here; null: the member is not known. Without making a view of all.</summary>
    public NodeGossip? GossipOf(NodeId member) => member == Self ? table.Gossip : table.Others.TryGetValue(member, out var seen) ? seen.Gossip : null;

    public void Publish(NodeGossip gossip, long now)
    {
        if (!table.Publish(gossip))
        {
            nextPushPullAt = Math.Min(nextPushPullAt, now + (options.ProbeMs * 1000L));
        }
    }

    public void SetClusterId(string clusterId)
    {
        table.SetClusterId(clusterId);
        clusterTag = ClusterTags.Of(clusterId);
    }

    /// <summary>Goes on with a higher incarnation, which the others remember.</summary>
    public void Renew(ulong incarnation) => table.Renew(incarnation);

    /// <summary>Replaces the addresses of the member list, so that an address which a member has left is no longer tried.</summary>
    public void SetMemberAddresses(IEnumerable<GossipAddress> addresses) =>
        memberAddresses = [.. addresses.Where(a => a != table.Self.Address).Except(seeds)];

    public void Leave() => table.Leave();

    public void Tick(long now)
    {
        NoteStall(now);
        if (table.Doubles > doubted && now >= nextDoubtAt)
        {
            // Somebody says to be this node elsewhere. It may be a word of a former life that is still on its way: who answers there tells.
            (doubted, nextDoubtAt, twinForgottenAt) = (table.Doubles, now + (options.ProbeMs * 1000L), now + (options.TwinMs * 1000L));
            Push(table.Double!.Value);
        }
        else if (now >= twinForgottenAt)
        {
            (doubted, twinForgottenAt, Twin) = (0, long.MaxValue, null);
            table.ForgetDoubles();
        }

        table.Expire(now);
        prober.Tick(now);
        if (now >= nextGossipAt)
        {
            nextGossipAt = now + (options.GossipMs * 1000L);
            Gossip(now);
        }

        if (now >= nextPushPullAt)
        {
            nextPushPullAt = now + (options.PushPullMs * 1000L);
            if (Choose(table.Others.Values.Where(m => m.IsReachable), 1) is [var partner])
            {
                Push(partner.Meta.Address);
            }
        }

        if (now >= nextReconnectAt)
        {
            nextReconnectAt = now + ((table.Reachable == 1 ? options.JoinMs : options.ReconnectMs) * 1000L);
            Reconnect();
        }
    }

    public void Receive(GossipAddress from, Datagram datagram, long now)
    {
        if (datagram.From == Self || IsForeign(datagram.ClusterTag))
        {
            return;
        }

        foreach (var rumour in datagram.Rumours)
        {
            table.Apply(rumour, now);
        }

        switch (datagram.Body)
        {
            case Ping ping:
                prober.OnPing(from, datagram.From, ping);
                break;
            case IndirectPing ask:
                prober.OnIndirectPing(from, datagram.From, ask, now);
                break;
            case Ack ack:
                prober.OnAck(datagram.From, ack, now);
                break;
            case Nack nack:
                prober.OnNack(nack);
                break;
        }
    }

    /// <summary>Takes over what a node sent and answers what this one holds; null where it is refused (another cluster, or this node itself). A twin, and a node of a superseded cluster, get only this node's own record.</summary>
    public PushPull? Answer(PushPull request, long now) =>
        Merge(request, now) ? new PushPull(Self, clusterTag, true, table.Records())
        : Meets(request, now) || ClusterLineage.Supersedes(table.Self.ClusterId, request.SenderCluster()) ? new PushPull(Self, clusterTag, true, [.. table.Records().Take(1)]) : null;

    /// <summary>Takes over what a node sent. False where it is refused.</summary>
    public bool Merge(PushPull message, long now)
    {
        // Only a reply counts: it comes from a seed or a member's address. A request could come from a recovery drill on a copy, which must not stop the live cluster.
        if (message.IsReply && ClusterLineage.Supersedes(message.SenderCluster(), table.Self.ClusterId))
        {
            SupersededBy = message.SenderCluster();
        }

        if (Meets(message, now) || message.From == Self || IsForeign(message.ClusterTag))
        {
            return false;
        }

        foreach (var record in message.Members)
        {
            table.Merge(record, message.From, now);
        }

        return true;
    }

    /// <summary>What is owed since the last call.</summary>
    public SwimOutput TakeOutput()
    {
        datagrams.AddRange(table.TakeMoved().Select(m => (m.Before, new Datagram(Self, clusterTag, new GossipOnly(), [m.Now]))));
        var output = new SwimOutput([.. datagrams], [.. pushPulls], table.TakeChanges());
        datagrams.Clear();
        pushPulls.Clear();
        return output;
    }

    /// <summary>Whether a message comes from another node with this identity. Versions of payloads begin at a node's start and rise slower than the clock, so the higher one, or none yet, is the later.</summary>
    private bool Meets(PushPull message, long now)
    {
        if (message.From != Self || ClusterTags.AreForeign(message.ClusterTag, clusterTag)
            || message.Members.FirstOrDefault(m => m.Meta.Member.Id == Self) is not { } other || other.Meta.Member.Addresses == table.Self.Member.Addresses)
        {
            return false;
        }

        (Twin, twinForgottenAt) = (other.Meta.Address, now + (options.TwinMs * 1000L));
        Yields = Yields || table.GossipVersion == 0 || (other.GossipVersion != 0 && table.GossipVersion > other.GossipVersion);
        return true;
    }

    private bool IsForeign(ulong tag)
    {
        var isForeign = ClusterTags.AreForeign(tag, clusterTag);
        foreign += isForeign ? 1 : 0;
        return isForeign;
    }

    private void NoteStall(long now)
    {
        var gap = lastTickAt == long.MinValue ? 0 : now - lastTickAt;
        lastTickAt = now;
        if (gap < options.StallMs * 1000L)
        {
            return;
        }

        stalls++;
        health.Change(+1);
        table.ShiftSuspicions(gap);
        prober.Abandon();
    }

    private void Gossip(long now)
    {
        if (rumours.Count == 0)
        {
            return;
        }

        var targets = table.Others.Values.Where(m => m.IsReachable || (m.State == MemberState.Dead && now - m.Since < options.GossipToDeadMs * 1000L));
        foreach (var target in Choose(targets, options.GossipNodes))
        {
            if (rumours.Count > 0)
            {
                Send(target.Meta.Address, new GossipOnly(), target.Meta.Member.Id);
            }
        }
    }

    /// <summary>Tries whoever should be there and is not: the next missing seed, the next missing address of the member list, and one dead member.</summary>
    private void Reconnect()
    {
        if (table.IsLeaving)
        {
            return;
        }

        var reachable = table.Others.Values.Where(m => m.IsReachable).Select(m => m.Meta.Address).ToHashSet();
        var missing = new List<GossipAddress>();

        // Two rotations: after all nodes have moved, the seeds must not queue behind the outdated member addresses.
        PushNext(seeds);
        PushNext(memberAddresses);
        nextSeed++;
        if (Choose(table.Others.Values.Where(m => m.State == MemberState.Dead && !missing.Contains(m.Meta.Address)), 1) is [var dead])
        {
            Push(dead.Meta.Address);
        }

        void PushNext(List<GossipAddress> expected)
        {
            if (expected.FindAll(a => !reachable.Contains(a)) is { Count: > 0 } absent)
            {
                missing.AddRange(absent);
                Push(absent[nextSeed % absent.Count]);
            }
        }
    }

    private void Push(GossipAddress to) => pushPulls.Add((to, new PushPull(Self, clusterTag, false, table.Records())));

    private void Send(GossipAddress to, SwimBody body, NodeId receiver)
    {
        // Whoever is accused hears of it first, so that it can refute at once (Lifeguard's buddy system).
        var accusation = body is Ping or Ack ? table.AccusationOf(receiver) : null;
        var room = options.MaxDatagramBytes - SwimSeal.Bytes - SwimCodec.MaxHeaderBytes - (body is IndirectPing ? SwimCodec.MaxAddressBytes : 0)
            - (accusation is null ? 0 : SwimCodec.MaxAccusationBytes);
        var riding = rumours.Take(room, table.Reachable);
        datagrams.Add((to, new Datagram(Self, clusterTag, body, accusation is null ? riding : [accusation, .. riding])));
    }

    private MemberEntry[] Choose(IEnumerable<MemberEntry> candidates, int count)
    {
        // Only as much of a shuffle (Fisher and Yates) as there are places.
        var all = candidates.ToArray();
        var chosen = Math.Min(count, all.Length);
        for (var i = 0; i < chosen; i++)
        {
            var other = random.Next(i, all.Length);
            (all[i], all[other]) = (all[other], all[i]);
        }

        return all[..chosen];
    }
}
