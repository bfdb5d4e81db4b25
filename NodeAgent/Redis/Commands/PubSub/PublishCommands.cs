using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Commands.PubSub;

/// <summary>PUBLISH and SPUBLISH. As in Redis Cluster, they answer with the number of receivers on this node.</summary>
internal sealed class PublishCommands : ICommandFamily
{
    /// <summary>A higher <see cref="Broker.Cost"/> moves the command off the socket thread: a few hundred microseconds.</summary>
    private const int InlineCost = 256 * 1024;

    /// <summary>
    /// The estimated processor time of sending a message to one subscriber. That happens later, on the subscriber's connection, and in
    /// batches that mix segments.
    /// </summary>
    private const int DeliveryMicros = 2;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "publish",
            Arity = 3,
            Group = PubSubRow.Group,
            Since = "2.0.0",
            Summary = "Posts a message to a channel, on all nodes.",
            Complexity = "O(N+M) where N is the number of receivers and M the number of subscribed patterns.",
            Flags = PubSubRow.Flags | CommandFlags.Fast,
            Node = Publish,
            Preview = (client, args, reply) => Preview(TopicKind.Channel, client, args, reply),
        },
        new()
        {
            Name = "spublish",
            Arity = 3,
            Group = PubSubRow.Group,
            Since = "7.0.0",
            Summary = "Posts a message to a shard channel.",
            Complexity = "O(N) where N is the number of receivers.",
            Flags = PubSubRow.Flags | CommandFlags.Fast,
            FirstKey = 1,
            LastKey = 1,
            KeyStep = 1,
            Node = PublishToShard,
            Preview = (client, args, reply) => Preview(TopicKind.ShardChannel, client, args, reply),
        },
    ];

    private static NodeVerdict Publish(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var services = client.Services;
        if (PubSubRow.CheckChannel(client, args[1]) is { } error)
        {
            return PubSubRow.Refuse(reply, error);
        }

        if (HasOlderMembers(services))
        {
            return client.HoldEnded ? PubSubRow.Refuse(reply, Replies.NotKnownToAll("publish")) : NodeVerdict.Hold;
        }

        if (NeedsWorker(TopicKind.Channel, client, args, copies: services.View.Members.Count))
        {
            return NodeVerdict.Offload;
        }

        var room = services.Relay?.Forward(args[1], args[2]) ?? Task.CompletedTask;
        var receivers = services.Broker.Publish(TopicKind.Channel, args[1], args[2]);
        client.PubSub?.Pace(receivers * WireBytes(args), room);
        reply.Integer(receivers);
        return NodeVerdict.Replied;
    }

    private static NodeVerdict PublishToShard(ClientContext client, CommandArgs args, RespWriter reply)
    {
        var began = client.Services.Clock.GetTimestamp();
        if (NeedsWorker(TopicKind.ShardChannel, client, args, copies: 1))
        {
            return NodeVerdict.Offload;
        }

        var route = ShardChannelRoute.Of(client, args[1]);
        if (route.Kind != RouteKind.Serve)
        {
            return ShardChannelRoute.Divert(client, route, reply);
        }

        var receivers = client.Services.Broker.Publish(TopicKind.ShardChannel, args[1], args[2]);
        client.PubSub?.Pace(receivers * WireBytes(args), Task.CompletedTask);
        reply.Integer(receivers);
        CountLoad(client, args, route.Segment, receivers, began);
        return NodeVerdict.Replied;
    }

    private static NodeVerdict Preview(TopicKind kind, ClientContext client, CommandArgs args, RespWriter reply)
    {
        var error = kind == TopicKind.Channel && HasOlderMembers(client.Services)
            ? Replies.NotKnownToAll("publish")
            : PubSubRow.CheckChannel(client, args[1]);
        if (error is null && kind == TopicKind.ShardChannel && ShardChannelRoute.Of(client, args[1]).Kind != RouteKind.Serve)
        {
            error = "ERR Script attempted to access a non local key in a cluster node";
        }

        if (error is not null)
        {
            return PubSubRow.Refuse(reply, error);
        }

        reply.Integer(client.Services.Broker.Receivers(kind, args[1]));
        return NodeVerdict.Replied;
    }

    /// <summary>Counts as a read: like a read, it costs only the leader.</summary>
    private static void CountLoad(ClientContext client, CommandArgs args, SegmentId segment, int receivers, long began)
    {
        var (load, clock, bytes) = (client.Services.Load, client.Services.Clock, WireBytes(args));
        var ticks = clock.GetTimestamp() - began;
        var cpuTicks = ProcessorTime.Of(ticks) + (receivers * clock.TimestampFrequency * DeliveryMicros / 1_000_000);
        load.Served(segment, isWrite: false, (int)bytes, (int)Math.Min(int.MaxValue, receivers * bytes), cpuTicks, ticks);
        if (load.WantsSample)
        {
            load.Sample(args[0], segment, args[1], client.Session.Id);
        }
    }

    private static bool HasOlderMembers(ClientServices services) =>
        services.View.CommandLevel < PublishRelay.Level && services.View.Members.Count > 1;

    private static bool NeedsWorker(TopicKind kind, ClientContext client, CommandArgs args, int copies) =>
        !client.IsOffloaded && client.Services.Broker.Cost(kind, args[1].Length) + (copies * WireBytes(args)) > InlineCost;

    /// <summary>The approximate size of the command, and of each of its messages.</summary>
    private static long WireBytes(CommandArgs args) => 32L + args[1].Length + args[2].Length;
}
