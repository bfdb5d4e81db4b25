namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>Sorts a log by time in bounded memory. Requests of the same time keep their order.</summary>
internal sealed class TimeOrder
{
    /// <summary>Requests that are buffered once the log has proved to be out of order.</summary>
    public const int MaxBuffered = 1_000_000;

    /// <summary>Requests that are buffered until then, so that an ordered log starts at once.</summary>
    private const int MinBuffered = 10_000;

    private const long MaxCharacters = 128L << 20;

    /// <summary>Requests that were too far out of order for the buffer.</summary>
    public long Late { get; private set; }

    public IEnumerable<LoggedRequest> Sort(IEnumerable<LoggedRequest> log)
    {
        var buffer = new PriorityQueue<LoggedRequest, (long Ticks, long Number)>();
        var (limit, number, characters) = (MinBuffered, 0L, 0L);
        var (lastIn, lastOut) = (DateTimeOffset.MinValue, DateTimeOffset.MinValue);
        foreach (var request in log)
        {
            limit = request.At < lastIn ? MaxBuffered : limit;
            Late += request.At < lastOut ? 1 : 0;
            lastIn = request.At;
            buffer.Enqueue(request, (request.At.UtcTicks, number++));
            characters += Size(request);
            while (buffer.Count > limit || characters > MaxCharacters)
            {
                var next = buffer.Dequeue();
                characters -= Size(next);
                lastOut = next.At > lastOut ? next.At : lastOut;
                yield return next;
            }
        }

        while (buffer.TryDequeue(out var next, out _))
        {
            yield return next;
        }
    }

    private static int Size(LoggedRequest request) => request.Key.Length + (request.Client?.Length ?? 0);
}
