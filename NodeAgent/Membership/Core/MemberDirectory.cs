using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Membership.Core;

/// <summary>
/// Combines the meta group's member list with the addresses in gossip. The list decides who is a member. Gossip knows a new address
/// first, and also while the meta group has no quorum or a member is too old for the entry that records it.
/// </summary>
internal static class MemberDirectory
{
    /// <summary>The members, each reachable one at its announced addresses. Returns the same array if none has moved.</summary>
    public static ImmutableArray<Member> Current(ImmutableArray<Member> recorded, MembershipView view)
    {
        var current = recorded;
        for (var i = 0; i < recorded.Length; i++)
        {
            if (Announced(view, recorded[i].Id)?.Addresses is { } addresses && addresses != recorded[i].Addresses)
            {
                current = current.SetItem(i, recorded[i] with { Addresses = addresses });
            }
        }

        return current;
    }

    /// <summary>Leaves out a dead member whose client address a live one has taken: Redis clients keep one node per address.</summary>
    public static IEnumerable<Member> WithoutDisplaced(ImmutableArray<Member> current, MembershipView view)
    {
        var taken = current.Where(m => view.IsAlive(m.Id)).Select(ClientAddress).ToHashSet();
        return current.Where(m => m.Id == view.Self || view.IsAlive(m.Id) || !taken.Contains(ClientAddress(m)));
    }

    /// <summary>What a node announces about itself, or null while it is unreachable.</summary>
    public static Member? Announced(MembershipView view, NodeId node) =>
        view.Members.TryGetValue(node, out var seen) && seen.IsReachable ? seen.Meta.Member : null;

    private static (string Host, int Port) ClientAddress(Member member) => (member.Addresses.Host, member.Addresses.ClientPort);
}
