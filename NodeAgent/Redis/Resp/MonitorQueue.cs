namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>
/// The lines that wait for one MONITOR client. A client that falls too far behind is disconnected, so it never slows down the commands
/// that it watches and never misses a line unnoticed. Safe for concurrent use.
/// </summary>
/// <param name="onClosed">Called when the client stops monitoring.</param>
internal sealed class MonitorQueue(ClientSession session, Action<MonitorQueue> onClosed)
{
    public const int MaxBytes = 8 * 1024 * 1024;

    private readonly Lock gate = new();
    private List<byte[]> lines = [];
    private long bytes;

    /// <param name="line">A complete reply. It is shared, and must not change.</param>
    public void Add(byte[] line)
    {
        Action? notify;
        lock (gate)
        {
            if (bytes > MaxBytes)
            {
                return;
            }

            bytes += line.Length;
            lines.Add(line);
            notify = bytes > MaxBytes ? session.Disconnect : lines.Count == 1 ? session.Wake : null;
        }

        // Both may run the monitor's connection inline.
        if (notify is not null)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static action => action(), notify, preferLocal: false);
        }
    }

    /// <summary>Appends the waiting lines to the client's replies. Called by its connection, between two replies.</summary>
    public void MoveTo(ReplyChain replies)
    {
        List<byte[]> taken;
        lock (gate)
        {
            (taken, lines, bytes) = (lines, [], bytes > MaxBytes ? bytes : 0);
        }

        taken.ForEach(line => replies.Write(line));
    }

    public void Close() => onClosed(this);
}
