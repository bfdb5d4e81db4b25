using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Load.Clients.Core;
using ShardConsole.ControlPlane.Sharding.Health.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Health;

/// <summary>From probes and replies to INFO to the condition. The first of three servers waits.</summary>
public sealed class StallTests
{
    private static readonly FleetState State =
        HealthWorld.Serving().With(node => node with { Member = node.Member with { Capacity = new(1000, 0, 0, 0) } }, 1);

    private readonly ProbeLog probes = new();
    private readonly List<ClientSample> samples = [];
    private DateTimeOffset now = TestClock.Start;

    private Condition? Found => StallConditions.Of(State.Nodes[0], State, probes.Waits()[State.Nodes[0].Id], samples, now);

    [Theory]
    [InlineData(400, false)]
    [InlineData(900, true)]
    public void A_starved_control_plane_reports_only_clear_stalls(int ms, bool isReported)
    {
        Repeat(30, () => Poll(ms, isLate: true));

        Assert.Equal(isReported, Found is not null);
    }

    [Fact]
    public void The_stall_of_an_unused_replica_does_not_count_once_it_is_promoted()
    {
        Poll(3000);
        samples[0] = samples[0] with { Evidence = samples[0].Evidence! with { WasUnused = true } };
        Poll(1);

        Assert.Null(Found);
    }

    [Theory]
    [InlineData(0.1, "aof_delayed_fsync:1", "fsync is late")]
    [InlineData(0.1, "rdb_last_load_keys_loaded:9", "Cause: a full sync")]
    [InlineData(0.1, "cmdstat_debug:calls=1,usec=3000000", "Cause: the command DEBUG.")]
    [InlineData(3.1, "total_forks:1 latest_fork_usec:2900000", "Cause: forks")]
    [InlineData(3.1, "cmdstat_del:calls=900,usec=3001000", "Cause: the command DEL.")]
    [InlineData(0.1, "cmdstat_del:calls=900,usec=3001000", "Cause unknown. Ruled out: costly commands, forks, delayed fsyncs")]
    [InlineData(3.1, "cmdstat_del:calls=1500000,usec=3000000", "Cause unknown")]
    [InlineData(0.1, "total_forks:1 latest_fork_usec:30000", "Cause unknown")]
    public void A_cause_has_to_account_for_most_of_a_stall(double cpuSeconds, string fields, string cause)
    {
        Poll(3000, fields: FormattableString.Invariant($"used_cpu_user:{1 + cpuSeconds} eventloop_duration_sum:3100000 {fields}"));

        Assert.Equal(("n1 stalled", Impact.None), (Found?.Title, Found?.Impact));
        Assert.Contains(cause, Found!.Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "DEL on members.")]
    [InlineData(600, "DEL.")]
    public void A_stall_names_only_a_key_that_was_slow_at_its_time(int secondsAgo, string cause)
    {
        Poll(3000, fields: "used_cpu_user:4.1 eventloop_duration_sum:3100000 cmdstat_del:calls=10,usec=3001000");
        var log = new SlowLog();
        log.Add([(new(1, 3_000_000, "del", [.. "members"u8]) { IsStall = true }, 1)], [], 5000, 1, now.AddSeconds(-secondsAgo));
        var node = State.Nodes[0] with { Account = new("", new(0, 0, 0)) { CostlyKeys = log.Keys } };

        Assert.Contains(cause, StallConditions.Of(node, State, probes.Waits()[node.Id], samples, now)!.Cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(600, 30, true)]
    [InlineData(600, 8, false)]
    [InlineData(150, 30, false)]
    public void Short_stalls_degrade_the_status_if_they_go_on(int ms, int polls, bool isDegraded)
    {
        Repeat(polls, () => Poll(ms));

        var health = HealthCheck.Of(State, FleetCapabilities.All, true, Found is { } found ? [found] : []);
        Assert.Equal(isDegraded ? (ClusterStatus.Degraded, "n1 keeps stalling.") : (ClusterStatus.Ok, ""), (health.Status, health.Reason));
    }

    [Fact]
    public void What_delays_all_servers_at_once_blames_none()
    {
        Repeat(30, () => Poll(3000, peersMs: 2990));

        Assert.Null(Found);
    }

    [Fact]
    public void A_slow_link_to_one_server_is_no_stall() => Repeat(40, () =>
    {
        var link = samples.Count < 3 ? 1 : 600;
        Poll(1.2 * link, usualMs: link);
        Assert.Null(Found);
    });

    [Fact]
    public void The_queue_of_a_saturated_server_is_no_stall()
    {
        Repeat(30, () => Poll(600, fields: "used_cpu_user:999"));

        Assert.Null(Found);
    }

    private static void Repeat(int times, Action step) => Enumerable.Range(0, times).ToList().ForEach(_ => step());

    private void Poll(double ms, double peersMs = 1, double usualMs = 1, string fields = "", bool isLate = false)
    {
        const string Calm = "used_cpu_user:1 used_cpu_sys:1 eventloop_duration_sum:0 cmdstat_del:calls=9,usec=18,usec_per_call=2.00";
        void Probe(int node, int second, double took) => probes.Add(new(
            State.Nodes[node].Id, now.AddSeconds(second), now.AddSeconds(second + ((isLate ? 2 : 1) * took / 1000)), took, isLate));
        Probe(0, 0, usualMs);
        Probe(1, 1, peersMs);
        Probe(2, 1, peersMs);
        Probe(0, 1, ms);
        var evidence = StallCounters.Between(new(Calm.Replace(' ', '\n')), new($"{Calm} {fields}".Replace(' ', '\n')));
        samples.Add(new ClientSample(now, now = now.AddSeconds(5), new(100, null, null, null)) { Evidence = evidence });
    }
}
