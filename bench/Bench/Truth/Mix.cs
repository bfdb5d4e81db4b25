namespace ShardConsole.Bench;

/// <summary>One client's requests, with Poisson arrivals.</summary>
/// <param name="Primary">The primary, 0..2, that owns its key at the start.</param>
/// <param name="Command">Its words, with KEY for the tenant's key. Without one, it always goes to that primary.</param>
internal sealed record Tenant(int Primary, double PerSecond, params string[] Command)
{
    public const string Key = "KEY";

    /// <summary>Requests per round trip.</summary>
    public int Depth { get; init; } = 1;

    public bool ReadsReplica { get; init; }

    /// <summary>A script that creates its key in 100 calls, which ARGV[1] numbers. Our nodes limit the writes of one.</summary>
    public string Create { get; init; } = "redis.call('SET', KEYS[1], string.rep('v', 100))";
}

/// <summary>A load that makes the first primary, or its replica, the busiest server.</summary>
internal sealed record Mix(string Name, IReadOnlyList<Tenant> Tenants)
{
    private const string List = "for i = 1, 400 do redis.call('RPUSH', KEYS[1], 'element') end";
    private const string Hash = "for i = 1, 1000 do redis.call('HSET', KEYS[1], 1000 * ARGV[1] + i, string.rep('v', 80)) end";

    private static readonly Tenant[] Others = [Get(1, 300), Get(2, 300)];

    public static readonly IReadOnlyList<Mix> All =
    [
        new("plain", [Get(0, 1600), new(0, 800, "SET", Tenant.Key, new string('v', 100)), Get(0, 530), Get(0, 400), .. Others]),
        new("pipelined",
        [
            Get(0, 7300) with { Depth = 16 }, Get(0, 2300),
            Get(0, 275) with { Create = "redis.call('SET', KEYS[1], string.rep('v', 20000))" }, .. Others,
        ]),
        new("keyless", [new(0, 340, "CLUSTER", "NODES"), Get(0, 150), Get(0, 150), .. Others]),
        new("replicas", [.. new[] { 1200, 900, 700, 500 }.Select(rate => Get(0, rate) with { ReadsReplica = true }), .. Others]),
        new("big-key", [new(0, 1, "HGETALL", Tenant.Key) { Create = Hash }, Get(0, 700), Get(0, 500), .. Others]),
        new("throttled", [Search(0, 260), Search(0, 200), Search(0, 140), Search(0, 100), Search(1, 100), Search(2, 120), Search(2, 120)])
        {
            ThrottlesThird = true,
        },
        new("half-core", [Search(0, 1100), Search(0, 600), Search(0, 400), Get(0, 1000), .. Others]),
    ];

    /// <summary>The third primary gets a quota below its demand, which the control plane is not told.</summary>
    public bool ThrottlesThird { get; init; }

    /// <summary>Our nodes read their quota themselves, and announce no replicas while all of them lead.</summary>
    public bool AppliesToNodes => !ThrottlesThird && !Tenants[0].ReadsReplica;

    private static Tenant Get(int primary, double perSecond) => new(primary, perSecond, "GET", Tenant.Key);

    private static Tenant Search(int primary, double perSecond) => new(primary, perSecond, "LPOS", Tenant.Key, "missing") { Create = List };
}
