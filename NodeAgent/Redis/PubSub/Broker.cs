using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>Whether a glob pattern matches a channel.</summary>
internal delegate bool PatternMatcher(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> channel);

/// <summary>A snapshot of the broker's figures.</summary>
/// <param name="Subscribers">Clients with at least one subscription.</param>
/// <param name="QueuedBytes">Memory of unsent pushes.</param>
/// <param name="Delivered">Messages queued for a subscriber since the start.</param>
/// <param name="Evictions">Subscribers disconnected for being too slow since the start.</param>
internal readonly record struct BrokerCounts(
    int Channels, int Patterns, int ShardChannels, int Subscribers, long QueuedBytes, long Delivered, long Evictions);

/// <summary>
/// Delivers messages to the subscribers on this node. Confirmations share a subscriber's queue with its messages, under one lock, so a
/// message never precedes its subscription's confirmation or follows the one that ends it. Patterns are matched outside the lock, and
/// nothing is sent under it. Thread-safe.
/// </summary>
internal sealed class Broker
{
    // The cost of queueing for one subscriber, in the unit of Cost.
    private const int SubscriberCost = 64;

    private readonly Lock gate = new();
    private readonly TopicTable table = new();
    private readonly PubSubLimits limits;
    private readonly PatternMatcher matches;
    private readonly PushQueues queues;
    private long delivered;
    private long evictions;

    public Broker(PubSubLimits limits, TimeProvider clock, PatternMatcher matches)
    {
        (this.limits, this.matches) = (limits, matches);
        queues = new PushQueues(limits, clock, OnEvicted_NeedsGate);
    }

    /// <summary>A slow subscriber is about to be disconnected, with the reason. Raised on the thread pool.</summary>
    public event Action<ClientSession, string>? Evicting;

    public BrokerCounts Counts
    {
        get
        {
            lock (gate)
            {
                return new BrokerCounts(
                    table.Names(TopicKind.Channel).Count, table.Names(TopicKind.Pattern).Count, table.Names(TopicKind.ShardChannel).Count,
                    table.Subscribers, queues.Bytes, delivered, evictions);
            }
        }
    }

    /// <summary>An upper bound of the work of publishing to a channel, in byte comparisons. Read without the lock.</summary>
    public long Cost(TopicKind kind, int channelBytes) => kind == TopicKind.ShardChannel
        ? (long)table.Subscribers * SubscriberCost
        : (((long)table.Subscribers + table.PatternSubscriptions) * SubscriberCost) + (table.PatternBytes * (channelBytes + 1));

    /// <summary>Whether that many further subscriptions fit. Concurrent commands may together exceed the limit by their own size.</summary>
    public bool HasRoom(int subscriptions, long nameBytes) =>
        table.Bytes + nameBytes + ((long)subscriptions * TopicTable.SubscriptionBytes) <= limits.SubscriptionBytes;

    /// <summary>Subscribes and queues the confirmation. Like the other commands of a subscriber, it does not wake the caller.</summary>
    public void Subscribe(Subscriber subscriber, TopicKind kind, ReadOnlySpan<byte> name)
    {
        lock (gate)
        {
            table.Add(subscriber, kind, name);
            queues.Add(subscriber, Push.Subscribed(kind, name, subscriber.ConfirmedCount(kind)));
        }
    }

    /// <summary>Queues a confirmation even if there was no such subscription.</summary>
    public void Unsubscribe(Subscriber subscriber, TopicKind kind, ReadOnlySpan<byte> name)
    {
        lock (gate)
        {
            if (table.Find(kind, name) is { } topic)
            {
                table.Remove(subscriber, topic);
            }

            queues.Add(subscriber, Push.Unsubscribed(kind, name, subscriber.ConfirmedCount(kind)));
        }
    }

    public void UnsubscribeAll(Subscriber subscriber, TopicKind kind)
    {
        var topics = TopicsOf(subscriber, kind);
        foreach (var topic in topics)
        {
            Unsubscribe(subscriber, kind, topic.Name);
        }

        if (topics.Length == 0)
        {
            lock (gate)
            {
                queues.Add(subscriber, Push.NothingUnsubscribed(kind, subscriber.ConfirmedCount(kind), subscriber.Session.Protocol));
            }
        }
    }

    /// <summary>Ends all subscriptions without a confirmation, and drops unsent pushes.</summary>
    public void Remove(Subscriber subscriber)
    {
        foreach (var topic in Enum.GetValues<TopicKind>().SelectMany(kind => TopicsOf(subscriber, kind)))
        {
            lock (gate)
            {
                table.Remove(subscriber, topic);
            }
        }

        Sent(subscriber, int.MaxValue);
    }

