using System.Globalization;
using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>A node and a Redis that must hold the same data. A command's words may be strings, numbers, or sequences of words.</summary>
internal sealed class ServerPair(TestClient node, ReferenceServer redis)
{
    private const int ShownCommands = 12;

    private readonly Queue<string> recent = new();

    /// <summary>The last commands, for a failure's message.</summary>
    public string History => string.Join('\n', recent);

    /// <summary>Sends a command to both, and requires equal replies.</summary>
    public Task<Reply> SameAsync(params object[] words) => SameAsync(reply => reply, words);

    /// <summary>The same, in any order of the reply's parts.</summary>
    /// <param name="group">How many parts stay together: 2 for fields with values.</param>
    public Task<Reply> SameUnorderedAsync(int group, params object[] words) => SameAsync(reply => reply.Sorted(group), words);

    /// <summary>The same, after removing what may differ. Returns the node's own reply.</summary>
    public async Task<Reply> SameAsync(Func<Reply, Reply> normalize, params object[] words)
    {
        var actual = await NodeAsync(words);
        Assert.Equal(normalize(Redis(words)).ToString(), normalize(actual).ToString());
        return actual;
    }

    public async Task<Reply> NodeAsync(params object[] words)
    {
        var shown = Flatten(words).Take(12).Select(word => word.Length > 40 ? $"{word[..20]}({word.Length})" : $"'{word}'");
        recent.Enqueue(string.Join(' ', shown));
        _ = recent.Count > ShownCommands && recent.TryDequeue(out _);
        using var replies = new StringReader(await node.CallAsync(Request(words)));
        var reply = Reply.Read(replies);
        Assert.Equal("", await replies.ReadToEndAsync());
        return reply;
    }

    public Reply Redis(params object[] words) => redis.Call(Request(words));

    /// <summary>Runs HSCAN, SSCAN or ZSCAN to its end on both, and requires the same elements.</summary>
    public async Task SameScanAsync(int group, string command, string key, params object[] options)
    {
        var expected = await ScanAsync(cursor => Task.FromResult(Redis(command, key, cursor, options)), group);
        Assert.Equal(expected, await ScanAsync(cursor => NodeAsync(command, key, cursor, options), group));
    }

    private static async Task<string> ScanAsync(Func<string, Task<Reply>> step, int group)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        var cursor = "0";
        do
        {
            var reply = await step(cursor);
            if (reply.IsError)
            {
                return reply.ToString();
            }

            found.UnionWith(reply.Items[1].Items.Chunk(group).Select(parts => string.Join<Reply>(' ', parts)));
            cursor = reply.Items[0].Text;
        }
        while (cursor != "0");

        return string.Join('\n', found);
    }

    private static string Request(object[] words)
    {
        var all = Flatten(words).ToList();
        return $"*{all.Count}\r\n{string.Concat(all.Select(word => $"${word.Length}\r\n{word}\r\n"))}";
    }

    private static IEnumerable<string> Flatten(object word) => word is System.Collections.IEnumerable words and not string
        ? words.Cast<object>().SelectMany(Flatten)
        : [Convert.ToString(word, CultureInfo.InvariantCulture)!];
}
