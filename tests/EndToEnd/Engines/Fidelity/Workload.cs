using System.Collections.Concurrent;
using System.Globalization;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines.Fidelity;

/// <summary>How a client wraps its commands.</summary>
internal enum CallForm
{
    Alone,
    Transaction,

    /// <summary>EVAL without a shebang, which may also touch a second slot.</summary>
    Script,
    ShebangScript,
    Function,

    /// <summary>A transaction of commands, scripts and functions.</summary>
    Mixed,
}

/// <summary>One client of a cluster. It owns the keys of two slots, follows redirects, and records each acknowledged write.</summary>
internal sealed class Workload(EngineCluster cluster, FuzzCase drawn, CommandDrawer drawer, Random random, int[] slots) : IDisposable
{
    /// <summary>Runs the commands in its arguments, each after its number of words, and returns their replies.</summary>
    private const string Interpreter = "local replies, at = {}, 1 while at <= #ARGV do local count = tonumber(ARGV[at]) "
        + "replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, at + count)) at = at + count + 1 end return replies";

    public const string Library = $"#!lua name=fuzz\nredis.register_function('run', function(KEYS, ARGV) {Interpreter} end)";

    private const int MostRedirects = 10_000;

    private readonly ConcurrentQueue<Write> log = [];
    private RespConnection? connection;
    private long calls;

    public IReadOnlyCollection<Write> Log => log;

    /// <summary>The requests that have been answered so far.</summary>
    public long Calls => Interlocked.Read(ref calls);

    /// <summary>Gives the slot a key of each type on either side of the size at which Redis changes its way to copy one.</summary>
    public async Task PopulateAsync()
    {
        foreach (var number in (int[])[0, 1])
        {
            string Key(string group) => CommandDrawer.Key(slots[0], group, number);
            var size = number == 0 && drawn.HasLargeKeys ? 600 : 5;
            string[] values = [.. Enumerable.Range(0, size).Select(i => i.ToString(CultureInfo.InvariantCulture))];
            string[] pairs = [.. values.SelectMany(value => new[] { value, value })];
            List<string[]> commands =
            [
                ["set", Key("string"), "1"], ["rpush", Key("list"), .. values], ["sadd", Key("set"), .. values],
                ["zadd", Key("sorted-set"), .. pairs], ["hset", Key("hash"), .. pairs], ["pfadd", Key("hyperloglog"), .. values],
                ["geoadd", Key("geo"), "1", "1", "1", "2", "2", "a"],
                .. values.Select(value => new[] { "xadd", Key("stream"), "*", "f", value }),
            ];
            if (drawn.Commands.Any(command => command.Name is "xreadgroup" or "xclaim"))
            {
                commands.Add(["xgroup", "create", Key("stream"), "g0", "0"]);
                commands.Add(["xreadgroup", "GROUP", "g0", "a", "COUNT", "4", "STREAMS", Key("stream"), ">"]);
            }

            foreach (var database in Enumerable.Range(0, drawn.Databases))
            {
                await SendAsync(database, [.. commands.Select(command => new Call(CallForm.Alone, [command]))], isTransaction: false);
            }
        }
    }

