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
        var (random, trips, plateau) = (new Random(1), new RoundTrips(), new CpuPlateau());
        double Ms(double share) => 30 + (random.NextDouble() < share ? 20 + (70 * random.NextDouble()) : random.NextDouble());
        for (var second = 0.0; second <= 40; second += 0.5)
        {
            trips.Add(
                Start.AddSeconds(second),
                new Dictionary<string, double> { ["a"] = Ms(slow), ["b"] = Ms(othersSlow), ["c"] = Ms(othersSlow) });
            if (second % 5 == 0)
            {
                plateau.Add(Poll(second, cores * second * (1 + (growth * second)), busy * second), isContinuous: true);
            }
        }

        Assert.Equal((@case, expected), (@case, plateau.Millicores(trips.SlowShare("a", Start.AddSeconds(40) - CpuPlateau.Window))));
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

    private static NodeSnapshot Poll(double second, double cpu, double busy) => new(
        new ServerAddress("127.0.0.1", 1), Start.AddSeconds(second),
        new ServerInfo(FormattableString.Invariant($"used_cpu_user:{cpu}\nused_cpu_sys:0\neventloop_duration_sum:{1e6 * busy}")), true,
        NodeEntry.ParseAll($"{new string('a', 40)} :0@0 myself,master - 0 0 0 connected"), new(MigrationDialect.None, SlotStats.Enabled));
}
