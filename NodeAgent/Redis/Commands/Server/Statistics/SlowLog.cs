using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>One entry of SLOWLOG GET.</summary>
internal sealed record SlowCommand(long Id, long UnixSeconds, long Micros, IReadOnlyList<byte[]> Arguments, string Address, string Name);

/// <summary>The most recent slow commands. Safe for concurrent use.</summary>
internal sealed class SlowLog
{
    private const int MaxArguments = 32;
    private const int MaxArgumentBytes = 128;

    // When the disk is slow every write is, so a short one reuses the oldest entry's array, and is decoded when it is read.
    private const int MaxEncodedBytes = 2048;

    private readonly Lock gate = new();
    private readonly Queue<Entry> entries = new();
    private long nextId;
    private long maxLength = ConfigCatalog.SlowLogLength;

    public int Count
    {
        get
        {
            lock (gate)
            {
                return entries.Count;
            }
        }
    }

    public void Add(CommandArgs args, long unixSeconds, long micros, ClientSession session) =>
        Add(CommandExcerpt.Of(args, args.Count, MaxArguments, MaxArgumentBytes), unixSeconds, micros, session);

    /// <param name="encoded">A write in the format of <see cref="CommandEncoder"/>.</param>
    public void Add(ReadOnlySpan<byte> encoded, long unixSeconds, long micros, ClientSession session)
    {
        if (encoded.Length > MaxEncodedBytes)
        {
            Add(Decode(encoded), unixSeconds, micros, session);
            return;
        }

        lock (gate)
        {
            var spare = entries.Count >= maxLength && entries.TryDequeue(out var oldest) ? oldest.Command as byte[] : null;
            var copy = spare?.Length >= encoded.Length ? spare : new byte[encoded.Length];
            encoded.CopyTo(copy);
            Enqueue_NeedsLock(copy, unixSeconds, micros, session);
        }
    }

    /// <summary>Up to that many entries, newest first.</summary>
    public List<SlowCommand> Newest(int count)
    {
        Entry[] newest;
        lock (gate)
        {
            newest = [.. entries.Reverse().Take(count).Select(e => e.Command is byte[] reused ? e with { Command = reused.Clone() } : e)];
        }

        return
        [
            .. newest.Select(e => new SlowCommand(
                e.Id, e.UnixSeconds, e.Micros, e.Command as List<byte[]> ?? Decode((byte[])e.Command), e.Address, e.Name)),
        ];
    }

    public void Resize(long length)
    {
        lock (gate)
        {
            maxLength = length;
            Trim_NeedsLock();
        }
    }

    public void Reset()
    {
        lock (gate)
        {
            entries.Clear();
        }
    }

    private static List<byte[]> Decode(ReadOnlySpan<byte> encoded)
    {
        var count = CommandEncoder.CountOf(encoded);
        Span<ArgSlice> slices = stackalloc ArgSlice[Math.Min(count, MaxArguments)];
        return CommandExcerpt.Of(CommandEncoder.Decode(encoded, slices), count, MaxArguments, MaxArgumentBytes);
    }

    private void Add(List<byte[]> excerpt, long unixSeconds, long micros, ClientSession session)
    {
        lock (gate)
        {
            Enqueue_NeedsLock(excerpt, unixSeconds, micros, session);
        }
    }

    private void Enqueue_NeedsLock(object command, long unixSeconds, long micros, ClientSession session)
    {
        entries.Enqueue(new Entry(nextId++, unixSeconds, micros, command, session.Address, session.Name));
        Trim_NeedsLock();
    }

    private void Trim_NeedsLock()
    {
        while (entries.Count > maxLength)
        {
            entries.Dequeue();
        }
    }

    /// <param name="Command">An excerpt, or an array that begins with an encoded write.</param>
    private readonly record struct Entry(long Id, long UnixSeconds, long Micros, object Command, string Address, string Name);
}