    /// <summary>Uses every command and form, so that the server's statistics show the whole workload before the move.</summary>
    public async Task WarmUpAsync()
    {
        Call[] each = [.. drawn.Commands.Select(command => new Call(CallForm.Alone, [drawer.Draw(command, slots[0])]))];
        await SendAsync(0, each, isTransaction: false);
        for (var i = 0; i < 60; i++)
        {
            await StepAsync(drawn.Forms[i % drawn.Forms.Length]);
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(2));
        while (!stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None))
        {
            await StepAsync(drawn.Forms[random.Next(drawn.Forms.Length)]);
        }
    }

    public void Dispose() => connection?.Dispose();

    private static string? Redirect(IEnumerable<RespReply> replies) =>
        replies.FirstOrDefault(reply => reply.IsError && reply.Text!.StartsWith("MOVED", StringComparison.Ordinal))?.Text;

    private Task StepAsync(CallForm form)
    {
        var database = random.Next(drawn.Databases);
        Call[] Several(Func<CallForm> kind) => [.. Enumerable.Range(0, random.Next(2, 5)).Select(_ => DrawCall(kind()))];
        CallForm[] parts = [CallForm.Alone, CallForm.Alone, CallForm.Script, CallForm.ShebangScript, CallForm.Function];
        return form switch
        {
            CallForm.Transaction => SendAsync(database, Several(() => CallForm.Alone), isTransaction: true),
            CallForm.Mixed => SendAsync(database, Several(() => parts[random.Next(parts.Length)]), isTransaction: true),
            _ => SendAsync(database, [DrawCall(form)], isTransaction: false),
        };
    }

    private Call DrawCall(CallForm form)
    {
        string[] Command()
        {
            var slot = form == CallForm.Script && random.Next(5) == 0 ? slots[1] : slots[0];

            // Keys that expire during the move. They are not compared, but the move's count of keys has to allow for them.
            if (drawn.HasExpiringKeys && random.Next(10) == 0)
            {
                return ["set", $"{EngineCluster.Key(slot, 1)}:{random.Next(1000)}", "1", "PX", $"{random.Next(1, 300)}"];
            }

            return drawer.Draw(drawn.Commands[random.Next(drawn.Commands.Count)], slot);
        }

        return new Call(form, [.. Enumerable.Range(0, form == CallForm.Alone ? 1 : random.Next(1, 4)).Select(_ => Command())]);
    }

    private async Task SendAsync(int database, Call[] request, bool isTransaction)
    {
        List<string[]> commands = [.. request.Select(call => call.Words(EngineCluster.Key(slots[0])))];
        var replies = await ExchangeAsync(database, isTransaction ? [["MULTI"], .. commands, ["EXEC"]] : commands);
        foreach (var (call, reply) in request.Zip(isTransaction ? replies[^1].Items : replies))
        {
            foreach (var (words, result) in call.Commands.Zip(call.Form == CallForm.Alone ? [reply] : reply.Items))
            {
                Record(new Write(database, words, result));
            }
        }

        Interlocked.Increment(ref calls);
    }

    private void Record(Write write)
    {
        var hasTimedOut = write.Reply.Text is null
            && drawn.Commands.Any(command => command.IsBlocking && command.Name == write.Words[0] && command.Group != "stream");
        if (write.Reply.IsError || hasTimedOut)
        {
            return;
        }

        if (write is { Words: ["xadd", var key, ..], Reply.Text: { } id })
        {
            drawer.Remember(key, id);
        }

        log.Enqueue(write);
    }

    private async Task<RespReply[]> ExchangeAsync(int database, List<string[]> commands)
    {
        List<string[]> select = drawn.Databases > 1 ? [["SELECT", $"{database}"]] : [];
        connection ??= await (await cluster.OwnerOfAsync(slots[0])).ConnectAsync();
        for (var attempt = 0; attempt < MostRedirects; attempt++)
        {
            var replies = await connection.PipelineAsync([.. select, .. commands]);
            if (Redirect(replies) is not { } redirect)
            {
                return replies[select.Count..];
            }

            connection.Dispose();
            connection = await cluster.Servers.Single(server => redirect.EndsWith(server.Name, StringComparison.Ordinal)).ConnectAsync();
        }

        throw new InvalidOperationException($"Slot {slots[0]} was redirected {MostRedirects} times.");
    }

    /// <summary>One command, or a script or function of several.</summary>
    private sealed record Call(CallForm Form, string[][] Commands)
    {
        public string[] Words(string key)
        {
            string[] arguments = ["1", key, .. Commands.SelectMany(words => words.Prepend($"{words.Length}"))];
            return Form switch
            {
                CallForm.Script => ["EVAL", Interpreter, .. arguments],
                CallForm.ShebangScript => ["EVAL", $"#!lua\n{Interpreter}", .. arguments],
                CallForm.Function => ["FCALL", "run", .. arguments],
                _ => Commands[0],
            };
        }
    }
}

/// <summary>An acknowledged command with its reply.</summary>
internal sealed record Write(int Database, string[] Words, RespReply Reply)
{
    /// <summary>As in INFO commandstats.</summary>
    public string Name => Words[0] == "xgroup" ? $"xgroup|{Words[1]}" : Words[0];

    /// <summary>A command with the same effect on another server. Where the cluster has made a choice, its reply tells which.</summary>
    public string[] ForReplay()
    {
        if (Words is ["spop", var key, ..])
        {
            string[] members = Reply.Kind == '*' ? Reply.Texts() : [Reply.Text ?? ""];
            return ["srem", key, "", .. members];
        }

        if (Words is ["xadd", ..] && Reply.Text is { } id)
        {
            // An explicit id cannot be combined with a producer's id, and is itself refused when it is repeated.
            var words = Words.Select(word => word == "*" ? id : word).ToList();
            if (words.FindIndex(word => word is "IDMP" or "IDMPAUTO") is >= 0 and var at)
            {
                words.RemoveRange(at, words[at] == "IDMP" ? 3 : 2);
            }

            return [.. words];
        }

        // A standalone server has no other client that would make it notice the timeout soon.
        return Array.IndexOf(Words, "BLOCK") is >= 0 and var block ? [.. Words[..block], .. Words[(block + 2)..]] : Words;
    }
}
