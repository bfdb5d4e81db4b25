using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>The three namespaces of subscriptions.</summary>
internal enum TopicKind : byte
{
    Channel,
    Pattern,
    ShardChannel,
}

/// <summary>A channel or pattern that has subscribers on this node. <see cref="Subscribers"/> is guarded by the broker's lock.</summary>
internal sealed class Topic(TopicKind kind, byte[] name)
{
    public TopicKind Kind => kind;

    public byte[] Name => name;

    /// <summary>The hash slot of a shard channel.</summary>
    public int HashSlot { get; } = kind == TopicKind.ShardChannel ? Slot.Of(name) : -1;

    /// <summary>The <see cref="Push.Head"/> of this topic's messages.</summary>
    public byte[] MessageHead { get; } = Push.MessageHead(kind, name);

    public HashSet<Subscriber> Subscribers { get; } = [];
}
