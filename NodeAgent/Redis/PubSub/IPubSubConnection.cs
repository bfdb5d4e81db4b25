namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>A client connection, as pub/sub sees it.</summary>
internal interface IPubSubConnection
{
    /// <summary>Created at first use. For the connection's own commands only.</summary>
    Subscriber Subscriber { get; }

    /// <summary>Ends all subscriptions without a confirmation, and drops unsent pushes. For the connection's own commands only.</summary>
    void Reset();

    /// <summary>Slows a publisher down to what the cluster delivers. For the connection's own commands only.</summary>
    /// <param name="queuedBytes">What its message added to the queues of local subscribers.</param>
    /// <param name="room">The next command waits for this. It never fails.</param>
    void Pace(long queuedBytes, Task room);

    /// <summary>Pushes are waiting. Called on the thread pool, possibly after the connection has ended.</summary>
    void Wake();

    /// <summary>Closes the connection, even if it is stuck in a send. Called like <see cref="Wake"/>.</summary>
    void Abort();
}
