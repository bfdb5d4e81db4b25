using System.Text.Json;

namespace ShardConsole.Bench;

/// <summary>A trouble of the first primary whose cause is known.</summary>
/// <param name="IsRight">Judges the first cause of the server's CPU, or of its memory.</param>
internal sealed record Situation(string Name, Action<Stage> Begin, Func<JsonElement, bool> IsRight)
{
    private const string LockScript = "if redis.call('SET', KEYS[1], 'me', 'NX') then return redis.call('DEL', KEYS[1]) end return 0";

    /// <summary>Runs before the control plane starts.</summary>
    public Action<Stage> Prepare { get; init; } = _ => { };

    /// <summary>The time from its beginning to the verdict.</summary>
    public int Seconds { get; init; } = 40;

    public bool IsOfMemory { get; init; }

    /// <summary>No move relieves it, so there must be no plan.</summary>
    public bool CannotMove { get; init; }

    /// <summary>Our nodes have no DEBUG, and stop serving a client that does not read instead of buffering.</summary>
    public bool SkipsNodes { get; init; }

    /// <summary>All situations. Their keys belong to no cluster, so they only serve to choose from.</summary>
    public static IReadOnlyList<Situation> All { get; } = With((prefix, _) => [prefix]);

    /// <param name="keys">Gives names with a prefix that belong to a primary.</param>
    public static List<Situation> With(Func<string, int, IEnumerable<string>> keys) =>
        With(keys, [.. keys("post:", 0).Take(4)], [.. keys("user:", 1).Take(100)], keys("lock:", 0).First(), keys("events:", 0).First());

    public static string Text(JsonElement element, string field) => $"{element.GetProperty(field)}";

    /// <summary>Commands that put small keys into the slot of a key.</summary>
    public static IEnumerable<string[]> Fill(string key, int count, string options = "") => Enumerable.Range(0, 100).Select(part => new[]
    {
        "EVAL", $"for i = 1, {count / 100} do redis.call('SET', KEYS[1] .. i, 'v'{options}) end return 1", "1", $"small:{{{key}}}{part}:",
    });

    private static List<Situation> With(
        Func<string, int, IEnumerable<string>> keys, string[] posts, string[] foreign, string gate, string stream) =>
    [
        new("viral", stage => stage.Send(600, random => ["GET", posts[random.Next(posts.Length)]]), c => posts.Contains(Text(c, "name")))
        {
            Prepare = stage => stage.Run(posts.Select(key => new[] { "SET", key, Stage.Value })),
        },
        new("expiry", stage => stage.Run([["DEBUG", "SET-ACTIVE-EXPIRE", "1"]]), cause => Text(cause, "command") == "(expiry)")
        {
            Prepare = stage =>
            {
                stage.Run([["DEBUG", "SET-ACTIVE-EXPIRE", "0"], .. Fill(gate, 2_000_000, ", 'PX', 1000")]);
                stage.Send(500, _ => ["GET", posts[0]]);
            },
            Seconds = 20,
            SkipsNodes = true,
            CannotMove = true,
        },
        new("redirects", s => s.Send(1200, random => ["GET", foreign[random.Next(100)]]), cause => Text(cause, "command") == "(redirects)")
        {
            CannotMove = true,
        },

        // Redis charges such a script to its slot.
        new("scripts", s => s.Send(1500, _ => ["EVAL", LockScript, "1", gate]), c => Text(c, "command") == "(scripts)" || IsIn(c, gate))
        {
            Prepare = stage => stage.Send(10, _ => ["GET", gate]),
        },
        new("steady-pipeline", _ => { }, cause => cause.GetProperty("tied").GetBoolean() || IsIn(cause, posts[1]))
        {
            Prepare = stage =>
            {
                stage.Send(4800, _ => ["GET", posts[0]], depth: 16);
                stage.Send(1600, _ => ["GET", posts[1]]);
            },
        },
        new("stream", s => s.Send(300, _ => ["XADD", stream, "*", "field", new string('v', 1000)]), cause => Text(cause, "name") == stream)
        {
            Prepare = stage => stage.Run(Fill(stream, 100)),
            IsOfMemory = true,
        },
        new("leak", s => s.Send(700, r => ["SET", keys($"job:{r.Next()}", 0).First(), new('v', 1000)]), c => Text(c, "name") == "job:")
        {
            IsOfMemory = true,
        },
        new("buffers", s => s.Send(200, _ => ["GET", gate], readsReplies: false), cause => Text(cause, "kind") == "client-buffers")
        {
            Prepare = stage => stage.Run([["SET", gate, new string('v', 5000)]]),
            SkipsNodes = true,
            IsOfMemory = true,
        },
    ];

    private static bool IsIn(JsonElement cause, string key) => Text(cause, "slot") == $"{Stage.SlotOf(key)}";
}
