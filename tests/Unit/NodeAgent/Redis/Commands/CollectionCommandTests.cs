using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

/// <summary>What a comparison with a standalone Redis cannot show.</summary>
public sealed class CollectionCommandTests : OneNodeScript
{
    [Theory]
    [InlineData("HSET k z 1 a 2 m 3;HDEL k z;HSET k z 4;HKEYS k", "*3 $1 a $1 m $1 z")]
    [InlineData("SADD k 10 -2 3;SMEMBERS k", "*3 $2 -2 $1 3 $2 10")]
    [InlineData("SADD k 10 -2 3;OBJECT ENCODING k", "$6 intset")]
    [InlineData("SADD k 10 a;OBJECT ENCODING k", "$9 hashtable")]
    [InlineData("HSET k a 1;OBJECT ENCODING k", "$8 listpack")]
    [InlineData("SORT k BY weight:*", "-ERR BY option of SORT denied in Cluster mode.")]
    [InlineData("SORT k GET #", "-ERR GET option of SORT denied in Cluster mode.")]
    [InlineData("SORT a STORE b", "-CROSSSLOT Keys in request don't hash to the same slot")]
    [InlineData("SINTERCARD 2 a b", "-CROSSSLOT Keys in request don't hash to the same slot")]
    [InlineData("SADD k a;SRANDMEMBER k -2000000", "-ERR value is out of range, a negative count must be at least -1048576")]
    public async Task The_last_command_gets_this_reply(string commands, string expected)
    {
        await using var client = Connect();
        var reply = "";
        foreach (var command in commands.Split(';'))
        {
            reply = await client.CallAsync(command);
        }

        Assert.Equal(expected, reply.TrimEnd().Replace("\r\n", " ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_read_that_is_too_long_for_a_socket_thread_returns_everything_and_memory_usage_counts_the_pages()
    {
        await using var client = Connect();
        for (var i = 0; i < 40; i++)
        {
            await client.CallAsync($"HSET k field{i} {new string('v', 10_000)}");
        }

        Assert.Equal(40, (await client.CallAsync("HVALS k")).Split("$10000\r\n").Length - 1);
        Assert.Matches(@"^:40\d{4}\r\n", await client.CallAsync("MEMORY USAGE k"));
    }

    [Fact]
    public void Every_write_that_can_create_a_collection_waits_for_the_clusters_level() => Assert.All(
        CommandTable.Default.All.Where(spec => spec.Write is not null && (spec.Group is "hash" or "set" || spec.Name == "sort")),
        spec => Assert.Equal(CollectionRows.Level, spec.Level));

    [Theory]
    [InlineData(CollectionRows.MaxArgumentBytes + 1, 1)]
    [InlineData(CollectionRows.MaxArgumentBytes, 4)]
    public void Elements_that_no_page_could_hold_are_refused_before_they_reach_the_log(int bytes, int members)
    {
        var (input, reply) = (GC.AllocateUninitializedArray<byte>(bytes), new ReplyBuffer());
        ArgSlice[] slices = [new(0, 4), new(0, 1), .. Enumerable.Repeat(new ArgSlice(0, bytes), members)];
        var add = CommandTable.Default.Find("SADD"u8)!;

        Assert.Null(new PrepareContext(Clock, bytes).Prepare(add, new CommandArgs(input, slices), 0, new RespWriter(reply, 2)));
        Assert.StartsWith($"-ERR argument {members + 1} exceeds", System.Text.Encoding.ASCII.GetString(reply.Written));
    }

    [Fact]
    public void Distinct_picks_are_uniform_in_every_position()
    {
        var picks = Enumerable.Range(0, 5000).Select(seed => RandomPicks.Many(10, 4, (ulong)seed)).ToList();

        Assert.All(picks, ranks => Assert.Distinct(ranks));
        foreach (var position in new[] { 0, 3 })
        {
            Assert.All(Enumerable.Range(0, 10), rank => Assert.InRange(picks.Count(ranks => ranks[position] == rank), 420, 580));
        }
    }
}
