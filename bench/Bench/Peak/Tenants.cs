using System.Net;
using System.Text;
using ShardConsole.Shared.Cluster;
using StackExchange.Redis;

namespace ShardConsole.Bench;

/// <summary>
/// The keys of a cluster. Each primary starts with the same number of tenants, which share its series. A tenant is a hash
/// tag in a segment of its own, with values that are read and counters that are incremented.
/// </summary>
internal sealed class Tenants
{
    public const int PerPrimary = 16;
    public const int Count = PerPrimary * PeakSeries.Primaries;
    public const int Values = 500;
    public const int Counters = 50;

    private const int SlotsPerSegment = 16;
    private const int ValueBytes = 100;
    private const int ColdValueBytes = 1000;
    private const int ColdBatch = 250;

    private readonly string[] tags;
    private readonly int listLength;
    private readonly int coldValues;
    private readonly string? script;

    private Tenants(string[] tags, int listLength, int coldValues, int loops)
    {
        (this.tags, this.listLength, this.coldValues) = (tags, listLength, coldValues);
        script = loops > 0 ? $"local sum = 0 for i = 1, {loops} do sum = sum + i end return redis.call('GET', KEYS[1])" : null;
    }

    /// <summary>Chooses hash tags that fit the cluster's slot map, and writes the values.</summary>
    /// <param name="listLength">See <see cref="PeakSettings.ListLength"/>.</param>
    /// <param name="coldBytes">See <see cref="PeakSettings.ColdBytes"/>.</param>
    /// <param name="loops">See <see cref="PeakSettings.ScriptLoops"/>.</param>
    public static async Task<Tenants> CreateAsync(PeakCluster cluster, int listLength = 0, int coldBytes = 0, int loops = 0)
    {
        await using var client = await cluster.ConnectAsync();
        var map = (await client.GetServer(IPAddress.Loopback, cluster.Ports[0]).ClusterNodesAsync())!;
        bool Owns(int port, int segment) => Enumerable.Range(segment * SlotsPerSegment, SlotsPerSegment)
            .All(slot => map.GetBySlot(slot)?.EndPoint is IPEndPoint owner && owner.Port == port);
        var candidates = Enumerable.Range(0, Slot.Count).Select(i => $"{{t{i}}}").DistinctBy(SegmentOf).ToList();
        string[] tags = [.. cluster.Ports.SelectMany(port => candidates.Where(tag => Owns(port, SegmentOf(tag))).Take(PerPrimary))];
        if (tags.Length != Count)
        {
            throw new InvalidOperationException($"A primary owns fewer than {PerPrimary} segments.");
        }

        var tenants = new Tenants(tags, listLength, coldBytes / PerPrimary / ColdValueBytes, loops);
        var value = new string('v', ValueBytes);
        for (var tenant = 0; tenant < Count; tenant++)
        {
            var pairs = Enumerable.Range(0, Values)
                .Select(key => new KeyValuePair<RedisKey, RedisValue>(tenants.Value(tenant, key), value));
            await client.GetDatabase().StringSetAsync([.. pairs]);
            foreach (var elements in Enumerable.Range(0, listLength).Select(index => (RedisValue)Element(index)).Chunk(1000))
            {
                await client.GetDatabase().ListRightPushAsync(tenants.List(tenant), elements);
            }
        }

        // Random text, so that compression cannot make a move cheaper than it is with real data.
        var (random, bytes) = (new Random(3), new byte[ColdValueBytes * 3 / 4]);
        KeyValuePair<RedisKey, RedisValue> ColdPair(RedisKey key)
        {
            random.NextBytes(bytes);
            return new(key, Convert.ToBase64String(bytes));
        }

        foreach (var keys in tenants.ColdBatches())
        {
            await client.GetDatabase().StringSetAsync(Array.ConvertAll(keys, ColdPair));
        }

        return tenants;
    }

    /// <summary>The index of the primary on which a tenant starts.</summary>
    public static int HomeOf(int tenant) => tenant / PerPrimary;

    /// <summary>Each tenant's share of its primary's load.</summary>
    public static double[] Shares(bool skew)
    {
        double[] weights = [.. Enumerable.Range(1, PerPrimary).Select(rank => skew ? 1 / Math.Sqrt(rank) : 1)];
        return [.. weights.Select(weight => weight / weights.Sum())];
    }

    /// <summary>The segments of the tenants that start on a primary.</summary>
    public IEnumerable<int> SegmentsOn(int primary) => tags.Skip(primary * PerPrimary).Take(PerPrimary).Select(SegmentOf);

    public string Value(int tenant, int key) => $"{tags[tenant]}v{key}";

    public string Counter(int tenant, int key) => $"{tags[tenant]}c{key}";

    /// <summary>The command of a read. A search is for the list's last element.</summary>
    public string[] Read(int tenant, int key) =>
        script is not null ? ["EVAL_RO", script, "1", Value(tenant, key)]
        : listLength > 0 ? ["LPOS", List(tenant), Element(listLength - 1)]
        : ["GET", Value(tenant, key)];

    /// <summary>Reads everything back. Returns the acknowledged increments that the counters lack, plus the missing values.</summary>
    /// <param name="acknowledged">Per tenant and counter, the increments that were acknowledged.</param>
    public async Task<long> CountLostAsync(PeakCluster cluster, long[,] acknowledged)
    {
        await using var client = await cluster.ConnectAsync();
        var lost = 0L;
        for (var tenant = 0; tenant < Count; tenant++)
        {
            Task<RedisValue[]> ReadAsync(int keys, Func<int, int, string> name) =>
                client.GetDatabase().StringGetAsync([.. Enumerable.Range(0, keys).Select(key => (RedisKey)name(tenant, key))]);
            lost += (await ReadAsync(Counters, Counter))
                .Select((stored, key) => Math.Max(0, acknowledged[tenant, key] - (long)stored)).Sum();
            lost += (await ReadAsync(Values, Value)).Count(stored => stored.Length() != ValueBytes);
            lost += listLength - await client.GetDatabase().ListLengthAsync(List(tenant));
        }

        foreach (var keys in ColdBatches())
        {
            lost += (await client.GetDatabase().StringGetAsync(keys)).Count(stored => stored.Length() != ColdValueBytes);
        }

        return lost;
    }

    private static string Element(int index) => $"e{index:00000}";

    private string List(int tenant) => $"{tags[tenant]}list";

    // Each batch lies in one slot.
    private IEnumerable<RedisKey[]> ColdBatches() => tags.Take(PerPrimary)
        .SelectMany(tag => Enumerable.Range(0, coldValues).Select(key => (RedisKey)$"{tag}x{key}").Chunk(ColdBatch));

    private static int SegmentOf(string tag) => Slot.Of(Encoding.ASCII.GetBytes(tag)) / SlotsPerSegment;
}
