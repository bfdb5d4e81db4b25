namespace ShardConsole.Bench;

/// <summary>The commands that fill a type of collection and change one of its elements. Names and values have 14 to 16 bytes.</summary>
/// <param name="Element">The arguments of <paramref name="Add"/> for the element with an index.</param>
/// <param name="Change">Commands that change a key's element with an index, using a fresh number, and keep the key's size.</param>
internal sealed record CollectionType(string Name, string Add, Func<int, string[]> Element, Func<string, int, int, string[][]> Change)
{
    /// <summary>All types.</summary>
    public static IReadOnlyList<CollectionType> All { get; } =
    [
        new("hash", "HSET", i => [Member(i), Value(i)], (key, i, fresh) => [["HSET", key, Member(i), Value(fresh)]]),
        new("set", "SADD", i => [Member(i)], (key, i, _) => [["SREM", key, Member(i)], ["SADD", key, Member(i)]]),
        new("list", "RPUSH", i => [Value(i)], (key, i, fresh) => [["LSET", key, $"{i}", Value(fresh)]]),
        new("zset", "ZADD", i => [$"{i}", Member(i)], (key, i, fresh) => [["ZADD", key, $"{fresh}", Member(i)]]),
    ];

    /// <summary>Commands that create a collection.</summary>
    public IEnumerable<string[]> Fill(string key, int elements) =>
        Enumerable.Range(0, elements).Chunk(1000).Select(string[] (chunk) => [Add, key, .. chunk.SelectMany(Element)]);

    /// <summary>So many commands, an even number, that each change one random element.</summary>
    public IEnumerable<string[]> Changes(string key, int elements, int count, Random random) =>
        Enumerable.Range(0, count).SelectMany(_ => Change(key, random.Next(elements), random.Next(1_000_000))).Take(count);

    // Twelve digits, as redis-benchmark writes __rand_int__.
    private static string Member(int index) => $"m:{index:D12}";

    private static string Value(int index) => $"val:{index:D12}";
}
