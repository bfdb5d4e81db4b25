using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Threading.Channels;

namespace ShardConsole.ControlPlane.Api.Live;

/// <summary>One event of the hub.</summary>
internal sealed record HubEvent(string Topic, object Payload);

/// <summary>Gives each connection its own queue, so that one that stops reading delays no other. Safe for concurrent use.</summary>
internal sealed partial class HubSubscribers(ILogger<HubSubscribers> log)
{
    /// <summary>A connection that is this many pushes behind is closed. Dropping some would leave it with outdated rows.</summary>
    public const int MaxQueuedPushes = 64;

    private readonly ConcurrentDictionary<string, Subscriber> subscribers = new();

    /// <param name="send">Completes when the connection has taken the event.</param>
    /// <param name="abort">Closes the connection.</param>
    public void Add(string connection, Func<HubEvent, Task> send, Action abort)
    {
        var subscriber = new Subscriber(abort);
        subscribers[connection] = subscriber;
        subscriber.Sending = SendAsync(subscriber, send);
    }

    /// <summary>Completes when nothing is sent to the connection any more.</summary>
    public Task RemoveAsync(string connection)
    {
        if (!subscribers.TryRemove(connection, out var subscriber))
        {
            return Task.CompletedTask;
        }

        subscriber.Queue.Writer.TryComplete();
        return subscriber.Sending;
    }

    /// <summary>One caller at a time for each connection, as the hub ensures.</summary>
    public void ChangeTopics(string connection, Func<ImmutableHashSet<string>, ImmutableHashSet<string>> change)
    {
        if (subscribers.TryGetValue(connection, out var subscriber))
        {
            subscriber.Topics = change(subscriber.Topics);
        }
    }

    /// <summary>Queues a push for every connection, with the events that it has subscribed to. It never waits.</summary>
    public void Publish(IReadOnlyList<HubEvent> events)
    {
        foreach (var (connection, _) in subscribers)
        {
            PublishTo(connection, events);
        }
    }

    public void PublishTo(string connection, IReadOnlyList<HubEvent> events)
    {
        if (!subscribers.TryGetValue(connection, out var subscriber))
        {
            return;
        }

        var wanted = events.Where(e => subscriber.Topics.Contains(e.Topic)).ToList();
        if (wanted.Count > 0 && !subscriber.Queue.Writer.TryWrite(wanted) && subscriber.Queue.Writer.TryComplete())
        {
            TooSlow(log, connection, MaxQueuedPushes);
            subscriber.Abort();
        }
    }

    private async Task SendAsync(Subscriber subscriber, Func<HubEvent, Task> send)
    {
        try
        {
            await foreach (var push in subscriber.Queue.Reader.ReadAllAsync())
            {
                foreach (var e in push)
                {
                    await send(e);
                }
            }
        }
        catch (Exception e) when (e is OperationCanceledException or IOException or InvalidOperationException)
        {
            // It has missed an event, so it has to connect again.
            subscriber.Queue.Writer.TryComplete();
            subscriber.Abort();
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Closed hub connection {Connection}: it has not read {Pushes} pushes")]
    private static partial void TooSlow(ILogger logger, string connection, int pushes);

    private sealed class Subscriber(Action abort)
    {
        private volatile ImmutableHashSet<string> topics = [];

        public Channel<List<HubEvent>> Queue { get; } = Channel.CreateBounded<List<HubEvent>>(MaxQueuedPushes);

        public Task Sending { get; set; } = Task.CompletedTask;

        public ImmutableHashSet<string> Topics { get => topics; set => topics = value; }

        public void Abort() => abort();
    }
}
