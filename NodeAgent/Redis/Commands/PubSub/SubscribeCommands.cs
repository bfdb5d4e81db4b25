using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;

namespace ShardConsole.NodeAgent.Redis.Commands.PubSub;

/// <summary>
/// SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE and their UNSUBSCRIBE forms. They write no reply: their confirmations are pushes, which the
/// connection sends before its next command, also after CLIENT REPLY OFF.
/// </summary>
internal sealed class SubscribeCommands : ICommandFamily
{
    /// <summary>More subscriptions than this are changed off the socket thread.</summary>
    private const int InlineNames = 256;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        Row("subscribe", -2, TopicKind.Channel, "Listens for messages published to channels."),
        Row("psubscribe", -2, TopicKind.Pattern, "Listens for messages published to channels that match patterns."),
        Row("ssubscribe", -2, TopicKind.ShardChannel, "Listens for messages published to shard channels."),
        Row("unsubscribe", -1, TopicKind.Channel, "Stops listening to channels."),
        Row("punsubscribe", -1, TopicKind.Pattern, "Stops listening to patterns."),
        Row("sunsubscribe", -1, TopicKind.ShardChannel, "Stops listening to shard channels."),
    ];

    private static CommandSpec Row(string name, int arity, TopicKind kind, string summary)
    {
        var keys = kind == TopicKind.ShardChannel ? 1 : 0;
        return new()
        {
            Name = name,
            Arity = arity,
            Group = PubSubRow.Group,
            Since = kind == TopicKind.ShardChannel ? "7.0.0" : "2.0.0",
            Summary = summary,
            Complexity = "O(N) where N is the number of subscriptions that change.",
            Flags = PubSubRow.Flags | CommandFlags.NoScript | CommandFlags.NoMulti,
            FirstKey = keys,
            LastKey = -keys,
            KeyStep = keys,
            Node = name.EndsWith("unsubscribe", StringComparison.Ordinal)
                ? (client, args, reply) => Unsubscribe(kind, client, args, reply)
                : (client, args, reply) => Subscribe(kind, client, args, reply),
        };
    }

    private static NodeVerdict Subscribe(TopicKind kind, ClientContext client, CommandArgs args, RespWriter reply)
    {
        if (args.Count > InlineNames && !client.IsOffloaded)
        {
            return NodeVerdict.Offload;
        }

        if (kind == TopicKind.ShardChannel && ShardChannelRoute.Of(client, args[1]) is { Kind: not RouteKind.Serve } route)
        {
            return ShardChannelRoute.Divert(client, route, reply);
        }

        if (Check(kind, client, args) is { } error)
        {
            return PubSubRow.Refuse(reply, error);
        }

        for (var i = 1; i < args.Count; i++)
        {
            client.Services.Broker.Subscribe(client.PubSub!.Subscriber, kind, args[i]);
        }

        return NodeVerdict.Replied;
    }

    private static string? Check(TopicKind kind, ClientContext client, CommandArgs args)
    {
        var nameBytes = 0L;
        for (var i = 1; i < args.Count; i++)
        {
            nameBytes += args[i].Length;
            if ((kind == TopicKind.Pattern ? PubSubRow.CheckPattern(args[i]) : PubSubRow.CheckChannel(client, args[i])) is { } error)
            {
                return error;
            }
        }

        return client.Services.Broker.HasRoom(args.Count - 1, nameBytes)
            ? null
            : $"OOM subscriptions have reached the limit of {client.Services.Options.PubSub.SubscriptionBytes} bytes "
                + $"({PubSubLimits.Key(nameof(PubSubLimits.SubscriptionBytes))}); unsubscribe from unused channels";
    }

    private static NodeVerdict Unsubscribe(TopicKind kind, ClientContext client, CommandArgs args, RespWriter reply)
    {
        var (broker, subscriber) = (client.Services.Broker, client.PubSub!.Subscriber);
        if ((args.Count == 1 ? subscriber.Topics(kind).Count : args.Count) > InlineNames && !client.IsOffloaded)
        {
            return NodeVerdict.Offload;
        }

        if (args.Count == 1)
        {
            broker.UnsubscribeAll(subscriber, kind);
            return NodeVerdict.Replied;
        }

        // Redirected as in Redis, but never held: a subscription can end while its shard has no leader.
        if (kind == TopicKind.ShardChannel && ShardChannelRoute.Of(client, args[1]) is { Kind: RouteKind.Answer } route)
        {
            return ShardChannelRoute.Divert(client, route, reply);
        }

        for (var i = 1; i < args.Count; i++)
        {
            broker.Unsubscribe(subscriber, kind, args[i]);
        }

        return NodeVerdict.Replied;
    }
}
