using System.Globalization;
using System.Text;

namespace ShardConsole.Bench;

/// <summary>A completed request. Its latency runs from the scheduled send time to the final reply.</summary>
/// <param name="LateMs">The part of the latency for which the load generator was behind its schedule.</param>
internal readonly record struct Sample(double Due, double LatencyMs, double LateMs);

/// <summary>A tenant's new primary, as the clients learnt it from a redirect.</summary>
internal readonly record struct Relocation(double At, int Tenant, int Primary);

/// <summary>
/// Open-loop load over a connection pool per primary. A request that finds no free connection waits, and the wait counts as latency.
/// Unlike <see cref="OpenLoad"/> it uses one thread and no tasks, so that it needs little CPU and keeps its schedule within microseconds.
/// </summary>
internal sealed class PooledLoad : IDisposable
{
    /// <summary>The key in <see cref="Errors"/> of the requests that the clients gave up.</summary>
    public const string TimedOut = "timed out";

    /// <summary>Requests that are unanswered this long after the last one was due count as errors.</summary>
    private const double DrainSeconds = 30;

    private readonly TimeProvider time = TimeProvider.System;
    private readonly double timeoutSeconds;
    private readonly List<int> ports;
    private readonly byte[][][] reads;
    private readonly byte[][][] writes;
    private readonly int[] primaryOf = [.. Enumerable.Range(0, Tenants.Count).Select(Tenants.HomeOf)];
    private readonly Stack<PoolConnection>[] idle;
    private readonly Queue<Request>[] waiting;
    private readonly List<PoolConnection> busy = [];
    private readonly Native.PollEntry[] polled;
    private volatile bool stopping;
    private Task running = Task.CompletedTask;
    private List<Sample> samples = [];
    private long origin;

    /// <param name="poolSize">Connections per primary.</param>
    /// <param name="timeoutSeconds">A request is given up this long after it was due.</param>
    public PooledLoad(PeakCluster cluster, Tenants tenants, int poolSize, double timeoutSeconds = double.PositiveInfinity)
    {
        byte[][][] Commands(int keys, Func<int, int, string[]> command) => [.. Enumerable.Range(0, Tenants.Count)
            .Select(tenant => Enumerable.Range(0, keys).Select(key => PoolConnection.Encode(command(tenant, key))).ToArray())];
        this.timeoutSeconds = timeoutSeconds;
        ports = [.. cluster.Ports];
        reads = Commands(Tenants.Values, tenants.Read);
        writes = Commands(Tenants.Counters, (tenant, key) => ["INCR", tenants.Counter(tenant, key)]);
        idle = [.. ports.Select((port, primary) =>
            new Stack<PoolConnection>(Enumerable.Range(0, poolSize).Select(_ => new PoolConnection(primary, port))))];
        waiting = [.. ports.Select(_ => new Queue<Request>())];
        polled = new Native.PollEntry[poolSize * ports.Count];
    }

    /// <summary>Acknowledged increments per tenant and counter, over all runs.</summary>
    public long[,] Acknowledged { get; } = new long[Tenants.Count, Tenants.Counters];

    /// <summary>Failed requests by their reply, over all runs. MOVED and TRYAGAIN are retried, as cluster clients do.</summary>
    public Dictionary<string, int> Errors { get; } = [];

    /// <summary>The moves that clients saw, in order.</summary>
    public List<Relocation> Relocations { get; } = [];

    private double Now => time.GetElapsedTime(origin).TotalSeconds;

