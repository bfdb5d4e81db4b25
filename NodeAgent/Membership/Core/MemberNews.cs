using ShardConsole.NodeAgent.Platform.Options;

namespace ShardConsole.NodeAgent.Membership.Core;

/// <summary>What a <see cref="MemberTable"/> has to tell since it was last asked.</summary>
internal sealed class MemberNews
{
    private List<MemberChange> changes = [];
    private List<(GossipAddress Before, AliveRumour Now)> moved = [];

    public void Add(MemberChange change) => changes.Add(change);

    public void Add(GossipAddress before, AliveRumour now) => moved.Add((before, now));

    /// <summary>State changes since the last call, in order.</summary>
    public IReadOnlyList<MemberChange> TakeChanges() => Take(ref changes);

    /// <summary>Members that say to be elsewhere than before, since the last call. Whoever still lives where they were has to hear of it: nobody sends there any more.</summary>
    public IReadOnlyList<(GossipAddress Before, AliveRumour Now)> TakeMoved() => Take(ref moved);

    private static IReadOnlyList<T> Take<T>(ref List<T> list)
    {
        if (list.Count == 0)
        {
            return [];
        }

        var taken = list;
        list = [];
        return taken;
    }
}
