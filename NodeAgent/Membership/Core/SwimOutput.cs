using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Membership.Core;

/// <summary>A member that came into another state; <paramref name="From"/> is null for one that was not known.</summary>
internal readonly record struct MemberChange(NodeId Node, string Name, MemberState? From, MemberState To);

/// <summary>All that <see cref="SwimCore"/> owes to the world since the last time. Everything may be lost or come late.</summary>
/// <param name="Datagrams">To send by UDP.</param>
/// <param name="PushPulls">To send by TCP; the answer goes to <see cref="SwimCore.Merge"/>.</param>
/// <param name="Changes">What happened to members, in order.</param>
internal sealed record SwimOutput(
    IReadOnlyList<(GossipAddress To, Datagram Datagram)> Datagrams,
    IReadOnlyList<(GossipAddress To, PushPull Message)> PushPulls,
    IReadOnlyList<MemberChange> Changes);

/// <summary>Counted since the start.</summary>
/// <param name="Doubles">Times that another node said to be this one lately.</param>
/// <param name="Double">Where the last such node is reached; null before.</param>
internal readonly record struct SwimCounts(long Foreign, long Refutations, long ProbesFailed, long Stalls, long Doubles, GossipAddress? Double)
{
    /// <summary>So many claims are no message of a former life.</summary>
    private const int CertainDoubles = 3;

    /// <summary>Where another node with this identity has answered; null: none has.</summary>
    public GossipAddress? Twin { get; init; }

    /// <summary>That one was there first, so this node has to end.</summary>
    public bool Yields { get; init; }

    /// <summary>What a person has to look at; null: nothing.</summary>
    public string? Trouble => Doubles >= CertainDoubles || Twin is not null
        ? $"Another node at {Twin ?? Double} has this node's identity: both were started from copies of one data folder. {(Yields ? "The other node started first, so this one exits" : "Stop one of them")}. Restart it with an empty folder."
        : null;
}