    /// <summary>Ends the subscriptions to a slot's shard channels, and notifies their clients.</summary>
    public void DropSlot(int slot)
    {
        foreach (var topic in Snapshot(() => table.InSlot(slot)))
        {
            lock (gate)
            {
                foreach (var subscriber in topic.Subscribers.ToArray())
                {
                    table.Remove(subscriber, topic);
                    Notify_NeedsGate(subscriber, Push.Unsubscribed(topic.Kind, topic.Name, subscriber.ConfirmedCount(topic.Kind)));
                }
            }
        }
    }

    /// <summary>Queues a message for the channel's subscribers, and for those of matching patterns unless it is a shard channel.</summary>
    /// <returns>The number of receivers. A client counts once for each of its subscriptions that match.</returns>
    public int Publish(TopicKind kind, ReadOnlySpan<byte> channel, ReadOnlySpan<byte> payload)
    {
        if (TopicsFor(kind, channel) is not { } topics)
        {
            return 0;
        }

        var (body, receivers) = (Push.MessageBody(channel, payload), 0);
        foreach (var topic in topics)
        {
            lock (gate)
            {
                foreach (var subscriber in topic.Subscribers)
                {
                    if (!subscriber.IsEvicted)
                    {
                        Notify_NeedsGate(subscriber, new Push(topic.MessageHead, body));
                        receivers++;
                        delivered++;
                    }
                }
            }
        }

        return receivers;
    }

    /// <summary>What <see cref="Publish"/> would return now.</summary>
    public int Receivers(TopicKind kind, ReadOnlySpan<byte> channel)
    {
        var topics = TopicsFor(kind, channel);
        lock (gate)
        {
            return topics?.Sum(topic => topic.Subscribers.Count) ?? 0;
        }
    }

    /// <summary>The subscribers of exactly this name.</summary>
    public int SubscribersOf(TopicKind kind, ReadOnlySpan<byte> name)
    {
        lock (gate)
        {
            return table.Find(kind, name)?.Subscribers.Count ?? 0;
        }
    }

    public byte[][] Names(TopicKind kind) => Snapshot(() => table.Names(kind));

    /// <summary>The hash slots that have subscribed shard channels.</summary>
    public int[] Slots() => Snapshot(() => table.Slots);

    /// <summary>Returns how many pushes wait. Any later one wakes the connection again.</summary>
    public int BeginSending(Subscriber subscriber)
    {
        lock (gate)
        {
            subscriber.IsWoken = false;
            return subscriber.Pushes.Count;
        }
    }

    /// <summary>Copies the oldest pushes and returns their number. They count towards the limits until <see cref="Sent"/>.</summary>
    public int Peek(Subscriber subscriber, Span<Push> pushes, int maxBytes)
    {
        var (count, bytes) = (0, 0L);
        lock (gate)
        {
            foreach (var push in subscriber.Pushes)
            {
                pushes[count++] = push;
                bytes += push.Length;
                if (count == pushes.Length || bytes >= maxBytes)
                {
                    break;
                }
            }
        }

        return count;
    }

    /// <summary>Removes the oldest pushes.</summary>
    public void Sent(Subscriber subscriber, int count)
    {
        lock (gate)
        {
            queues.Remove(subscriber, count);
        }
    }

    /// <summary>The topics that receive a channel's messages, or null if there are none.</summary>
    private List<Topic>? TopicsFor(TopicKind kind, ReadOnlySpan<byte> channel)
    {
        List<Topic>? topics;
        lock (gate)
        {
            topics = table.Find(kind, channel) is { } exact ? [exact] : null;
        }

        if (kind == TopicKind.Channel && table.Patterns is { IsEmpty: false } patterns)
        {
            foreach (var pattern in patterns)
            {
                if (matches(pattern.Name, channel))
                {
                    (topics ??= []).Add(pattern);
                }
            }
        }

        return topics;
    }

    private Topic[] TopicsOf(Subscriber subscriber, TopicKind kind) => Snapshot(() => subscriber.Topics(kind));

    private T[] Snapshot<T>(Func<IEnumerable<T>> read)
    {
        lock (gate)
        {
            return [.. read()];
        }
    }

    private void Notify_NeedsGate(Subscriber subscriber, Push push)
    {
        queues.Add(subscriber, push);
        if (!subscriber.IsWoken)
        {
            subscriber.IsWoken = true;
            ThreadPool.UnsafeQueueUserWorkItem(subscriber, preferLocal: false);
        }
    }

    private void OnEvicted_NeedsGate(Subscriber subscriber, string reason)
    {
        evictions++;
        ThreadPool.UnsafeQueueUserWorkItem(_ =>
        {
            Evicting?.Invoke(subscriber.Session, reason);
            subscriber.Connection.Abort();
        }, null);
    }
}
