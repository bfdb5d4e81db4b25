using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ServerMeterTests
{
    /// <summary>What 5,000 GETs in a poll cost.</summary>
    private const double Reader = 22;

    [Theory]
    [InlineData("expire_cycle_cpu_milliseconds", 400, 0, CommandLoad.Expiry)]
    [InlineData("errorstat_MOVED", 20_000, 20_000, CommandLoad.Redirects, Traits = ["Tier", "Slow"])]
    [InlineData("total_error_replies", 20_000, 20_000, CommandLoad.Rejected, Traits = ["Tier", "Slow"])]
    [InlineData("total_connections_received", 6600, 6600, CommandLoad.Connections, Traits = ["Tier", "Slow"])]
    [InlineData("total_forks", 1, 0, CommandLoad.Fork, Traits = ["Tier", "Slow"])]
    [InlineData("sync_full", 1, 0, CommandLoad.Sync, Traits = ["Tier", "Slow"])]
    [InlineData("evicted_keys", 100_000, 0, CommandLoad.Eviction, Traits = ["Tier", "Slow"])]
    [InlineData("active_defrag_hits", 900_000, 0, CommandLoad.Defrag, Traits = ["Tier", "Slow"])]
    [InlineData("cluster_stats_messages_received", 40_000, 0, CommandLoad.ClusterBus, Traits = ["Tier", "Slow"])]
    public void Work_without_a_key_is_named_and_hiding_its_counter_changes_no_slot(string counter, int count, int reads, string name)
    {
        foreach (var (hidden, expected) in new[] { ((string?)null, name), (counter, CommandLoad.Unexplained) })
        {
            var server = Steady(new MeteredServer { Hidden = hidden }, 5);
            for (var poll = 0; poll < 40; poll++)
            {
                var report = server.Get(1, 5000).Add(counter, count, 400_000).Add("total_reads_processed", reads).Poll();

                Assert.Equal(Reader, Millicores(report), 1.5);
                Assert.InRange(server.Meter.Cpu!.Keyless[expected], 74, 82);
            }
        }
    }

    [Fact]
    public void Without_a_past_the_peers_say_what_is_plausible()
    {
        var (peer, server) = (Steady(new MeteredServer(), 2), Steady(new MeteredServer(), 1));

        var report = server.Get(1, 5000).Add("unheard_of", 1, 400_000).Poll(peer.Meter.Quote!);

        Assert.Equal(Reader, Millicores(report), 1.0);
        Assert.InRange(server.Meter.Cpu!.LastingKeyless, 74, 80);
    }

    [Fact]
    public void Requests_that_get_dearer_on_all_servers_are_the_slots_load()
    {
        var (peer, server) = (Steady(new MeteredServer(), 5), Steady(new MeteredServer(), 5));
        peer.Get(1, 5000).Add("slower", 1, 110_000).Poll();

        Assert.Equal(2 * Reader, Millicores(server.Get(1, 5000).Add("slower", 1, 110_000).Poll(peer.Meter.Quote!)), 1.0);
    }

    [Fact]
    public void Short_scripts_without_a_shebang_take_their_round_trips_along()
    {
        var server = Steady(new MeteredServer(), 1);

        var report = server.Get(1, 5000).Run("evalsha", 7500, 60_000, requestBytes: 100).Trips(7500).Run("set", 7500, 7500, null, 0)
            .Reply(slot: 2, 5 * 7500).Poll();

        Assert.Equal(Reader, report!.Polled!.Slots[1].Millicores, 2.0);
        Assert.InRange(report.Polled.Slots[2].Millicores, 42, 48);
        Assert.False(report.Polled.Slots[2].LoadMeasured);
    }

    [Fact]
    public void Messages_to_subscribers_do_not_make_the_slots_dearer()
    {
        var server = Steady(new MeteredServer().Add("pubsub_channels", 1), 1);
        for (var poll = 0; poll < 10; poll++)
        {
            var report = server.Get(1, 5000).Add("total_writes_processed", 5000 + 15_000, 15_000 * 12).Poll();

            Assert.Equal(Reader, Millicores(report), 2.0);
        }
    }

    [Fact]
    public void Steady_tenants_of_which_one_pipelines_get_ranges_that_hold_the_truth()
    {
        var server = new MeteredServer();
        var slots = Enumerable.Range(0, 13).Select(_ => server.Get(0, 32_000, depth: 16).Get(1, 10_000).Poll()).ToList()[^1]!.Polled!.Slots;

        foreach (var (slot, truth) in new[] { (0, 20.8), (1, 44) })
        {
            var range = server.Meter.Cpu!.Ranges[slot];
            Assert.InRange(truth, 0.99 * range.Low * slots[slot].Millicores, 1.01 * range.High * slots[slot].Millicores);
        }
    }

    [Fact]
    public void Noise_in_one_slots_counter_does_not_make_the_fit_sure_of_the_other()
    {
        var (random, server, report) = (new Random(1), new MeteredServer(), default(LoadReport));
        for (var poll = 0; poll < 30; poll++)
        {
            var counted = random.Next(9850, 10_150);
            report = server.Get(0, 32_000, depth: 16).Run("get", counted, counted, slot: 1).Trips(10_000).Poll();
        }

        Assert.InRange(server.Meter.Cpu!.Ranges[1].High * report!.Polled!.Slots[1].Millicores, 42, 46);
    }

    [Fact]
    public void A_stall_inside_a_command_and_our_own_questions_are_no_load_of_their_slots()
    {
        var server = Steady(new MeteredServer().Get(2, 100).Add("eventloop_duration_sum", 0), 5);
        server.Run("get", 1, 80_000, slot: 2).Add("eventloop_duration_sum", 170_000, -80_000).Run("object|idletime", 2000, 1000, slot: 3);
        server.Footprints[3] = new(2000, 64_000);

        var slots = server.Get(1, 5000).Poll()!.Polled!.Slots;

        Assert.Equal([Reader, 0, 0], slots.Skip(1).Take(3).Select(slot => Math.Round(slot.Millicores)));
    }

    [Theory]
    [InlineData(40)]
    [InlineData(41)]
    [InlineData(42)]
    [InlineData(43)]
    public void A_calm_server_is_read_less_often_and_a_rise_shows_whole_in_its_first_poll(int calmPolls)
    {
        var (random, server) = (new Random(calmPolls), Steady(new MeteredServer { SkipsWhenCalm = true }, 12));
        for (var poll = 0; poll < calmPolls; poll++)
        {
            Assert.Equal(Reader, Millicores(server.Get(1, random.Next(4900, 5100)).Poll()), 0.6);
        }

        Assert.Equal(12 + 10, server.Readings);
        var slots = server.Get(1, 5000).Get(40, 5000).Poll()!.Polled!.Slots;

        Assert.All([slots[1], slots[40]], slot => Assert.Equal(Reader, slot.Millicores, 1.0));
    }

    [Fact]
    public void A_fork_between_two_polls_has_shared_the_quota_and_leaves_no_plateau()
    {
        var server = Steady(new MeteredServer(), 8);
        Assert.Equal(22, server.Meter.Plateau.Millicores(0.8));

        server.Get(1, 5000).Add("total_forks", 1).Poll();

        Assert.Null(server.Meter.Plateau.Millicores(0.8));
    }

    private static MeteredServer Steady(MeteredServer server, int polls)
    {
        for (var poll = 0; poll < polls; poll++)
        {
            server.Get(1, 5000).Poll();
        }

        return server;
    }

    private static double Millicores(LoadReport? report) => report!.Segments.Sum(segment => segment.CpuMicros) / (double)report.BucketMs;
}
