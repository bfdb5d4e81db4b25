using System.Text;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Server;

public sealed class StatisticsTests : ToolsNode
{
    private static readonly CommandSpec Get = CommandTable.Default.Find("get"u8)!;

    [Fact]
    public async Task Calls_are_counted_as_executed_failed_or_rejected_and_errors_by_their_code()
    {
        await using var client = Join();
        await WriteAsync(client, "SET a x", commitMs: 3);
        foreach (var command in (string[])["GET a", "GET", "INCR a", "PFCOUNT a", "MGET a b", "NOSUCH", "SELECT 1", "EXPIRE a x"])
        {
            await client.CallAsync(command);
        }

        Replica.Refuses = ProposalOutcome.OutOfMemory;
        await client.CallAsync("SET a y");

        var lines = (await client.CallAsync("INFO commandstats errorstats")).Split("\r\n");
        Assert.Equal(
            [
                "cmdstat_expire:calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=1",
                "cmdstat_get:calls=1,usec=0,usec_per_call=0.00,rejected_calls=1,failed_calls=0",
                "cmdstat_incr:calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=1",
                "cmdstat_mget:calls=0,usec=0,usec_per_call=0.00,rejected_calls=1,failed_calls=0",
                "cmdstat_pfcount:calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=1",
                "cmdstat_ping:calls=9,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=0",
                "cmdstat_select:calls=1,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=1",
                "cmdstat_set:calls=1,usec=3000,usec_per_call=3000.00,rejected_calls=1,failed_calls=0",
                "errorstat_CROSSSLOT:count=1", "errorstat_ERR:count=5", "errorstat_OOM:count=1", "errorstat_WRONGTYPE:count=1",
            ],
            lines.Where(line => line.Contains("stat_", StringComparison.Ordinal)));
        Assert.Contains("total_error_replies:8\r\n", await client.CallAsync("INFO"), StringComparison.Ordinal);
        Assert.DoesNotContain("cmdstat_", await client.CallAsync("INFO"), StringComparison.Ordinal);

        await client.CallAsync("CONFIG RESETSTAT");
        Assert.Equal(["config|resetstat", "ping"], Services.Observer.Commands.Read().Keys);
        Assert.Empty(Services.Observer.Errors.Read());
    }

    [Fact]
    public async Task Percentiles_and_the_histogram_bound_the_durations_from_above()
    {
        await using var client = Join();
        foreach (var ms in (int[])[1, 1, 1, 50])
        {
            await WriteAsync(client, "SET a 1", ms);
        }

        var info = await client.CallAsync("INFO latencystats");
        Assert.Contains("latency_percentiles_usec_set:p50=1024.000,p99=57344.000,p99.9=57344.000\r\n", info, StringComparison.Ordinal);
        Assert.Equal("set calls :4 histogram_usec :1024 :3 :65536 :4", Words(await client.CallAsync("LATENCY HISTOGRAM SET nosuch")));
    }

    [Fact]
    public void No_count_is_lost_between_threads_or_when_one_ends()
    {
        var stats = new CommandStats(microsPerTick: 1);
        for (var wave = 0; wave < 3; wave++)
        {
            var threads = Enumerable.Range(0, 4).Select(_ => new Thread(() =>
            {
                for (var i = 0; i < 10_000; i++)
                {
                    stats.Count(Get, ticks: 2, micros: 2, failed: false, replyBytes: 0);
                }
            })).ToList();
            threads.ForEach(thread => thread.Start());
            threads.ForEach(thread => thread.Join());
        }

        Assert.Equal((120_000L, 240_000.0), (stats.Read()["get"].Calls, stats.Read()["get"].Micros));
    }

    [Fact]
    public void The_slow_log_keeps_a_write_whose_buffer_is_reused()
    {
        var (log, session) = (new SlowLog(), new ClientSession(1, "a:1", "b:2", default));
        log.Resize(2);
        var buffer = new byte[64];
        foreach (var key in (string[])["a long key", "b", "c"])
        {
            new CommandEncoder().Add("DEL"u8).Add(Encoding.ASCII.GetBytes(key)).CopyTo(buffer);
            log.Add(buffer.AsSpan(0, 7 + key.Length), 0, 0, session);
        }

        Assert.Equal(["c"u8.ToArray(), "b"u8.ToArray()], log.Newest(10).Select(command => command.Arguments[1]));
    }

