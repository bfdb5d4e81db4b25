using System.Threading.Channels;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Commands.Scripts;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Commands.Transactions;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>EVAL and SCRIPT; ../scripts/lua.txt covers the language. In commands and replies, | stands for the end of a line.</summary>
public sealed class EvalTests : OneNodeScript
{
    private const string Increment = "EVAL \"return redis.call('incr', KEYS[1])\" 1 a";
    private const string ShaOfOne = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";

    [Theory]
    [InlineData("EVAL \"return {KEYS[1], ARGV[1], #ARGV}\" 1 a x y", "*3|$1|a|$1|x|:2")]
    [InlineData($"SET a 5|{Increment}|INCR a|{Increment}|GET a", "+OK|:6|:7|:8|$1|8")]
    [InlineData($"MULTI|SET a 5|{Increment}|GET a|EXEC", "+OK|+QUEUED|+QUEUED|+QUEUED|*3|+OK|:6|$1|6")]
    [InlineData($"MULTI|SCRIPT LOAD \"return 1\"|EVALSHA {ShaOfOne} 0|EXEC", $"+OK|+QUEUED|+QUEUED|*2|$40|{ShaOfOne}|:1")]
    [InlineData($"EVAL \"return 1\" 1 a|EVALSHA {ShaOfOne} 1 b|SCRIPT EXISTS {ShaOfOne} x", ":1|:1|*2|:1|:0")]
    [InlineData($"EVAL \"return 1\" 0|SCRIPT FLUSH|EVALSHA {ShaOfOne} 0", ":1|+OK|-NOSCRIPT No matching script. Please use EVAL.")]
    [InlineData("EVAL \"return redis.call('incr', 'b')\" 0|GET b", ":1|$1|1")]
    [InlineData("EVAL \"return redis.pcall('get', 'b')\" 1 a", "-ERR Script attempted to access keys that do not hash to the same slot")]
    [InlineData("EVAL \"return 1\" 2 a b", $"-{Replies.CrossSlot}")]
    [InlineData("EVAL \"return 1\" 2 a", "-ERR Number of keys can't be greater than number of args")]
    [InlineData("EVAL \"return redis.pcall('flushall')\" 0", "-ERR This Redis command is not allowed from script")]
    [InlineData("EVAL_RO \"return redis.pcall('del', 'a')\" 1 a", "-ERR Write commands are not allowed from read-only scripts.")]
    [InlineData("EVAL_RO \"#!lua\\nreturn 1\" 0", "-ERR Can not execute a script with write flag using *_ro command.")]
    [InlineData("EVAL \"#!lua flags=no-cluster\\nreturn 1\" 0", "-ERR Can not run script on cluster, 'no-cluster' flag is set.")]
    [InlineData("EVAL \"#!lua flags=fast\\nreturn 1\" 0", "-ERR Unexpected flag in script shebang: fast")]
    [InlineData("EVAL \"cjson.encode_max_depth(1)\" 0|EVAL \"return cjson.encode({{1}})\" 0", "$-1|$5|[[1]]")]
    [InlineData("EVAL \"return loadstring(string.dump(function() end)) == nil\" 0", ":1")]
    [InlineData("SCRIPT KILL", "-NOTBUSY No scripts in execution right now.")]
    public async Task A_pipeline_gets_these_replies(string commands, string replies)
    {
        await using var client = Connect();

        Assert.Equal(replies, await client.PipeAsync(commands));
    }

    [Fact]
    public async Task The_writes_before_an_error_stay_as_in_Redis()
    {
        await using var client = Connect();

        Assert.Matches(@"^-ERR user_script:1: oops script: \w+, on @user_script:1\.\|:1$",
            await client.PipeAsync("EVAL \"redis.call('set', KEYS[1], 1) error('oops')\" 1 a|EXISTS a"));
    }

    [Fact]
    public async Task Scripts_that_wait_together_share_one_entry()
    {
        var holds = Channel.CreateUnbounded<SegmentHold>();
        Replica.OnHold = hold => holds.Writer.TryWrite(hold);
        await using var client = Connect();
        var kept = Keep(1);
        await client.SendAsync($"{Increment}\r\n{Increment}\r\n{Increment}\r\n");

        Replica.Decide(await holds.Reader.ReadAsync().AsTask().WaitAsync(Patience.Limit));
        await kept;
        Replica.Apply(Assert.Single(Replica.Kept));

        await client.ExpectAsync(":1\r\n:2\r\n:3\r\n");
    }

