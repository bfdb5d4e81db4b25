using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>One entry of SLOWLOG GET.</summary>
internal sealed record SlowCommand(long Id, long UnixSeconds, long Micros, IReadOnlyList<byte[]> Arguments, string Address, string Name);

/// <summary>The most recent slow commands. Safe for concurrent use.</summary>
internal sealed class SlowLog
{
    private const int MaxArguments = 32;
    private const int MaxArgumentBytes = 128;

    // When the disk is slow every write is, so a short one is stored as it is, without allocating, and decoded when it is read.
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
        Enqueue(CommandExcerpt.Of(args, args.Count, MaxArguments, MaxArgumentBytes), unixSeconds, micros, session);

    /// <param name="encoded">A write in the format of <see cref="CommandEncoder"/>. It must not change afterwards.</param>
    public void Add(byte[] encoded, long unixSeconds, long micros, ClientSession session) =>
        Enqueue(encoded.Length <= MaxEncodedBytes ? encoded : Decode(encoded), unixSeconds, micros, session);

    /// <summary>Up to that many entries, newest first.</summary>
    public List<SlowCommand> Newest(int count)
    {
        Entry[] all;
        lock (gate)
        {
            all = [.. entries];
        }

        return
        [
            .. Enumerable.Reverse(all).Take(count).Select(e => new SlowCommand(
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

    private static List<byte[]> Decode(byte[] encoded)
    {
        var count = CommandEncoder.CountOf(encoded);
        Span<ArgSlice> slices = stackalloc ArgSlice[Math.Min(count, MaxArguments)];
        return CommandExcerpt.Of(CommandEncoder.Decode(encoded, slices), count, MaxArguments, MaxArgumentBytes);
    }

    private void Enqueue(object command, long unixSeconds, long micros, ClientSession session)
    {
        lock (gate)
        {
            entries.Enqueue(new Entry(nextId++, unixSeconds, micros, command, session.Address, session.Name));
            Trim_NeedsLock();
        }
    }

    private void Trim_NeedsLock()
    {
        while (entries.Count > maxLength)
        {
            entries.Dequeue();
        }
    }

    /// <param name="Command">An excerpt, or an encoded write.</param>
    private readonly record struct Entry(long Id, long UnixSeconds, long Micros, object Command, string Address, string Name);
}
