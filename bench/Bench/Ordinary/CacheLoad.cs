using System.Collections.Concurrent;
using System.Globalization;
using System.Net.Sockets;
using System.Text;

namespace ShardConsole.Bench;

/// <summary>What the clients send.</summary>
/// <param name="Level">The ordinary requests, as a ratio of the usual rate.</param>
/// <param name="ViralLevel">The reads of <see cref="ViralKeys"/>, as a ratio of the usual rate.</param>
internal sealed record Traffic(double Level = 1, double ViralLevel = 0, double JobsPerSecond = 0)
{
    public IReadOnlyList<Request> ViralKeys { get; init; } = [];
}

/// <summary>
/// The cache's clients: open-loop load over connection pools, without pipelining. Unlike <see cref="PooledLoad"/> it survives restarts
/// and failovers, and measures no latency, so that a reply need not wake it.
/// </summary>
internal sealed class CacheLoad(CacheCluster cluster, OrdinarySettings settings, Timeline timeline) : IDisposable
{
    /// <summary>Requests that go to a server together. A fixed number keeps its wake-ups, and so its CPU, in step with the rate.</summary>
    private const int Batch = 4;

    private const int PoolSize = 32;
    private const int Reference = CacheCluster.Shards;
    private const double ReferenceRate = 400;
    private const double TimeoutSeconds = 1;
    private const double PagesPerSecond = 15, DriftSeconds = 900, VisitsPerSecond = 50 / 60.0;

    private readonly CacheKeys keys = new(settings.Seed);
    private readonly Random random = new(settings.Seed);
    private readonly Pool[] pools = [.. Enumerable.Range(0, Reference + 1).Select(_ => new Pool())];
    private readonly List<(PoolConnection Connection, CacheServer Server)> busy = [];
    private readonly Native.PollEntry[] polled = new Native.PollEntry[PoolSize * (Reference + 1)];
    private volatile bool stopping;
    private int jobs, pages, visits;

    public Traffic Traffic { get; set; } = new();

    /// <summary>Requests per second to the whole cluster.</summary>
    public double UsualRate { get; set; } = 3500;

    /// <summary>Acknowledged increments per counter.</summary>
    public long[] Acknowledged { get; } = new long[CacheKeys.CounterCount];

    /// <summary>Failed requests by their error code.</summary>
    public ConcurrentDictionary<string, int> Errors { get; } = [];

    public long Served { get; private set; }

    /// <summary>The time for which the machine held up the generator. A run with much of it is no fair trial.</summary>
    public double StalledSeconds { get; private set; }

    public Task Running { get; private set; } = Task.CompletedTask;

    public void Start() =>
        Running = Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public void Dispose()
    {
        stopping = true;
        Task.WaitAny(Running);
        busy.ForEach(entry => entry.Connection.Dispose());
        Array.ForEach(pools, pool => pool.CloseIdle());
    }

    private void Run()
    {
        Native.PinThread(settings.Core);
        Native.PreferThread();
        for (var last = timeline.Now; !stopping;)
        {
            var traffic = Traffic;
            Native.Poll([], Batch / (ReferenceRate + (UsualRate * (traffic.Level + traffic.ViralLevel))));
            var now = timeline.Now;
            StalledSeconds += now - last > TimeoutSeconds / 10 ? now - last : 0;
            Receive();
            Generate(traffic, now, Math.Min(now - last, TimeoutSeconds));
            for (var shard = 0; shard < pools.Length; shard++)
            {
                Send(shard, now);
            }

            last = now;
        }
    }

    private void Generate(Traffic traffic, double now, double seconds)
    {
        int Arrivals(double rate) => (int)((rate * seconds) + random.NextDouble());
        for (var left = Arrivals(UsualRate * traffic.Level); left > 0; left--)
        {
            Route(keys.Draw(now, random));
        }

        for (var left = Arrivals(UsualRate * traffic.ViralLevel); left > 0; left--)
        {
            Route(traffic.ViralKeys[random.Next(traffic.ViralKeys.Count)] with { Due = now });
        }

        for (var left = Arrivals(traffic.JobsPerSecond); left > 0; left--)
        {
            Route(new Request(now, CacheKeys.Jobs, jobs++, IsWrite: true));
        }

        var pageRate = PagesPerSecond * (1 + Math.Sin(settings.Seed + (Math.Tau * now / DriftSeconds)));
        for (var left = Arrivals(pageRate * Math.Min(1, traffic.Level)); left > 0; left--)
        {
            Route(new Request(now, CacheKeys.Pages, pages++, IsWrite: true));
        }

        for (var left = Arrivals(VisitsPerSecond); left > 0; left--)
        {
            Route(new Request(now, CacheKeys.Visits, visits++, IsWrite: true));
        }

        for (var left = Arrivals(ReferenceRate); left > 0; left--)
        {
            pools[Reference].Waiting.Enqueue(keys.Draw(now, random));
        }
    }

