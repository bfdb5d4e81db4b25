using System.Collections.Immutable;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>Who subscribes to what on this node. Guarded by the broker's lock, except where a member says otherwise.</summary>
internal sealed class TopicTable
{
    /// <summary>Estimated memory of a subscription beside its name, if it is its topic's only one.</summary>
    public const int SubscriptionBytes = 400;

    private static readonly Comparer<Topic> ByName = Comparer<Topic>.Create((x, y) => x.Name.AsSpan().SequenceCompareTo(y.Name));

    private readonly Dictionary<byte[], Topic>[] topics =
        [new(ByteStringComparer.Instance), new(ByteStringComparer.Instance), new(ByteStringComparer.Instance)];

    private readonly Dictionary<int, HashSet<Topic>> bySlot = [];
    private volatile ImmutableSortedSet<Topic> patterns = ImmutableSortedSet.Create<Topic>(ByName);

    /// <summary>A snapshot that can be matched without the lock.</summary>
    public ImmutableSortedSet<Topic> Patterns => patterns;

    /// <summary>The summed length of all patterns, each counted one longer.</summary>
    public long PatternBytes { get; private set; }

    /// <summary>Subscriptions to patterns, of all clients.</summary>
    public int PatternSubscriptions { get; private set; }

    /// <summary>Clients with at least one subscription.</summary>
    public int Subscribers { get; private set; }

    /// <summary>Estimated memory of all subscriptions.</summary>
    public long Bytes { get; private set; }

    /// <summary>The hash slots that have shard channels.</summary>
    public IReadOnlyCollection<int> Slots => bySlot.Keys;

    public IReadOnlyCollection<byte[]> Names(TopicKind kind) => topics[(int)kind].Keys;

    public IReadOnlyCollection<Topic> InSlot(int slot) => bySlot.GetValueOrDefault(slot) ?? [];

    public Topic? Find(TopicKind kind, ReadOnlySpan<byte> name) =>
        topics[(int)kind].GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var topic) ? topic : null;

    /// <summary>Does nothing if the subscription exists.</summary>
    public void Add(Subscriber subscriber, TopicKind kind, ReadOnlySpan<byte> name)
    {
        var topic = Find(kind, name) ?? Create(kind, name.ToArray());
        if (topic.Subscribers.Add(subscriber))
        {
            Subscribers += subscriber.SubscriptionCount == 0 ? 1 : 0;
            subscriber.Topics(kind).Add(topic);
            Count(topic, 1);
        }
    }

    /// <summary>Does nothing if the subscription does not exist.</summary>
    public void Remove(Subscriber subscriber, Topic topic)
    {
        if (!topic.Subscribers.Remove(subscriber))
        {
            return;
        }

        subscriber.Topics(topic.Kind).Remove(topic);
        Subscribers -= subscriber.SubscriptionCount == 0 ? 1 : 0;
        Count(topic, -1);
        if (topic.Subscribers.Count == 0)
        {
            Delete(topic);
        }
    }

    private void Count(Topic topic, int change)
    {
        Bytes += change * (SubscriptionBytes + topic.Name.Length);
        PatternSubscriptions += topic.Kind == TopicKind.Pattern ? change : 0;
    }

    private Topic Create(TopicKind kind, byte[] name)
    {
        var topic = topics[(int)kind][name] = new Topic(kind, name);
        if (kind == TopicKind.Pattern)
        {
            patterns = patterns.Add(topic);
            PatternBytes += name.Length + 1;
        }
        else if (kind == TopicKind.ShardChannel)
        {
            bySlot.TryAdd(topic.HashSlot, []);
            bySlot[topic.HashSlot].Add(topic);
        }

        return topic;
    }

    private void Delete(Topic topic)
    {
        topics[(int)topic.Kind].Remove(topic.Name);
        if (topic.Kind == TopicKind.Pattern)
        {
            patterns = patterns.Remove(topic);
            PatternBytes -= topic.Name.Length + 1;
        }
        else if (topic.Kind == TopicKind.ShardChannel && bySlot[topic.HashSlot].Remove(topic) && bySlot[topic.HashSlot].Count == 0)
        {
            bySlot.Remove(topic.HashSlot);
        }
    }
}
