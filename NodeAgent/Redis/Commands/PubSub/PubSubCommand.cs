using System.Text;
using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.PubSub;

/// <summary>PUBSUB. As in Redis Cluster, it describes the subscribers of this node only.</summary>
internal sealed class PubSubCommand : ICommandFamily
{
    /// <summary>More channels than this are counted off the socket thread.</summary>
    private const int InlineNames = 1024;

    /// <inheritdoc/>
    public IEnumerable<CommandSpec> Commands =>
    [
        new()
        {
            Name = "pubsub",
            Arity = -2,
            Group = PubSubRow.Group,
            Since = "2.8.0",
            Summary = "A container for pub/sub commands.",
            Complexity = "Depends on subcommand.",
            Subcommands =
            [
                Listing("channels", TopicKind.Channel, "Returns the channels that have subscribers."),
                Listing("shardchannels", TopicKind.ShardChannel, "Returns the shard channels that have subscribers."),
                Counting("numsub", TopicKind.Channel, "Returns the number of subscribers of channels."),
                Counting("shardnumsub", TopicKind.ShardChannel, "Returns the number of subscribers of shard channels."),
                new()
                {
                    Name = "pubsub|numpat",
                    Arity = 2,
                    Group = PubSubRow.Group,
                    Since = "2.8.0",
                    Summary = "Returns the number of distinct subscribed patterns.",
                    Flags = PubSubRow.Flags,
                    Node = (client, _, reply) =>
                    {
                        reply.Integer(client.Services.Broker.Counts.Patterns);
                        return NodeVerdict.Replied;
                    },
                },
                Help.Row(
                    "pubsub", PubSubRow.Group, "6.2.0",
                    "CHANNELS [<pattern>]", "    List the channels with subscribers on this node that match <pattern> (default: all).",
                    "NUMPAT", "    Count the distinct patterns with subscribers on this node.",
                    "NUMSUB [<channel> ...]", "    Count each channel's subscribers on this node, without those of patterns.",
                    "SHARDCHANNELS [<pattern>]", "    List the shard channels with subscribers that match <pattern> (default: all).",
                    "SHARDNUMSUB [<shardchannel> ...]", "    Count each shard channel's subscribers."),
            ],
        },
    ];

    private static CommandSpec Listing(string name, TopicKind kind, string summary) =>
        Row(name, kind, summary, CommandFlags.Slow, (client, args, reply) => List(kind, client, args, reply));

    private static CommandSpec Counting(string name, TopicKind kind, string summary) =>
        Row(name, kind, summary, CommandFlags.None, (client, args, reply) => Count(kind, client, args, reply));

    private static CommandSpec Row(string name, TopicKind kind, string summary, CommandFlags flags, NodeCommand run) => new()
    {
        Name = "pubsub|" + name,
        Arity = -2,
        Group = PubSubRow.Group,
        Since = kind == TopicKind.ShardChannel ? "7.0.0" : "2.8.0",
        Summary = summary,
        Complexity = "O(N) where N is the number of channels.",
        Flags = PubSubRow.Flags | flags,
        Node = run,
    };

    private static NodeVerdict List(TopicKind kind, ClientContext client, CommandArgs args, RespWriter reply)
    {
        var error = args.Count switch
        {
            2 => null,
            3 => PubSubRow.CheckPattern(args[2]),
            _ => $"ERR unknown subcommand or wrong number of arguments for '{Encoding.Latin1.GetString(args[1])}'. Try PUBSUB HELP.",
        };
        if (error is not null)
        {
            return PubSubRow.Refuse(reply, error);
        }

        var pattern = args.Count == 3 ? args[2].ToArray() : null;
        var names = Array.FindAll(client.Services.Broker.Names(kind), name => pattern is null || PubSubRow.Matches(pattern, name));
        reply.Array(names.Length);
        foreach (var name in names)
        {
            reply.Bulk(name);
        }

        return NodeVerdict.Replied;
    }

    private static NodeVerdict Count(TopicKind kind, ClientContext client, CommandArgs args, RespWriter reply)
    {
        if (args.Count > InlineNames && !client.IsOffloaded)
        {
            return NodeVerdict.Offload;
        }

        reply.Array(2 * (args.Count - 2));
        for (var i = 2; i < args.Count; i++)
        {
            reply.Bulk(args[i]);
            reply.Integer(client.Services.Broker.SubscribersOf(kind, args[i]));
        }

        return NodeVerdict.Replied;
    }
}
