using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>A cache at about half of its CPU, with the manual's policy. A seed draws its keys, and each disturbance's size.</summary>
public sealed class OrdinaryDayTests
{
    private const int PerNode = Topology.TenantsPerNode;

    private static readonly AutoApplyPolicy Policy = new("small moves", true, 20, 1_000_000_000, 0.6, 5, ["load", "reactive"])
    {
        MaxBytesPerDay = 10_000_000_000,
    };

    /// <summary>Odd seeds have no history.</summary>
    public static TheoryData<int> Seeds => Tiers.Rows(
        Enumerable.Range(1, int.TryParse(Environment.GetEnvironmentVariable("SHARDCONSOLE_SOAK_LOOP_CASES"), out var count) ? count : 2),
        quick: 1);

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task Routine_moves_nothing_and_asks_for_no_server(int seed)
    {
        var day = new Day(seed);
        double[] starts = [day.Between(0, 1), day.Between(4, 5), day.Between(8, 9), day.Between(12, 13)];
        day.Random.Shuffle(starts);
        var (burst, batch, scan) = (day.Between(1.9, 2.5), day.Between(1.2, 1.6), day.Between(0.4, 0.6));
        bool During(int phase, double minute, double length) => minute >= starts[phase] && minute < starts[phase] + length;
        double Factor(int tenant, double minute) => (During(0, minute, 0.25), During(1, minute, 1 / 3.0), During(2, minute, batch)) switch
        {
            (true, _, _) => burst,
            (_, true, _) => 0,
            (_, _, true) when tenant < PerNode => 0.78 / day.Levels[0],
            _ => 1,
        };

        var run = await PlayAsync(day.With((tenant, minute) => day.Usual[tenant] * Factor(tenant, minute), 16) with
        {
            Scan = (node, minute) => During(3, minute - (node / 2.0), 0.5) ? scan : 0,
        });

        Assert.True(!run.Proposed.Any() && run.Results.All(result => result.Sizing is null), run.ToString());
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task Viral_keys_are_relieved_at_once_with_few_moves_also_when_they_change(int seed)
    {
        var day = new Day(seed);
        var (height, change) = (day.Between(1.02, 1.08), day.Between(5.5, 8));

        var run = await PlayAsync(day.With((t, minute) => day.Viral(t, minute < change ? 0 : 1, minute < 0 ? 0 : height), 11));

        Assert.True(run.SaturatedSeconds <= 60 && run.MovedSegments.Count() is > 0 and <= 16 && run.WorstAtEnd < 0.8, run.ToString());
        Assert.True(run.Proposed.Count() == run.Executed, run.ToString());
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task Viral_keys_are_relieved_at_once_right_after_doubled_traffic(int seed)
    {
        var day = new Day(seed);

        var run = await PlayAsync(
            day.With((t, minute) => day.Viral(t, 0, minute < 5.75 ? 0 : 1.02) * (minute is < 2.3 or > 5.3 ? 1 : 2), 7));

        Assert.True(run.Proposed.Any(plan => Scenario.MinuteOf(plan.MadeAt) is >= 5.75 and < 6.1), run.ToString());
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Load_above_the_comfort_zone_is_relieved_once_it_has_lasted(int seed)
    {
        var day = new Day(seed);

        var run = await PlayAsync(day.With((tenant, minute) => day.Viral(tenant, 0, minute < 0.5 ? 0 : 0.81), 4));

        Assert.True(run.Executed == 1 && Scenario.MinuteOf(run.Proposed.First().MadeAt) is >= 1.5 and < 3, run.ToString());
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task Doubled_traffic_moves_nothing_and_asks_for_servers_only_while_it_is_sustained(int seed)
    {
        var day = new Day(seed);

        var run = await PlayAsync(day.With((tenant, minute) => day.Usual[tenant] * (minute is < 0.5 or > 5.5 ? 1 : 2), 11));

        var advice = run.Results.FirstOrDefault(result => result.Sizing is not null);
        Assert.True(!run.Proposed.Any() && advice is not null && Scenario.MinuteOf(advice.MadeAt) is >= 2.4 and < 3.5, run.ToString());
        Assert.True(Expectation.FitsFrom(7).Holds(run), run.ToString());
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task A_burst_of_all_traffic_moves_nothing_soon_after_viral_keys(int seed)
    {
        var day = new Day(seed);
        var (height, burst) = (day.Between(1.1, 1.2), day.Between(4.3, 4.6));
        double Factor(double minute) => minute >= burst && minute < burst + 0.25 ? 2.1 : 1;

        var run = await PlayAsync(day.With((t, minute) => day.Viral(t, 0, minute < 4 ? height : 0) * Factor(minute), 6));

        Assert.True(run.Executed > 0 && run.Proposed.All(plan => Scenario.MinuteOf(plan.MadeAt) < burst), run.ToString());
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task A_plan_that_waits_for_a_person_stays_the_same_and_is_not_due_once_its_load_has_ended(int seed)
    {
        var day = new Day(seed);
        var scenario = day.With((tenant, minute) => day.Viral(tenant, 0, minute is < 0 or > 6 ? 0 : 0.95), 17);

        var run = await PlayAsync(scenario with { Policy = Policy with { Enabled = false } });

        Assert.True(
            run.Proposed.ToList() is [var only] && (only.State == PlanState.Expired || PlanFinding.IsPrecaution(only.Findings)),
            run.ToString());
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_waiting_plan_whose_long_overload_has_ended_stays_and_names_the_past()
    {
        var day = new Day(2);
        var scenario = day.With((tenant, minute) => day.Viral(tenant, 0, minute is < 0 or > 30 ? 0 : 0.95), 50);

        var run = await PlayAsync(scenario with { Policy = Policy with { Enabled = false } });

        Assert.True(run.Proposed.ToList() is [{ State: PlanState.Proposed, RestatedAt: not null, Overdue: false }], run.ToString());
        Assert.Contains("was above 85 %", run.Proposed.Single().Reason);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Slots_move_away_from_lasting_work_without_a_key()
    {
        var day = new Day(1);

        var run = await PlayAsync(day.With((tenant, _) => day.Usual[tenant], 3) with { Scan = (node, _) => node == 0 ? 0.35 : 0 });

        Assert.True(run.Executed == 1 && run.MovedSegments.Count() <= 3, run.ToString());
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_policy_stops_at_its_daily_budget_and_leaves_the_rest_to_a_person()
    {
        var day = new Day(1);
        var scenario = day.With((tenant, minute) => day.Viral(tenant, 0, minute < 0 ? 0 : 1.05), 4);

        var run = await PlayAsync(scenario with { Policy = Policy with { MaxBytesPerDay = Topology.TenantBytes * 3 / 2 } });

        Assert.True(run.MovedSegments.Count() == 1 && Expectation.NeedsPerson("above the daily budget").Holds(run), run.ToString());
    }

    private static async Task<RunLog> PlayAsync(Scenario scenario)
    {
        using var runner = new ScenarioRunner(scenario);
        return await runner.RunAsync();
    }

    private sealed class Day
    {
        private const int ViralKeys = 4;

        private readonly int historyDays;

        public Day(int seed)
        {
            (Random, historyDays) = (new Random(seed), seed % 2 == 0 ? 2 : 0);
            Levels = [Between(0.43, 0.5), Between(0.43, 0.5), Between(0.43, 0.5)];
            Usual = [.. Levels.SelectMany(Zipf)];
        }

        public Random Random { get; }

        public double[] Levels { get; }

        public double[] Usual { get; }

        public double Between(double low, double high) => low + (Random.NextDouble() * (high - low));

        /// <summary>The coldest tenants of a node take it to a height.</summary>
        public double Viral(int tenant, int node, double height) => Usual[tenant]
            + (tenant / PerNode == node && tenant % PerNode >= PerNode - ViralKeys ? Math.Max(0, height - Levels[node]) / ViralKeys : 0);

        public Scenario With(TenantLoad load, int minutes) => new("", load, historyDays, -5, minutes)
        {
            Cluster = Topology.Primaries with { RetainSeconds = 0 },
            Policy = Policy,
            IsBursty = true,
        };

        private IEnumerable<double> Zipf(double level)
        {
            var exponent = Between(0.74, 1.23);
            var weights = Enumerable.Range(1, PerNode).Select(rank => Math.Pow(rank, -exponent)).ToList();
            return weights.Select(weight => PerNode * Topology.Primaries.TenantShare(level) * weight / weights.Sum());
        }
    }
}