    /// <summary>Sends the requests, which must be ordered by time. Returns a sample for each one that is due at 0 or later.</summary>
    /// <param name="zero">The timestamp of time 0.</param>
    public Task<List<Sample>> RunAsync(IEnumerable<Request> requests, long zero)
    {
        (origin, samples) = (zero, []);
        var run = Task.Factory.StartNew(
            () => Run(requests), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        running = run;
        return run;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        stopping = true;
        Task.WaitAny(running);
        foreach (var connection in busy.Concat(idle.SelectMany(pool => pool)))
        {
            connection.Dispose();
        }
    }

    private List<Sample> Run(IEnumerable<Request> requests)
    {
        Native.PinThread(PeakSettings.ServerCore);
        using var next = requests.GetEnumerator();
        var (more, lastDue) = (next.MoveNext(), 0.0);
        while (more || (busy.Count > 0 && Now < lastDue + DrainSeconds))
        {
            if (stopping)
            {
                throw new OperationCanceledException();
            }

            Receive(more ? Math.Clamp(next.Current.Due - Now, 0, 0.1) : 0.1);
            for (var now = Now; more && next.Current.Due <= now; more = next.MoveNext())
            {
                lastDue = next.Current.Due;
                waiting[primaryOf[next.Current.Tenant]].Enqueue(next.Current with { Late = now - lastDue });
            }

            Send();
        }

        foreach (var request in busy.Select(connection => connection.Request).Concat(waiting.SelectMany(queue => queue)))
        {
            Complete(request, IsOverdue(request) ? TimedOut : "no reply");
        }

        return samples;
    }

    private void Send()
    {
        for (var primary = 0; primary < ports.Count; primary++)
        {
            while (idle[primary].Count > 0 && waiting[primary].TryDequeue(out var request))
            {
                if (IsOverdue(request))
                {
                    Complete(request, TimedOut);
                    continue;
                }

                var connection = idle[primary].Pop();
                connection.Send(request, (request.IsWrite ? writes : reads)[request.Tenant][request.Key]);
                busy.Add(connection);
            }
        }
    }

    private void Receive(double seconds)
    {
        for (var i = 0; i < busy.Count; i++)
        {
            polled[i] = new Native.PollEntry(busy[i].Handle);
        }

        Native.Poll(polled.AsSpan(0, busy.Count), seconds);
        for (var i = busy.Count - 1; i >= 0; i--)
        {
            var connection = busy[i];
            if (polled[i].Ready != 0 && connection.Receive())
            {
                busy.RemoveAt(i);
                idle[connection.Primary].Push(connection);
                Handle(connection.Request, connection.Reply);
            }
        }
    }

    private void Handle(Request request, ReadOnlySpan<byte> reply)
    {
        if (reply.StartsWith("-MOVED "u8))
        {
            var port = int.Parse(reply[(reply.LastIndexOf((byte)':') + 1)..], CultureInfo.InvariantCulture);
            Redirect(request, ports.IndexOf(port));
            return;
        }

        if (reply.StartsWith("-TRYAGAIN "u8))
        {
            waiting[primaryOf[request.Tenant]].Enqueue(request);
            return;
        }

        // The late reply is read so that the connection can be reused. The client has given up, so a write is not acknowledged.
        if (IsOverdue(request))
        {
            Complete(request, TimedOut);
            return;
        }

        var succeeded = reply[0] == ':' || (!request.IsWrite && reply[0] == '$' && reply[1] != '-');
        if (succeeded && request.IsWrite)
        {
            Acknowledged[request.Tenant, request.Key]++;
        }

        Complete(request, succeeded ? null : Encoding.ASCII.GetString(reply));
    }

    private void Redirect(Request request, int primary)
    {
        waiting[primary].Enqueue(request);
        var former = primaryOf[request.Tenant];
        if (former == primary)
        {
            return;
        }

        primaryOf[request.Tenant] = primary;
        Relocations.Add(new Relocation(Now, request.Tenant, primary));

        // The tenant's backlog follows it, as it does in a client that picks the server when it sends.
        for (var left = waiting[former].Count; left > 0; left--)
        {
            var queued = waiting[former].Dequeue();
            waiting[primaryOf[queued.Tenant]].Enqueue(queued);
        }
    }

    private bool IsOverdue(Request request) => Now - request.Due > timeoutSeconds;

    private void Complete(Request request, string? error)
    {
        if (error is not null)
        {
            Errors[error] = Errors.GetValueOrDefault(error) + 1;
        }

        if (request.Due >= 0)
        {
            samples.Add(new Sample(request.Due, 1000 * (Now - request.Due), 1000 * request.Late));
        }
    }
}
