using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ThrottlingTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData("a quota of 50 millicores", 0.05, 0.05, 0.7, 0, 0, 50)]
    [InlineData("a quota of half a core", 0.5, 0.95, 0.45, 0, 0, 500)]
    [InlineData("slow commands", 0.5, 0.5, 0.5, 0, 0, null)]
    [InlineData("a network that delays every server", 0.05, 0.05, 0.7, 0.7, 0, null)]
    [InlineData("an idle server far away", 0.003, 0.003, 0.7, 0, 0, null)]
    [InlineData("a load that still rises", 0.05, 0.05, 0.7, 0, 0.05, null)]
    [InlineData("quick answers", 0.05, 0.05, 0.02, 0, 0, null)]
    public void Only_slow_answers_at_a_plateau_are_a_limit(
        string @case, double cores, double busy, double slow, double othersSlow, double growth, int? expected)
    {
        var probes = Probe(new Random(1), slow, othersSlow, hasQuota: true);

        Assert.Equal((@case, expected), (@case, Plateau(cores, busy, growth).Millicores(probes)));
    }

    [Fact]
    public void A_server_that_waits_for_a_core_has_no_limit() => Assert.All(Enumerable.Range(1, 100), seed =>
        Assert.Null(Plateau(0.033, 0.4, 0).Millicores(Probe(new Random(seed), seed / 100.0, 0, hasQuota: false))));

    [Fact]
    public void The_probers_own_quota_is_not_the_servers() =>
        Assert.Null(Plateau(0.05, 0.05, 0).Millicores(Probe(new Random(1), 0.7, 0, hasQuota: true, sendsWithinMs: 15)));

    [Fact]
    public void A_busy_machine_lowers_neither_a_stated_quota_nor_a_measured_one()
    {
        var measured = CpuCeiling.Next(null, 148, 148, 1000, "run", Start);

        Assert.Null(CpuCeiling.Next(null, 111, 111, 150, "run", Start));
        Assert.Equal(148, CpuCeiling.Next(measured, 111, 111, 1000, "run", Start.AddMinutes(1))!.Millicores);
    }

    [Fact]
    public void A_delay_of_all_probes_is_the_control_planes_own()
    {
        var trips = new RoundTrips();
        trips.Add(Start.AddSeconds(1), new Dictionary<string, double> { ["a"] = 1, ["b"] = 2 });
        trips.Add(Start.AddSeconds(2), new Dictionary<string, double> { ["a"] = 381, ["b"] = 302 });

        Assert.Equal((81, 2), (trips.Since("a", Start)!.MaxMs, trips.Since("b", Start)!.MaxMs));
    }

    [Theory]
    [InlineData(20, 100, "run", 23, true)]
    [InlineData(70, 100, "run", 1, false)]
    [InlineData(20, 50, "run", 1, false)]
    [InlineData(20, 100, "restarted", 1, false)]
    [InlineData(20, 100, "run", 25, false)]
    public void A_ceiling_outlasts_its_relief_until_something_refutes_it(double used, int stated, string run, int hours, bool stays)
    {
        var found = CpuCeiling.Next(null, 50, 50, 100, "run", Start);

        Assert.Equal(stays ? found : null, CpuCeiling.Next(found, null, used, stated, run, Start.AddHours(hours)));
        Assert.NotNull(found);
    }

    [Fact]
    public void A_plateau_at_the_stated_capacity_is_no_ceiling() => Assert.Null(CpuCeiling.Next(null, 95, 95, 100, "run", Start));

    private static double? Probe(Random random, double slow, double othersSlow, bool hasQuota, int sendsWithinMs = 100)
    {
        var trips = new RoundTrips();
        for (var ms = 0; ms <= 40_000; ms += 500)
        {
            var phase = sendsWithinMs * random.NextDouble();
            double Wait() => hasQuota ? 200 - phase + (8 * random.NextDouble()) : 10 - (40 * Math.Log(1 - random.NextDouble()));
            double Ms(double share) => 30 + (random.NextDouble() < share ? Wait() : random.NextDouble());

            var round = new Dictionary<string, double> { ["a"] = Ms(slow), ["b"] = Ms(othersSlow), ["c"] = Ms(othersSlow) };
            trips.Add(Start.AddMilliseconds(ms + phase + round.Values.Max()), round);
        }

        return trips.SlowShare("a", Start.AddSeconds(40) - CpuPlateau.Window);
    }

    private static CpuPlateau Plateau(double cores, double busy, double growth)
    {
        var plateau = new CpuPlateau();
        for (var second = 0; second <= 40; second += 5)
        {
            plateau.Add(Poll(second, cores * second * (1 + (growth * second)), busy * second), isContinuous: true);
        }

        return plateau;
    }

    private static NodeSnapshot Poll(double second, double cpu, double busy) => new(
        new ServerAddress("127.0.0.1", 1), Start.AddSeconds(second),
        new ServerInfo(FormattableString.Invariant($"used_cpu_user:{cpu}\nused_cpu_sys:0\neventloop_duration_sum:{1e6 * busy}")), true,
        NodeEntry.ParseAll($"{new string('a', 40)} :0@0 myself,master - 0 0 0 connected"), new(MigrationDialect.None, SlotStats.Enabled));
}