    [Fact]
    public void Counting_allocates_nothing_even_when_every_write_is_slow()
    {
        var (observer, session) = (new CommandObserver(Clock), new ClientSession(1, "a:1", "b:2", default));
        var command = new CommandEncoder().Add("SET"u8).Add("a"u8).Add("1"u8).ToArray();
        long Allocated()
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var i = 0; i < 1000; i++)
            {
                observer.Executed(Get, 1, "$1"u8);
                observer.Written(Get, command, wasApplied: true, Clock.TimestampFrequency, "+OK"u8, 5, session);
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Allocated();
        Assert.Equal(0, Allocated());
    }

    [Fact]
    public void Invented_error_codes_are_bounded_and_cannot_break_a_line_of_INFO()
    {
        var errors = new ErrorStats();
        errors.Count("-a:b c\r\n"u8);
        for (var i = 0; i < 1000; i++)
        {
            errors.Count(Encoding.ASCII.GetBytes($"-CODE{i} text\r\n"));
        }

        Assert.Equal((ErrorStats.MaxCodes, 1001L), (errors.Read().Count, errors.Read().Sum(error => error.Value)));
        Assert.DoesNotContain(errors.Read(), error => error.Key.Contains(':', StringComparison.Ordinal));
    }

    [Fact]
    public void Rates_cover_the_last_period_and_survive_a_reset()
    {
        var samples = new SampledStats(Clock);
        Traffic After(int seconds, Traffic totals)
        {
            Clock.Advance(TimeSpan.FromSeconds(seconds));
            samples.Sample(totals);
            return samples.PerSecond;
        }

        Assert.Equal(new Traffic(50, 100, 150), After(2, new Traffic(100, 200, 300)));
        Assert.Equal(new Traffic(0, 0, 0), After(1, new Traffic(100, 200, 300)));
        Assert.Equal(new Traffic(7, 8, 9), After(1, new Traffic(7, 8, 9)));
    }

    [Fact]
    public async Task The_slow_log_holds_the_newest_slow_commands_but_not_those_that_waited_behind_them()
    {
        await using var client = Join();
        await client.CallAsync("CLIENT SETNAME app");
        await client.CallAsync("CONFIG SET slowlog-max-len 2");
        await WriteAsync(client, "SET a dropped", 10);
        await WriteAsync(client, "SET a fast", 9);
        await WriteAsync(client, "SET a 1\r\nGET a", 20, "+OK\r\n$1\r\n1\r\n");
        await WriteAsync(client, $"SET a {new string('v', 3000)}", 30);

        Assert.Equal(
            $":2 :1000000000 :30000 SET a {new string('v', 128)}... (2872 more bytes) 10.9.9.9:5 app"
                + " :1 :1000000000 :20000 SET a 1 10.9.9.9:5 app",
            Words(await client.CallAsync("SLOWLOG GET")));
        Assert.Equal(":2 +OK :0", Words(await client.CallAsync("SLOWLOG LEN\r\nSLOWLOG RESET\r\nSLOWLOG LEN")));
    }

    [Theory]
    [InlineData("AUTH default secret", "AUTH (redacted) (redacted)")]
    [InlineData("HELLO 2 AUTH default secret SETNAME x", "HELLO 2 AUTH (redacted) (redacted) SETNAME x")]
    [InlineData("CONFIG SET requirepass secret", "CONFIG SET requirepass (redacted)")]
    [InlineData("EXISTS a a a a a a a a a a a a a a a a a a a a a a a a a a a a a a a a", "a a ... (2 more arguments)")]
    public async Task The_slow_log_hides_passwords_and_cuts_long_commands(string command, string shown)
    {
        await using var client = Join();
        await client.CallAsync("CONFIG SET slowlog-log-slower-than 0");
        await client.CallAsync(command);

        Assert.Contains(shown + " 10.9.9.9:5", Words(await client.CallAsync("SLOWLOG GET")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Latency_keeps_the_longest_spike_of_each_second_once_it_is_enabled()
    {
        await using var client = Join();
        await WriteAsync(client, "SET a 1", 1000);
        await client.CallAsync("CONFIG SET latency-monitor-threshold 100");
        foreach (var ms in (int[])[200, 500, 100, 99, 150])
        {
            await WriteAsync(client, "SET a 1", ms);
        }

        Assert.Equal(":1000000001 :500 :1000000002 :150", Words(await client.CallAsync("LATENCY HISTORY command")));
        Assert.Equal("command :1000000002 :150 :500", Words(await client.CallAsync("LATENCY LATEST")));
        Assert.Equal(":1 :0", Words(await client.CallAsync("LATENCY RESET\r\nLATENCY RESET\r\nLATENCY LATEST")));
    }
}
