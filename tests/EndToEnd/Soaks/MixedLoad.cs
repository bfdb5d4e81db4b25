using System.Globalization;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Soaks;

/// <summary>
/// Increments counters and hash fields, and writes values that expire or are evicted. Most segments are written rarely, because a
/// write would replace a stale checkpoint. An increment shows an entry that was lost as well as one that was applied twice.
/// </summary>
internal sealed class MixedLoad
{
    private const int Writers = 6, Fields = 30;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private readonly IReadOnlyList<int> ports;
    private readonly IReadOnlyList<string> tags;
    private readonly Task<Dictionary<Name, Counter>[]> work;
    private volatile bool isStopping;
    private long acknowledged;

    /// <param name="tags">One hash tag for each segment, the busiest first.</param>
    public MixedLoad(IReadOnlyList<int> ports, IReadOnlyList<string> tags, int seed)
    {
        (this.ports, this.tags) = (ports, tags);
        work = Task.WhenAll(Enumerable.Range(0, Writers).Select(w => Task.Run(() => WriteAsync(w, new Random((seed * 31) + w)))));
    }

    public long Acknowledged => Interlocked.Read(ref acknowledged);

    /// <summary>A writer got a wrong reply; <see cref="StopAsync"/> throws it.</summary>
    public bool HasFailed => isStopping;

    public Task StopAsync()
    {
        isStopping = true;
        return work;
    }

    /// <summary>Checks that every counter holds its acknowledged increments, and no more than were sent.</summary>
    public async Task VerifyAsync() => await Task.WhenAll((await work).Select(async counters =>
    {
        using var client = new ShardedClient(ports);
        foreach (var (name, counter) in counters)
        {
            var reply = await client.RepeatAsync(name.Field is null ? ["GET", name.Key] : ["HGET", name.Key, name.Field]);
            counter.Check(name, reply.Text ?? "0", counter.Known);
        }
    }));

    private async Task<Dictionary<Name, Counter>> WriteAsync(int writer, Random random)
    {
        using var client = new ShardedClient(ports, Patience);
        var counters = new Dictionary<Name, Counter>();
        try
        {
            while (!isStopping)
            {
                var tag = tags[(int)(tags.Count * Math.Pow(random.NextDouble(), 5))];
                var name = random.Next(2) == 0 ? new Name($"n{writer}{{{tag}}}", null)
                    : new Name($"h{{{tag}}}", $"{writer}-{random.Next(Fields)}");
                var fate = random.Next(3) == 0 ? (await client.TryAsync(Volatile(tag, random))).Fate
                    : await IncrementAsync(client, name, counters.TryGetValue(name, out var known) ? known : counters[name] = new());
                if (fate == Fate.Replied)
                {
                    Interlocked.Increment(ref acknowledged);
                }
                else
                {
                    // A client's back-off: an election or a restart has no event that it could wait for.
                    await Task.Delay(20);
                }
            }
        }
        finally
        {
            isStopping = true;
        }

        return counters;
    }

    private static async Task<Fate> IncrementAsync(ShardedClient client, Name name, Counter counter)
    {
        var (fate, reply) = await client.TryAsync(name.Field is null ? ["INCR", name.Key] : ["HINCRBY", name.Key, name.Field, "1"]);
        counter.Sent += fate == Fate.NotExecuted ? 0 : 1;
        if (fate == Fate.Replied)
        {
            counter.Check(name, reply!.Text!, counter.Known + 1);
        }

        return fate;
    }

    private static string[] Volatile(string tag, Random random)
    {
        var bytes = random.Next(200) == 0 ? 70_000 : (int)Math.Pow(2, 3 + (10 * random.NextDouble()));
        var lifeMs = random.Next(2) == 0 ? random.Next(20, 500) : 600_000;
        return ["SET", $"v{random.Next(2000)}{{{tag}}}", new string('v', bytes), "PX", $"{lifeMs}"];
    }

    private sealed record Name(string Key, string? Field);

    private sealed class Counter
    {
        /// <summary>The increments that were acknowledged or have an unknown outcome.</summary>
        public long Sent { get; set; }

        /// <summary>The highest value seen.</summary>
        public long Known { get; private set; }

        public void Check(Name name, string text, long least)
        {
            var isNumber = long.TryParse(text, CultureInfo.InvariantCulture, out var value);
            Assert.True(isNumber && value >= least && value <= Sent, $"{name} is {text}, but has to be from {least} to {Sent}.");
            Known = value;
        }
    }
}
