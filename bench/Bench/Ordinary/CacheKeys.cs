using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>The keys under one prefix.</summary>
/// <param name="Weight">Its requests, relative to the other families'.</param>
/// <param name="TtlSeconds">Each applies to the same number of keys. Empty for keys that never expire.</param>
internal sealed record KeyFamily(string Prefix, double Weight, double Zipf, int ValueBytes, double WriteShare, int[] TtlSeconds);

/// <summary>The untagged keys of an ordinary cache, and their popularity. A <see cref="Request"/>'s tenant is its family.</summary>
internal sealed class CacheKeys(int seed)
{
    public const int PerFamily = 60_000;

    /// <summary>Enough that nearly every segment has one.</summary>
    public const int CounterCount = 4096;

    public const int Posts = 3, Counters = 5, Jobs = 6, Pages = 7, Visits = 8;

    private const int Hour = 3600;
    private const int HotSeconds = 1800;

    private readonly double[] familyShares = Cumulative(Families.Select(family => family.Weight));
    private readonly double[][] rankShares =
        [.. Families.Take(Counters).Select(family => Cumulative(Enumerable.Range(1, PerFamily).Select(r => Math.Pow(r, -family.Zipf))))];

    /// <summary>
    /// The first five follow the published statistics of clusters 4, 19, 25, 29 and 34 in twitter/cache-trace. Counters reveal lost
    /// writes, and jobs are the leak. Pages make the size drift, beside a trickle of visits that never expire.
    /// </summary>
    public static IReadOnlyList<KeyFamily> Families { get; } =
    [
        new("feed:", 5.26, 1.10, 2439, 0.07, [60, 60, 60, 300, 300, 600, Hour, 4 * Hour]),
        new("session:", 3.31, 0.74, 101, 0.25, [7 * Hour]),
        new("user:", 18.97, 0.99, 28, 0.04, [30 * 24 * Hour]),
        new("post:", 10.73, 1.23, 799, 0.13, [Hour, Hour, 2 * Hour]),
        new("item:", 3.40, 1.14, 322, 0.06, [10 * Hour]),
        new("count:", 0.4, 0, 0, 1, []),
        new("job:", 0, 0, 16_000, 1, []),
        new("page:", 0, 0, 8000, 1, [180]),
        new("visits:", 0, 0, 0, 1, []),
    ];

    /// <summary>The writes that fill the cache. A key that lives for minutes exists only while clients write it.</summary>
    public static IEnumerable<Request> Fill() => Enumerable.Range(0, Counters)
        .SelectMany(family => Enumerable.Range(0, PerFamily).Select(key => new Request(0, family, key, IsWrite: true)))
        .Where(write => TtlOf(write) >= Hour)
        .Concat(Enumerable.Range(0, CounterCount).Select(key => new Request(0, Counters, key, IsWrite: true)));

    public static string NameOf(Request request) => $"{Families[request.Tenant].Prefix}{request.Key}";

    public static int SlotOf(Request request)
    {
        Span<byte> name = stackalloc byte[32];
        return Slot.Of(name[..Encoding.ASCII.GetBytes(NameOf(request), name)]);
    }

    public static string[] CommandOf(Request request)
    {
        var name = NameOf(request);
        if (!request.IsWrite)
        {
            return ["GET", name];
        }

        if (request.Tenant is Counters or Visits)
        {
            return ["INCR", name];
        }

        var value = new string('v', Families[request.Tenant].ValueBytes * (50 + (request.Key % 101)) / 100);
        return request.Tenant == Jobs ? ["SET", name, value] : ["SET", name, value, "EX", $"{TtlOf(request)}"];
    }

    /// <summary>Draws a request. Each rank passes to another key every half hour, at a time of its own.</summary>
    /// <param name="at">Seconds from the start of the run; negative in the history.</param>
    public Request Draw(double at, Random random)
    {
        var family = Pick(familyShares, random);
        if (family == Counters)
        {
            return new Request(at, family, random.Next(CounterCount), IsWrite: true);
        }

        var rank = Mix(((ulong)seed << 32) + (ulong)((family * PerFamily) + Pick(rankShares[family], random)));
        var turn = (long)Math.Floor((at + (rank % HotSeconds)) / HotSeconds);
        return new Request(at, family, (int)(Mix(rank + (ulong)turn) % PerFamily), random.NextDouble() < Families[family].WriteShare);
    }

    private static int TtlOf(Request request)
    {
        var ttls = Families[request.Tenant].TtlSeconds;
        return ttls[request.Key % ttls.Length];
    }

    private static double[] Cumulative(IEnumerable<double> weights)
    {
        var sum = 0.0;
        return [.. weights.Select(weight => sum += weight)];
    }

    private static int Pick(double[] cumulative, Random random)
    {
        var index = Array.BinarySearch(cumulative, random.NextDouble() * cumulative[^1]);
        return index < 0 ? ~index : index;
    }

    // SplitMix64's finalizer. HashCode differs from one process to the next.
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
        value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
        return value ^ (value >> 31);
    }
}
