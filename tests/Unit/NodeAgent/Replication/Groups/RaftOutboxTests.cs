using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>What goes to a peer together.</summary>
public sealed class RaftOutboxTests
{
    private readonly List<(PeerLane Lane, byte[] Bytes)> frames = [];
    private readonly RaftOutbox outbox;

    public RaftOutboxTests() => outbox = new RaftOutbox((_, lane, frame) => frames.Add((lane, frame.ToArray())), (_, _) => { });

    [Fact]
    public void Small_messages_of_all_groups_share_one_frame_of_each_lane()
    {
        for (ushort group = 1; group <= 5; group++)
        {
            outbox.Send(new GroupId(group), [new HeartbeatRequest(1, 2, 1, 0, 0, group), Append(group, 100)]);
        }

        Assert.Empty(frames);
        outbox.FlushAll();
        Assert.Equal([PeerLane.Control, PeerLane.Data], frames.Select(f => f.Lane).Order());
        Assert.Equal([1, 2, 3, 4, 5], GroupsIn(PeerLane.Data));
    }

    [Fact]
    public void Large_values_that_are_written_to_several_groups_at_once_do_not_add_up_to_one_frame()
    {
        for (ushort group = 1; group <= 5; group++)
        {
            outbox.Send(new GroupId(group), [new HeartbeatRequest(1, 2, 1, 0, 0, group), Append(group, 3 * RaftOutbox.FullBytes)]);
        }

        // What may only leave with the others, since a lease can hang on it, does.
        Assert.DoesNotContain(frames, f => f.Lane == PeerLane.Control);
        outbox.FlushAll();
        Assert.All(frames, f => Assert.InRange(f.Bytes.Length, 1, (3 * RaftOutbox.FullBytes) + 100));
        Assert.Equal([1, 2, 3, 4, 5], GroupsIn(PeerLane.Data));
        Assert.Equal([1, 2, 3, 4, 5], GroupsIn(PeerLane.Control));
    }

    private static AppendRequest Append(ushort group, int bytes) => new(1, 2, 1, 1, 1, [new Entry(1, 2, EntryKind.Normal, new byte[bytes])], group);

    private List<int> GroupsIn(PeerLane lane)
    {
        var groups = new List<int>();
        foreach (var (_, bytes) in frames.Where(f => f.Lane == lane))
        {
            RaftOutbox.Read(bytes, (group, _) => groups.Add(group.Value));
        }

        return groups;
    }
}
