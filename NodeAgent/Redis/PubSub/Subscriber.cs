using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>One client's subscriptions and unsent pushes. Changed only under the broker's lock; the flags may be read without it.</summary>
internal sealed class Subscriber(ClientSession session, IPubSubConnection connection) : IThreadPoolWorkItem
{
    private readonly HashSet<Topic>[] topics = [[], [], []];
    private volatile bool hasPushes;
    private volatile bool isEvicted;

    public ClientSession Session => session;

    public IPubSubConnection Connection => connection;

    /// <summary>Oldest first. A push stays here until it has been sent.</summary>
    public Queue<Push> Pushes { get; } = new();

    /// <summary>The length of <see cref="Pushes"/> on the wire.</summary>
    public long PushBytes { get; set; }

    /// <summary>The timestamp since which the backlog has been above the soft limit, or null.</summary>
    public long? OverSoftLimitSince { get; set; }

    /// <summary>The connection has been woken and has not begun to send yet.</summary>
    public bool IsWoken { get; set; }

    public bool HasPushes => hasPushes;

    /// <summary>It exceeded a limit and gets nothing more.</summary>
    public bool IsEvicted
    {
        get => isEvicted;
        set => isEvicted = value;
    }

    public int SubscriptionCount => topics[0].Count + topics[1].Count + topics[2].Count;

    public HashSet<Topic> Topics(TopicKind kind) => topics[(int)kind];

    /// <summary>The count in a confirmation. As in Redis, channels and patterns count together, and shard channels apart.</summary>
    public int ConfirmedCount(TopicKind kind) =>
        kind == TopicKind.ShardChannel ? Topics(kind).Count : Topics(TopicKind.Channel).Count + Topics(TopicKind.Pattern).Count;

    /// <summary>Publishes a change of the queue or the subscriptions to those who read without the lock.</summary>
    public void Refresh()
    {
        hasPushes = Pushes.Count > 0;
        session.PushBytes = PushBytes;
        session.Subscriptions = (topics[0].Count, topics[1].Count, topics[2].Count);
    }

    /// <inheritdoc/>
    void IThreadPoolWorkItem.Execute() => connection.Wake();
}
