using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

/// <summary>A server with a maxmemory of 200 MB, and 50 MB of "user:" keys.</summary>
public sealed class MemoryMeterTests
{
    private const long Megabyte = 1_000_000;

    private readonly MemoryMeter meter = new();
    private readonly Random random = new(1);
    private int polls;

    [Fact]
    public void A_minute_of_growth_predicts_nothing_a_quarter_of_an_hour_ahead() =>
        Assert.Null(Enumerable.Range(0, 13).Select(poll => Poll(jobs: poll / 2)).ToList()[^1].FullAt);

    [Fact]
    public void A_static_prefix_does_not_grow_while_more_of_it_is_sampled()
    {
        var memory = Enumerable.Range(0, 13).Select(poll => Poll(jobs: 80, missed: 72 - (6 * poll))).ToList()[^1];

        Assert.All(memory.Causes, cause => Assert.Null(cause.BytesPerSecond));
    }

    [Fact]
    public void A_server_without_keys_has_no_data()
    {
        var lines = NodeEntry.ParseAll($"{new string('a', 40)} :0@0 myself,master - 0 0 0 connected");
        var now = new NodeSnapshot(new("a", 1), default, new ServerInfo("used_memory:9000000"), true, lines, new(default, default));

        var part = Assert.Single(MemoryAccount.Read(new Server(lines[0], "a:1", now), []).Parts, part => part.Bytes > 0);

        Assert.Equal((MemoryKind.Other, 9_000_000), (part.Kind, part.Bytes));
    }

    [Fact]
    public void The_tracking_table_is_no_data()
    {
        var memory = Poll(fields: "used_memory:85000000 tracking_total_keys:225000 tracking_total_items:225000");

        Assert.Equal(29_250_000, memory.Causes.Single(cause => cause.Kind == MemoryKind.Tracking).Bytes);
        Assert.Equal(3_000_000, MemoryAccount.Dataset(new("used_memory_dataset:25000000\ntracking_total_keys:200000")));
    }

    [Theory]
    [InlineData(150)]
    [InlineData(51)]
    public void Replies_that_share_a_value_are_no_buffers(int counted)
    {
        var fields = $"valkey_version:9.1.0 used_memory:55000000 used_memory_overhead:{counted}900000 mem_clients_normal:{counted}000000";

        var memory = Poll(fields: fields);

        Assert.Equal("user:", memory.Causes[0].Name);
        Assert.True(MemoryAccount.OverstatesBuffers(new(fields.Replace(' ', '\n')), memory));
    }

    [Fact]
    public void A_small_prefix_that_grows_comes_first_with_the_time_of_the_limit()
    {
        var memory = Enumerable.Range(0, 21).Select(poll => Poll(jobs: 2 * poll)).ToList()[^1];

        var growing = Assert.Single(memory.Causes, cause => cause.BytesPerSecond > 0);
        Assert.Equal(("job:", growing), (growing.Name, memory.Causes[0]));
        Assert.Equal(100 + (105 / 0.4), (memory.FullAt!.Value - DateTimeOffset.UnixEpoch).TotalSeconds, 1.0);
    }

    [Theory]
    [InlineData(40, "Prefix")]
    [InlineData(60, "ClientBuffers")]
    public void Buffers_outrank_a_growing_prefix_once_they_hold_a_quarter_of_the_limit(long buffers, string first)
    {
        var memory = Enumerable.Range(0, 21).Select(poll => Poll(jobs: 2 * poll, buffers)).ToList()[^1];

        Assert.Equal(first, $"{memory.Causes[0].Kind}");
    }

    [Fact]
    public void A_growing_prefix_stays_first_when_one_sample_misses_much_of_it()
    {
        var memory = Enumerable.Range(0, 21).Select(poll => Poll(jobs: 2 * poll, missed: poll == 20 ? 12 : 0)).ToList()[^1];

        Assert.Equal("job:", memory.Causes[0].Name);
    }

    [Fact]
    public void Neither_a_bulk_load_nor_noisy_samples_are_growth() => Assert.All(Enumerable.Range(0, 400), poll =>
        Assert.DoesNotContain(Poll(jobs: poll < 100 ? 0 : 40).Causes, cause => cause.BytesPerSecond > 0));

    [Fact]
    public void Client_buffers_are_named_and_no_move_is_advised()
    {
        var memory = Poll(buffers: 120);

        Assert.Equal((MemoryKind.ClientBuffers, false), (memory.Causes[0].Kind, memory.Causes[0].MoveHelps));
        Assert.Contains("CLIENT LIST", MemoryAccount.BufferTrouble(new("maxmemory:64\nmem_clients_normal:50")), StringComparison.Ordinal);
        Assert.Null(MemoryAccount.BufferTrouble(new("maxmemory:64\nmem_clients_normal:5")));
    }

    [Theory]
    [InlineData(200, "Fragmentation")]
    [InlineData(4000, "Prefix")]
    public void Fragmentation_comes_first_only_where_the_container_is_the_nearer_limit(long container, string first)
    {
        var memory = Poll(gaps: 130, container: container);

        Assert.Equal((first, 185 * Megabyte), ($"{memory.Causes[0].Kind}", memory.Causes.Sum(cause => cause.Bytes)));
    }

    [Fact]
    public void A_server_above_its_maxmemory_is_full_now_whatever_else_grows()
    {
        var memory = Enumerable.Range(0, 11).Select(poll => Poll(jobs: 160, gaps: 2 * poll)).ToList()[^1];

        Assert.EndsWith("; full now", MemoryText.Totals(memory), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(40, 4000, false)]
    [InlineData(50, 4000, true)]
    [InlineData(40, 150, true)]
    public void Steady_memory_gets_remedies_only_above_half_of_a_limit(long jobs, long container, bool hasRemedies) =>
        Assert.Equal(hasRemedies, Poll(jobs, container: container).Causes.Any(cause => cause.Remedy.Length > 0));

    private MemoryExplanation Poll(
        long jobs = 0, long buffers = 0, long gaps = 0, long container = 4000, long missed = 0, string fields = "")
    {
        var used = Megabyte * (55 + jobs + buffers);
        var info = new ServerInfo(
            $"maxmemory:{200 * Megabyte}\nused_memory:{used}\nused_memory_rss:{used + (Megabyte * gaps)}\n"
            + $"mem_clients_normal:{Megabyte * buffers}\n{fields.Replace(' ', '\n')}");
        var lines = NodeEntry.ParseAll($"{new string('a', 40)} :0@0 myself,master - 0 0 0 connected");
        var now = new NodeSnapshot(new("a", 1), DateTimeOffset.UnixEpoch.AddSeconds(5 * polls++), info, true, lines, new(default, default));
        MemoryCause[] stored =
        [
            new(MemoryKind.Prefix, Megabyte * (random.Next(48, 53) + missed)) { Name = "user:" },
            new(MemoryKind.Prefix, Megabyte * (jobs - missed)) { Name = "job:" },
        ];
        var server = new Server(lines[0], "a:1", now) { Stated = new("*") { MemoryBytes = Megabyte * container } };
        meter.Add(MemoryAccount.Read(server, stored));
        return meter.Latest!;
    }
}
