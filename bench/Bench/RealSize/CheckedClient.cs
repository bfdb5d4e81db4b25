namespace ShardConsole.Bench.RealSize;

/// <summary>Reads users and increments counters in turn, a few hundred times a second, and notes what it experiences.</summary>
internal sealed class CheckedClient : IDisposable
{
    private const int Counters = 20_000;

    private readonly Dictionary<string, long> acknowledged = [];
    private readonly Random random = new(1);
    private readonly Router router;
    private readonly Worker worker;
    private readonly int users;
    private readonly string tag;

    /// <param name="tag">Every tenth counter has this hash tag, so that a single moved slot gets writes. May be empty.</param>
    public CheckedClient(Server seed, int users, string tag)
    {
        (router, this.users, this.tag) = (new Router(seed), users, tag);
        worker = new Worker(0.004, Step);
    }

    public double LongestMs { get; private set; }

    public List<string> Errors { get; } = [];

    public long Writes { get; private set; }

    public long Lost { get; private set; }

    /// <summary>Stops, and reads every counter back.</summary>
    public async Task StopAsync()
    {
        await worker.StopAsync();
        foreach (var (key, value) in acknowledged)
        {
            if (router.Run(key, pipe => Lost += Math.Max(0, value - long.Parse($"0{pipe.Query("GET", key)[0]}", null))) is { } error)
            {
                Errors.Add(error);
            }
        }
    }

    public void Dispose() => router.Dispose();

    private void Step()
    {
        var (user, number) = (DataSet.User(random.Next(users)), random.Next(Counters));
        var counter = $"{(number % 10 == 0 ? tag : "")}counter:{number}";
        Time(user, pipe => Lost += pipe.Query("GET", user)[0].Length == 0 ? 1 : 0);
        Time(counter, pipe =>
        {
            var value = long.Parse(pipe.Query("INCR", counter)[0], null);
            Lost += Math.Max(0, acknowledged.GetValueOrDefault(counter) + 1 - value);
            acknowledged[counter] = value;
            Writes++;
        });
    }

    private void Time(string key, Action<RespPipe> request)
    {
        var began = TimeProvider.System.GetTimestamp();
        if (router.Run(key, request) is { } error)
        {
            Errors.Add(error);
        }

        LongestMs = Math.Max(LongestMs, TimeProvider.System.GetElapsedTime(began).TotalMilliseconds);
    }
}
