using System.Buffers;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>Carries the messages of PUBLISH between all members, at most once and in order. Thread-safe.</summary>
internal sealed class PublishRelay(PeerHub hub, INodeView view, Broker broker)
{
    /// <summary>The command level from which every member reads <see cref="PeerFrameKind.Publish"/>.</summary>
    public const int Level = 7;

    /// <summary>Messages that did not reach a peer's connection, counted once for each peer.</summary>
    public long Dropped => hub.Links.Where(l => l.Lane == PeerLane.PubSub).Sum(l => l.Link.Dropped);

    /// <summary>Registers the frame handler. Call before the ports open.</summary>
    public void Listen() => hub.Handle(PeerFrameKind.Publish, OnFrame);

    /// <summary>Queues a message for every other member. The caller has checked <see cref="Level"/>.</summary>
    /// <returns>A task that the publisher should await before its next message. It never fails.</returns>
    public Task Forward(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> payload)
    {
        var room = Task.CompletedTask;

        // Members that gossip holds for dead are included: gossip lags, and the link knows better.
        foreach (var peer in view.Members.Keys)
        {
            if (peer == view.Self)
            {
                continue;
            }

            if (!hub.Send(peer, PeerLane.PubSub, PeerFrameKind.Publish, new Frame(channel, payload), static (frame, to) => frame.Write(to)))
            {
                hub.Complain($"Dropped published messages for node {peer}: more than {hub.Options.MaxQueuedBytes} bytes wait for it.");
            }

            if (hub.WhenRoom(peer, PeerLane.PubSub) is { IsCompleted: false } wait)
            {
                room = room.IsCompleted ? wait : Task.WhenAll(room, wait);
            }
        }

        return room;
    }

    private void OnFrame(NodeId from, ReadOnlySpan<byte> frame)
    {
        var reader = new WireReader(frame);
        var channel = reader.Bytes(frame.Length);
        var payload = reader.Rest();
        if (!reader.IsComplete)
        {
            hub.Complain($"Ignored a malformed published message from node {from}.");
            return;
        }

        broker.Publish(TopicKind.Channel, channel, payload);
    }

    private readonly ref struct Frame(ReadOnlySpan<byte> channel, ReadOnlySpan<byte> payload)
    {
        private readonly ReadOnlySpan<byte> channel = channel;
        private readonly ReadOnlySpan<byte> payload = payload;

        public void Write(IBufferWriter<byte> to)
        {
            to.Bytes(channel);
            payload.CopyTo(to.GetSpan(payload.Length));
            to.Advance(payload.Length);
        }
    }
}