    [Fact]
    public async Task A_script_whose_hold_is_invalidated_runs_again_and_takes_effect_once()
    {
        await using var client = Connect();
        Replica.OnHold = hold =>
        {
            Replica.OnHold = null;
            hold.Decided(true);
        };

        Assert.Equal(":1|$1|1", await client.PipeAsync($"{Increment}|GET a"));
    }

    [Fact]
    public async Task An_undeclared_key_of_another_node_is_an_error_and_a_declared_one_a_redirect()
    {
        await using var client = new TestClient(Elsewhere.View(SegmentOfA, out var moved), clock: Clock);

        Assert.Equal(
            $"-ERR Script attempted to access a non local key in a cluster node|-{moved}",
            await client.PipeAsync($"EVAL \"return redis.call('get', 'a')\" 0|{Increment}"));
    }

    [Fact]
    public async Task No_script_writes_before_every_member_knows_scripts()
    {
        await using var client = Connect(new ClientProtocolOptions { HoldMs = 0 });
        View.CommandLevel = WriteBatch.Level - 1;
        var refusal = Replies.NotKnownToAll("eval");

        Assert.Equal($"-{refusal}|-{refusal}|:0", await client.PipeAsync($"{Increment}|EVAL \"redis.call('incr', 'a')\" 0|EXISTS a"));
    }

    [Theory]
    [InlineData("return redis.pcall('incr', 'a')", $"-{Replies.OutOfMemory}")]
    [InlineData("redis.call('del', 'a') return redis.pcall('incr', 'a')", ":1")]
    [InlineData("#!lua\\nreturn 1", $"-{Replies.OutOfMemory}")]
    [InlineData("#!lua flags=no-writes\\nreturn 1", ":1")]
    [InlineData("#!lua flags=allow-oom\\nreturn redis.call('incr', 'a')", ":1")]
    public async Task Over_the_memory_limit_the_flags_decide(string script, string reply)
    {
        await using var client = Connect();
        Replica.IsOutOfMemory = true;

        Assert.Equal(reply, await client.PipeAsync($"EVAL \"{script}\" 1 a"));
    }

    [Theory]
    [InlineData(null, 1)]
    [InlineData((byte)ProposalOutcome.StorageFailed, 0)]
    public async Task A_command_with_a_side_effect_runs_only_after_the_commit(byte? refusal, int runs)
    {
        var family = new Notifier();
        var table = new CommandTable([family, new Everything()]);
        var facts = new NodeFacts("127.0.0.1", 7001, "/data", 0, new string('a', 40));
        await using var client = new TestClient(new ClientServices(View, Load, table, new(), facts, Clock, new Random(1)), 1 << 20);
        Replica.Refuses = (ProposalOutcome?)refusal;

        var reply = await client.PipeAsync("EVAL \"redis.call('incr', 'a') return redis.call('notify')\" 1 a");

        Assert.Equal((runs == 1 ? ":7" : $"-{Replies.StorageFailed}", runs), (reply, family.Runs));
    }

    [Fact]
    public void The_cache_evicts_the_least_recently_used_script()
    {
        var cache = new ScriptCache(Clock, maxBytes: 2600);
        cache.Add(new Script("a", new byte[1000], null));
        cache.Add(new Script("b", new byte[1000], null));
        _ = cache.Find("A");
        cache.Add(new Script("c", new byte[1000], null));

        Assert.Equal(["a", null, "c"], new[] { "a", "b", "c" }.Select(sha => cache.Find(sha)?.Sha));
    }

    private sealed class Everything : ICommandFamily
    {
        public IEnumerable<CommandSpec> Commands => CommandTable.Default.All;
    }

    private sealed class Notifier : ICommandFamily
    {
        public int Runs { get; private set; }

        public IEnumerable<CommandSpec> Commands =>
        [
            new()
            {
                Name = "notify", Arity = 1, Group = "generic", Since = "", Summary = "",
                Preview = (_, _, reply) => Answer(reply, 7), Node = (_, _, reply) => Answer(reply, ++Runs),
            },
        ];

        private static NodeVerdict Answer(RespWriter reply, int number)
        {
            reply.Integer(number);
            return NodeVerdict.Replied;
        }
    }
}