    private void Route(Request request) => pools[cluster.ShardOf(request)].Waiting.Enqueue(request);

    private void Send(int shard, double now)
    {
        var (pool, server) = (pools[shard], shard == Reference ? cluster.Reference : cluster.Primary(shard));
        if (pool.Server != server)
        {
            pool.CloseIdle();
            pool.Server = server;
        }

        while (pool.Waiting.TryPeek(out var oldest) && now - oldest.Due > TimeoutSeconds)
        {
            pool.Waiting.Dequeue();
            Fail(PooledLoad.TimedOut);
        }

        var isDue = pool.Waiting.Count >= Batch || (pool.Waiting.TryPeek(out var first) && now - first.Due > TimeoutSeconds / 10);
        while (isDue && now >= pool.RetryAt && pool.InFlight < PoolSize && pool.Waiting.TryDequeue(out var request))
        {
            pool.Idle.TryPop(out var connection);
            try
            {
                connection ??= new PoolConnection(shard, server.Port);
                connection.Send(request, PoolConnection.Encode(CacheKeys.CommandOf(request)));
                busy.Add((connection, server));
                pool.InFlight++;
            }
            catch (SocketException)
            {
                connection?.Dispose();
                cluster.OnUnreachable(shard);
                pool.RetryAt = now + (TimeoutSeconds / 10);
                Fail("no connection");
            }
        }
    }

    private void Receive()
    {
        for (var i = 0; i < busy.Count; i++)
        {
            polled[i] = new Native.PollEntry(busy[i].Connection.Handle);
        }

        Native.Poll(polled.AsSpan(0, busy.Count), 0);
        for (var i = busy.Count - 1; i >= 0; i--)
        {
            var (connection, server) = busy[i];
            var pool = pools[connection.Primary];
            var isReusable = pool.Server == server;
            try
            {
                if (polled[i].Ready == 0 || !connection.Receive())
                {
                    continue;
                }

                if (connection.Primary != Reference)
                {
                    Handle(connection.Request, connection.Reply);
                }
            }
            catch (Exception e) when (e is SocketException or IOException)
            {
                isReusable = false;
                Fail("no connection");
            }

            busy.RemoveAt(i);
            pool.Release(connection, isReusable);
        }
    }

    private void Handle(Request request, ReadOnlySpan<byte> reply)
    {
        if (reply.StartsWith("-MOVED "u8))
        {
            var port = int.Parse(reply[(reply.LastIndexOf((byte)':') + 1)..], CultureInfo.InvariantCulture);
            cluster.Redirect(CacheKeys.SlotOf(request), port);
            Route(request);
            return;
        }

        if (reply[0] == '-')
        {
            Fail(Encoding.ASCII.GetString(reply[1..]).Split(' ')[0]);
            return;
        }

        Served++;
        if (request.Tenant == CacheKeys.Counters)
        {
            Acknowledged[request.Key]++;
        }
    }

    private void Fail(string error) => Errors.AddOrUpdate(error, 1, (_, count) => count + 1);

    private sealed class Pool
    {
        public Queue<Request> Waiting { get; } = [];

        public Stack<PoolConnection> Idle { get; } = [];

        public CacheServer? Server { get; set; }

        public int InFlight { get; set; }

        public double RetryAt { get; set; }

        public void Release(PoolConnection connection, bool isReusable)
        {
            InFlight--;
            if (isReusable)
            {
                Idle.Push(connection);
                return;
            }

            connection.Dispose();
        }

        public void CloseIdle()
        {
            while (Idle.TryPop(out var connection))
            {
                connection.Dispose();
            }
        }
    }
}
