namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>Which replies a client wants.</summary>
internal enum ReplyMode : byte
{
    On,
    Off,

    /// <summary>Not the reply of the next command.</summary>
    SkipNext,

    /// <summary>Not the reply of this command.</summary>
    Skipping,
}

/// <summary>What a connection has said of itself. Written by its own connection, read by CLIENT LIST of any.</summary>
internal sealed class ClientSession(long id, string address, string localAddress, DateTimeOffset connectedAt, Action? abort = null)
{
    public long Id { get; } = id;

    public string Address { get; } = address;

    public string LocalAddress { get; } = localAddress;

    public DateTimeOffset ConnectedAt { get; } = connectedAt;

    /// <summary>Clock ticks at the last command.</summary>
    public long LastCommandAt { get; set; }

    /// <summary>Name of the last command; empty before the first.</summary>
    public string LastCommand { get; set; } = "";

    public string Name { get; set; } = "";

    public string LibraryName { get; set; } = "";

    public string LibraryVersion { get; set; } = "";

    /// <summary>2 or 3.</summary>
    public int Protocol { get; set; } = 2;

    public bool Authenticated { get; set; }

    /// <summary>Whether the client takes reads from followers.</summary>
    public bool ReadOnly { get; set; }

    public bool NoEvict { get; set; }

    public bool NoTouch { get; set; }

    public ReplyMode Replies { get; set; }

    /// <summary>Bytes of pub/sub pushes that wait for the client.</summary>
    public long PushBytes { get; set; }

    /// <summary>Bytes of the client that have not been executed.</summary>
    public long InputBytes { get; set; }

    /// <summary>Bytes of replies that have not been sent.</summary>
    public long OutputBytes { get; set; }

    /// <summary>How many channels, patterns and shard channels the client subscribes to.</summary>
    public (int Channels, int Patterns, int ShardChannels) Subscriptions { get; set; }

    /// <summary>Commands queued since MULTI; -1 outside a transaction.</summary>
    public int QueuedCommands { get; set; } = -1;

    /// <summary>
    /// Set while the client waits in a blocking command. Ends the wait as if it had timed out or, given true, with an error. Returns false
    /// if the wait has ended already. Called from any thread.
    /// </summary>
    public Func<bool, bool>? Unblock { get; set; }

    /// <summary>Completed after <see cref="Unblock"/> was set. Null unless the connection waits for that.</summary>
    public TaskCompletionSource? WhenBlocked { get; set; }

    public bool IsSubscribed => Subscriptions != default;

    /// <summary>Set while the client is a monitor.</summary>
    public MonitorQueue? Monitor { get; set; }

    /// <summary>Makes the connection look for output that others have queued for it. It may run the connection inline.</summary>
    public Action? Wake { get; set; }

    /// <summary>Ends a blocking call. Kestrel reports an abort only later, and the call could take an element meanwhile.</summary>
    public Action? OnDisconnected { get; set; }

    /// <summary>Closes the connection without sending what it owes. Called from any thread; it may run the connection inline.</summary>
    public void Disconnect()
    {
        try
        {
            abort?.Invoke();
            OnDisconnected?.Invoke();
        }
        catch (ObjectDisposedException)
        {
            // The connection has just ended by itself.
        }
    }

    /// <summary>Called by the client's own connection.</summary>
    public void StopMonitoring()
    {
        Monitor?.Close();
        Monitor = null;
    }

    /// <summary>As after connecting.</summary>
    public void Reset(bool authenticated)
    {
        StopMonitoring();
        Name = "";
        Protocol = 2;
        Authenticated = authenticated;
        ReadOnly = NoEvict = NoTouch = false;
        Replies = ReplyMode.On;
    }
}
