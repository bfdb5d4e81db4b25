using ShardConsole.ControlPlane.Platform.Runtime;
using StackExchange.Redis;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Sends the profile's load through the Redis protocol. Used by one task at a time.</summary>
internal sealed class DemoLoad(IDatabase database, DemoKeys keys, int segments, DemoOptions options, ModelClock clock, TimeProvider realTime)
{
    private const int TickMs = 50;
    private const int MostAttempts = 120;

    // Counting a bitmap costs the server much more than the generator, so a fast machine reaches the target load too.
    private const int BitmapBytes = 64 << 10;
    private const double BitCountShare = 0.6;

    private readonly Random random = new(options.Seed);
    private readonly string value = new('v', options.ValueBytes);
    private int inFlight;
    private long failed;

    /// <summary>Requests that got an error, or no answer.</summary>
    public long Failed => Interlocked.Read(ref failed);

    /// <summary>Segments that are read one after the other, see <see cref="DemoBaskets"/>.</summary>
    public IReadOnlyList<int[]> Baskets { get; init; } = [];

    /// <summary>Writes every key once, so that segments hold something when they move.</summary>
    public async Task FillAsync(CancellationToken cancellation)
    {
        var bitmap = new byte[BitmapBytes];
        random.NextBytes(bitmap);
        foreach (var batch in Enumerable.Range(0, segments).Chunk(32))
        {
            await Task.WhenAll(batch.Select(segment => WriteOnceLedAsync(keys.BitmapOf(segment), bitmap, cancellation)))
                .WaitAsync(cancellation);
        }

        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5), realTime);
        for (var number = 0; number < options.KeysPerSegment; number++)
        {
            for (var segment = 0; segment < segments; segment++)
            {
                while (Volatile.Read(ref inFlight) >= options.MaxInFlight)
                {
                    await timer.WaitForNextTickAsync(cancellation);
                }

                Send(segment, number, isWrite: true);
            }
        }
    }

    /// <summary>Sends load until it is cancelled.</summary>
    /// <param name="rates">The requests per second of each segment at a model time.</param>
    public async Task RunAsync(Func<DateTimeOffset, double[]> rates, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(TickMs), realTime);
        var last = realTime.GetTimestamp();
        while (await timer.WaitForNextTickAsync(cancellation))
        {
            var now = realTime.GetTimestamp();

            // A late tick sends what is due, but never more than half a second of load at once.
            var seconds = Math.Min(0.5, realTime.GetElapsedTime(last, now).TotalSeconds);
            last = now;
            SendTick(rates(clock.GetUtcNow()), seconds);
        }
    }

    // The shards of a new cluster elect their leaders one after another.
    private async Task WriteOnceLedAsync(RedisKey key, byte[] bytes, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await database.StringSetAsync(key, bytes);
                return;
            }
            catch (Exception e) when (e is RedisException or TimeoutException && attempt < MostAttempts)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(250), realTime, cancellation);
            }
        }
    }

    private void SendTick(double[] rates, double seconds)
    {
        var cumulative = new double[rates.Length];
        double sum = 0;
        for (var i = 0; i < rates.Length; i++)
        {
            cumulative[i] = sum += rates[i];
        }

        var expected = sum * seconds;
        var requests = (int)expected + (random.NextDouble() < expected - Math.Floor(expected) ? 1 : 0);
        for (var n = 0; n < requests && Volatile.Read(ref inFlight) < options.MaxInFlight; n++)
        {
            var at = Array.BinarySearch(cumulative, random.NextDouble() * sum);
            var (segment, isWrite) = (Math.Min(rates.Length - 1, at < 0 ? ~at : at), random.NextDouble() < options.WriteShare);
            if (!isWrite && random.NextDouble() < BitCountShare)
            {
                Track(database.StringBitCountAsync(keys.BitmapOf(segment)));
            }
            else if (!isWrite && segment == keys.HotSegment)
            {
                Track(database.StringGetBitAsync(keys.BitmapOf(segment), random.Next(8 * BitmapBytes)));
            }
            else
            {
                Send(segment, random.Next(options.KeysPerSegment), isWrite);
            }
        }

        if (Baskets.Count > 0 && random.NextDouble() < expected * options.BasketShare / DemoBaskets.Length)
        {
            // Without a pause between them they reach their node as one connection's neighbours.
            var number = random.Next(options.KeysPerSegment);
            foreach (var segment in Baskets[random.Next(Baskets.Count)])
            {
                Send(segment, number, isWrite: false);
            }
        }
    }

    private void Send(int segment, int number, bool isWrite)
    {
        var key = keys.Of(segment, number);
        Track(isWrite ? database.StringSetAsync(key, value) : database.StringGetAsync(key));
    }

    private void Track(Task sent)
    {
        Interlocked.Increment(ref inFlight);
        _ = sent.ContinueWith(Sent, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private void Sent(Task task)
    {
        Interlocked.Decrement(ref inFlight);
        if (task.Exception is not null)
        {
            Interlocked.Increment(ref failed);
        }
    }
}
