using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>Keeps the subscribers' queues within their limits. Not thread-safe: the broker's lock guards it.</summary>
/// <param name="evicted">Called with a subscriber that exceeded a limit, and the reason. Its queue is empty by then.</param>
internal sealed class PushQueues(PubSubLimits limits, TimeProvider clock, Action<Subscriber, string> evicted)
{
    // Estimates: a queue's slot with its spare capacity, and the objects around a body.
    private const int EntryBytes = 32;
    private const int BodyBytes = 128;

    private const int KeptEntries = 1024;

    private readonly HashSet<Subscriber> behind = [];

    /// <summary>Memory of all queues. A message that many subscribers wait for counts once.</summary>
    public long Bytes { get; private set; }

    /// <summary>Appends a push. That may evict this subscriber or another one.</summary>
    public void Add(Subscriber subscriber, Push push)
    {
        if (subscriber.IsEvicted)
        {
            return;
        }

        if (subscriber.Pushes.Count == 0)
        {
            behind.Add(subscriber);
        }

        subscriber.Pushes.Enqueue(push);
        subscriber.PushBytes += push.Length;
        subscriber.Refresh();
        Bytes += EntryBytes + (push.Body.References++ == 0 ? BodyBytes + push.Body.Bytes.Length : 0);
        CheckSubscriber(subscriber);
        while (Bytes > limits.NodeBytes)
        {
            Evict(
                behind.MaxBy(s => s.PushBytes)!,
                $"the most of all subscribers, who together exceed {limits.NodeBytes} ({PubSubLimits.Key(nameof(limits.NodeBytes))})");
        }
    }

    /// <summary>Removes the oldest pushes, at most <paramref name="count"/>.</summary>
    public void Remove(Subscriber subscriber, int count)
    {
        for (var i = 0; i < count && subscriber.Pushes.TryDequeue(out var push); i++)
        {
            subscriber.PushBytes -= push.Length;
            Bytes -= EntryBytes + (--push.Body.References == 0 ? BodyBytes + push.Body.Bytes.Length : 0);
        }

        if (subscriber.PushBytes <= limits.SoftBytes)
        {
            subscriber.OverSoftLimitSince = null;
        }

        if (subscriber.Pushes.Count == 0)
        {
            behind.Remove(subscriber);
            subscriber.IsWoken = false;
            if (subscriber.Pushes.Capacity > KeptEntries)
            {
                subscriber.Pushes.TrimExcess(KeptEntries);
            }
        }

        subscriber.Refresh();
    }

    private void CheckSubscriber(Subscriber subscriber)
    {
        if (subscriber.PushBytes > limits.HardBytes)
        {
            Evict(subscriber, $"above the limit of {limits.HardBytes} ({PubSubLimits.Key(nameof(limits.HardBytes))})");
        }
        else if (subscriber.PushBytes > limits.SoftBytes)
        {
            subscriber.OverSoftLimitSince ??= clock.GetTimestamp();
            if (clock.GetElapsedTime(subscriber.OverSoftLimitSince.Value).TotalSeconds >= limits.SoftSeconds)
            {
                Evict(subscriber, $"above {limits.SoftBytes} for {limits.SoftSeconds} s ({PubSubLimits.Key(nameof(limits.SoftBytes))})");
            }
        }
    }

    private void Evict(Subscriber subscriber, string limit)
    {
        var reason = $"{subscriber.PushBytes} bytes were unsent, {limit}";
        subscriber.IsEvicted = true;
        Remove(subscriber, int.MaxValue);
        evicted(subscriber, reason);
    }
}
