using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ClientCountersTests
{
    private const string Busy = """
        run_id:a
        total_commands_processed:2000
        evicted_keys:50
        rejected_connections:10
        master_repl_offset:900
        slave0:ip=10.0.0.2,port=6379,state=online,offset=600,lag=0
        cmdstat_get:calls=1000,usec=20000,rejected_calls=70,failed_calls=30
        cmdstat_cluster|info:calls=900,usec=900000,rejected_calls=0,failed_calls=900
        errorstat_MOVED:count=60
        latency_percentiles_usec_get:p50=10.000,p99=40.000,p99.9=900.000
        """;

    [Theory]
    [InlineData("slave", "slave", 0, true)]
    [InlineData("slave", "master", 900, true)]
    [InlineData("slave", "slave", 900, false)]
    [InlineData("master", "master", 0, false)]
    public void A_replica_is_unused_unless_it_was_read_as_one(string before, string after, int reads, bool wasUnused) => Assert.Equal(
        wasUnused, ClientCounters.Between(At(0, $"role:{before}"), At(5, $"role:{after}\nkeyspace_hits:{reads}"))!.Evidence!.WasUnused);

    [Fact]
    public void Errors_are_unknown_once_the_server_has_stopped_counting_redirects()
    {
        var now = At(10, Busy.Replace("MOVED", "ERRORSTATS_DISABLED", StringComparison.Ordinal));

        Assert.Null(ClientCounters.Between(At(0, "run_id:a"), now)!.Figures.ErrorsPerSecond);
    }

    [Fact]
    public void Redirects_and_monitoring_count_neither_as_commands_nor_as_errors() => Assert.Equal(
        new ClientFigures(100, 0.02, null, null, 4, 5, 1, 300) { RedirectsPerSecond = 6 },
        ClientCounters.Between(At(0, "run_id:a"), At(10, Busy))!.Figures);

    [Fact]
    public void The_writes_that_a_replica_applies_are_no_commands_of_clients()
    {
        var replica = At(10, $"{Busy}\nrole:slave\ncmdstat_set:calls=5000,usec=5000\nkeyspace_hits:900\nkeyspace_misses:100");

        Assert.Equal(100, ClientCounters.Between(At(0, "run_id:a"), replica)!.Figures.CommandsPerSecond);
    }

    [Fact]
    public void The_main_error_is_neither_a_redirect_nor_the_text_of_a_script()
    {
        var now = At(10, $"{Busy}\nerrorstat_WRONGTYPE:count=30\nerrorstat_ERR:count=105\nerrorstat_user=ann:count=40");

        Assert.Equal(new ErrorCount("WRONGTYPE", 30), ClientCounters.Between(At(0, "run_id:a\nerrorstat_ERR:count=99"), now)!.MainError);
    }

    [Fact]
    public void Percentiles_are_those_of_the_interval_however_long_the_server_has_been_fast()
    {
        var before = At(0, "run_id:a") with { Latency = Latency(fast: 1_000_000, slow: 0) };
        var after = At(10, Busy) with { Latency = Latency(fast: 1_000_800, slow: 200) };

        var figures = ClientCounters.Between(before, after)!.Figures;

        Assert.Equal(0.013, figures.P50Ms!.Value, precision: 6);
        Assert.Equal(7.8, figures.P99Ms!.Value, precision: 6);
    }

    [Theory]
    [InlineData(500)]
    [InlineData(20)]
    public void Percentiles_are_unknown_without_a_call_and_after_a_reset(long fast)
    {
        var before = At(0, "run_id:a") with { Latency = Latency(fast: 500, slow: 0) };

        Assert.Null(ClientCounters.Between(before, At(10, Busy) with { Latency = Latency(fast, slow: 0) })!.Figures.P99Ms);
    }

    [Fact]
    public void A_restart_is_a_gap() => Assert.Null(ClientCounters.Between(At(0, "run_id:before"), At(10, Busy)));

    private static LatencyReading Latency(long fast, long slow) => new(new(new Dictionary<long, long> { [16] = fast, [8000] = slow }));

    private static NodeSnapshot At(int seconds, string info) => new(
        new("10.0.0.1", 6379), DateTimeOffset.UnixEpoch.AddSeconds(seconds), new ServerInfo(info.ReplaceLineEndings("\r\n")), true,
        [.. NodeEntry.ParseAll($"{new string('a', 40)} 10.0.0.1:6379@16379 myself,master - 0 0 1 connected 0-16383")], null!);
}
