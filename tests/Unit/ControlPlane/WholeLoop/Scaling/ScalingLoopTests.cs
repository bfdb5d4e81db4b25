using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>What an operator expects of scaling, through the product's whole path. Three primaries carry 1980 millicores.</summary>
public sealed class ScalingLoopTests
{
    private const int Segments = 64;

    private static readonly DateTimeOffset Midnight = new(2026, 3, 4, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Primaries_carry_load_before_a_daily_peak_and_are_stopped_after_it()
    {
        await using var loop = await StartAsync(11, 3, Noon);

        await loop.RunAsync(TimeSpan.FromHours(4.5));

        Assert.True(loop.Minutes.Max(minute => minute.Busiest) < 0.8, await DescribeAsync(loop));
        Assert.All(loop.Minutes.Where(minute => minute.At < Midnight.AddHours(11.25)), minute => Assert.Equal(3, minute.Servers));
        Assert.InRange(loop.Minutes.Max(minute => minute.Servers), 6, 7);
        Assert.Equal((3, 3), (loop.Servers.Paid, loop.Fleet.Members.Count));
        Assert.Equal([PlanState.Done, PlanState.Done], (await ResizesAsync(loop)).Select(plan => plan.State));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_restart_after_every_step_leaves_no_second_server_and_no_orphan()
    {
        await using var loop = await StartAsync(11, 0, _ => 900);
        loop.RestartsAfterEachStep = true;

        await loop.ChangeAsync(values => values with { MinPrimaries = 5 });
        await loop.RunAsync(TimeSpan.FromMinutes(30));
        Assert.Equal((1, 5, 5), (loop.Servers.Requests, loop.Servers.Paid, loop.Fleet.State.Map.Owners.Distinct().Count()));
        await loop.ChangeAsync(values => values with { MinPrimaries = 3, MaxPrimaries = 3 });
        await loop.RunAsync(TimeSpan.FromMinutes(30));

        Assert.Equal((3, 3), (loop.Servers.Paid, loop.Fleet.Members.Count));
        Assert.Equal([PlanState.Done, PlanState.Done], (await ResizesAsync(loop)).Select(plan => plan.State));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_surprise_adds_primaries_and_nothing_is_removed_without_a_forecast()
    {
        await using var loop = await StartAsync(11, 0, at => at >= Midnight.AddHours(11.1) && at < Midnight.AddHours(11.75) ? 2800 : 900);

        await loop.RunAsync(TimeSpan.FromHours(2));

        Assert.True(
            loop.Minutes.Single(minute => minute.At == Midnight.AddHours(11).AddMinutes(36)).Busiest < 0.75, await DescribeAsync(loop));
        Assert.True(Assert.Single(await ResizesAsync(loop)).Resize!.Change > 0);
        Assert.Equal("A scale-in needs a forecast from at least a day of history.", (await ReportAsync(loop)).NoResize);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task Noise_around_the_limit_of_a_size_resizes_nothing()
    {
        await using var loop = await StartAsync(
            11, 3, at => 1950 * (0.9 + (0.2 * new Random((int)(at.ToUnixTimeSeconds() / 300)).NextDouble())), 4);

        await loop.RunAsync(TimeSpan.FromHours(2));

        Assert.True((await ResizesAsync(loop)).Count == 0, await DescribeAsync(loop));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task An_unreliable_forecast_allows_only_a_scale_in_with_much_headroom()
    {
        // The last 14 hours swing far outside the intervals of the quiet days before them.
        // One generator makes the noise: the first numbers of consecutive seeds form a cycle, which the forecaster would learn.
        var random = new Random(1);
        double[] noise = [.. Enumerable.Range(0, 7 * 288).Select(_ => random.NextDouble() - 0.5)];
        double Swinging(DateTimeOffset at) =>
            1600 + ((at > Midnight.AddHours(-14) ? 200 : 2) * noise[at.ToUnixTimeSeconds() / 300 % noise.Length]);
        await using var loop = await StartAsync(0, 3, Swinging, 9);

        await loop.RunAsync(TimeSpan.FromMinutes(40));

        Assert.True(loop.Servers.Paid is > 3 and < 9, await DescribeAsync(loop));
        Assert.Contains("has been unreliable", (await ReportAsync(loop)).NoResize, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_surge_cancels_a_drain()
    {
        var surgeAt = DateTimeOffset.MaxValue;
        await using var loop = await StartAsync(11, 3, at => at >= surgeAt ? 3000 : 900, 5);
        await loop.RunAsync(TimeSpan.FromMinutes(30), () => loop.Active?.Step == ResizeStep.Draining);

        surgeAt = loop.Now;
        await loop.RunAsync(TimeSpan.FromMinutes(15));

        var drain = (await ResizesAsync(loop))[^1];
        Assert.Equal((PlanState.Halted, -2), (drain.State, drain.Resize!.Change));
        Assert.True(loop.Minutes.Min(minute => minute.Servers) == 5, await DescribeAsync(loop));
        Assert.Empty(loop.Fleet.State.Draining);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task One_hot_slot_is_explained_and_adds_no_primary()
    {
        await using var loop = await ScalingLoop.StartAsync(
            new(Midnight, 2, 3, _ => [.. Enumerable.Range(0, Segments).Select(segment => segment == 7 ? 900.0 : 10)]));

        await loop.RunAsync(TimeSpan.FromMinutes(20));

        var report = await ReportAsync(loop);
        Assert.Equal((3, CapacityLimit.HotSlot), (report.Peak.Primaries, report.Peak.LimitedBy));
        Assert.Contains("more nodes do not relieve it", report.Summary, StringComparison.Ordinal);
        Assert.Empty(await ResizesAsync(loop));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Memory_keeps_an_idle_cluster_at_its_size()
    {
        await using var loop = await ScalingLoop.StartAsync(new(Midnight, 2, 5, _ => Spread(300)) { Gigabytes = 50 });

        await loop.RunAsync(TimeSpan.FromMinutes(20));

        Assert.All((await ReportAsync(loop)).Needed, hour => Assert.Equal((5, CapacityLimit.Memory), (hour.Primaries, hour.LimitedBy)));
        Assert.Empty(await ResizesAsync(loop));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task No_scale_in_leaves_fewer_nodes_than_the_meta_group_has_replicas()
    {
        await using var loop = await ScalingLoop.StartAsync(new(Midnight, 2, 6, _ => Spread(300)) { Gigabytes = 1, MetaReplicas = 5 });

        await loop.RunAsync(TimeSpan.FromMinutes(20));

        Assert.Equal((5, PlanState.Done), (loop.Servers.Paid, Assert.Single(await ResizesAsync(loop)).State));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_maximum_stops_growth_and_the_report_says_so()
    {
        await using var loop = await StartAsync(11.5, 3, Noon);
        await loop.ChangeAsync(values => values with { MaxPrimaries = 4 });

        await loop.RunAsync(TimeSpan.FromMinutes(45));

        Assert.Equal(4, loop.Minutes.Max(minute => minute.Servers));
        Assert.Contains("but the maximum is 4", (await ReportAsync(loop)).NoResize, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Scale_in_waits_for_its_setting()
    {
        await using var loop = await StartAsync(11, 2, _ => 900, 5);
        await loop.ChangeAsync(values => values with { ScaleIn = false });

        await loop.RunAsync(TimeSpan.FromMinutes(10));

        Assert.Empty(await ResizesAsync(loop));
        Assert.StartsWith("Scale-in is off", (await ReportAsync(loop)).NoResize, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Without_a_policy_a_scale_out_waits_for_a_person_and_then_for_its_start()
    {
        await using var loop = await StartAsync(11, 3, Noon);
        await loop.ChangeAsync(values => values with { Policies = [] });
        await loop.RunAsync(TimeSpan.FromMinutes(5));

        var plan = Assert.Single(await ResizesAsync(loop));
        Assert.Equal((PlanState.Proposed, 0), (plan.State, loop.Servers.Requests));
        Assert.InRange(plan.StartAt!.Value, Midnight.AddHours(11.25), Midnight.AddHours(11.8));
        Assert.Matches(
            @"^The load needs \d nodes at 1[23]:\d\d, limited by CPU\. The plan adds \d nodes, and the busiest", plan.Reason);
        var outcome = await loop.Plane.Get<IPlanBench>().ScheduleAsync(plan.Id, null, PlanTiming.Trough, null, "ops", "", default);
        Assert.True(outcome.Done, outcome.Detail);
        await loop.RunAsync(TimeSpan.FromMinutes(65));

        Assert.Equal(PlanState.Done, Assert.Single(await ResizesAsync(loop)).State);
        Assert.Equal(3, loop.Minutes[10].Servers);
        Assert.True(loop.Minutes.Max(minute => minute.Busiest) < 0.8, await DescribeAsync(loop));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_halt_holds_a_resize()
    {
        await using var loop = await StartAsync(11, 0, _ => 900);
        await loop.ChangeAsync(values => values with { MinPrimaries = 4 });
        await loop.RunAsync(TimeSpan.FromMinutes(5), () => loop.Active is not null);

        await loop.Fleet.SetHaltAsync(new SetHalt(true, "ops", ""), default);
        await loop.RunAsync(TimeSpan.FromMinutes(30));
        Assert.Equal(3, loop.Fleet.Members.Count);
        await loop.Fleet.SetHaltAsync(new SetHalt(false, "ops", ""), default);
        await loop.RunAsync(TimeSpan.FromMinutes(20));

        Assert.Equal(PlanState.Done, Assert.Single(await ResizesAsync(loop)).State);
    }

    [Fact]
    public async Task The_lead_time_is_learned_from_a_scale_out()
    {
        await using var loop = await ScalingLoop.StartAsync(
            new(Midnight, 0, 3, _ => Spread(900)) { Gigabytes = 0.1, Provisioning = TimeSpan.FromMinutes(2) });
        await loop.RunAsync(TimeSpan.FromMinutes(1));
        Assert.InRange((await ReportAsync(loop)).LeadMinutes, 12, 13);

        await loop.ChangeAsync(values => values with { MinPrimaries = 4 });
        await loop.RunAsync(TimeSpan.FromMinutes(15));

        Assert.InRange((await ReportAsync(loop)).LeadMinutes, 2.5, 8);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_report_covers_the_next_day_and_as_many_days_as_the_history()
    {
        double Growing(DateTimeOffset at) => Noon(at) * 0.4 * Math.Exp(0.02 * (at - Midnight).TotalDays);
        await using var loop = await StartAsync(0, 21, Growing);
        await loop.ChangeAsync(values => values with { Policies = [], ServerHourPrice = 0.5 });
        await loop.RunAsync(TimeSpan.FromMinutes(2));

        var report = await ReportAsync(loop);
        var friday = new DateOnly(2026, 3, 6);
        var doubled = (await loop.Plane.Get<ICapacityQueries>().ReportAsync(new CapacityWhatIf(2, friday), default))!;

        Assert.Equal(Enumerable.Range(0, 24).Select(hour => Midnight.AddHours(hour)), report.Needed.Select(hour => hour.At));
        Assert.Equal((21, 3, 4), (report.Days.Count, report.Days[0].Primaries, report.Days[^1].Primaries));
        Assert.All(report.Days, day => Assert.InRange(day.Primaries, day.Low, day.High));

        // The peak of 1440 millicores grows by 2 % a day.
        Assert.InRange(
            report.RunsOut.Single(end => end.Resource == CapacityLimit.Cpu).At!.Value, Midnight.AddDays(12), Midnight.AddDays(17));
        Assert.Contains(report.RunsOut, end => end.Earliest <= end.At);
        Assert.Null(report.RunsOut.Single(end => end.Resource == CapacityLimit.Memory).At);
        Assert.Equal(
            [(friday, 5)], doubled.Days.Except(report.Days).Where(day => day.Primaries > 4).Select(day => (day.Day, day.Primaries)));
        Assert.Equal(LossOutcome.Unavailable, report.PrimaryLoss!.Outcome);
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(7.25)]
    [InlineData(17)]
    public async Task Fourteen_days_that_end_at_any_hour_give_a_trend(double hour)
    {
        await using var loop = await StartAsync(hour, 14, at => Noon(at) * 0.5 * Math.Exp(0.03 * (at - Midnight).TotalDays));
        await loop.ChangeAsync(values => values with { Policies = [] });
        await loop.RunAsync(TimeSpan.FromMinutes(2));

        var report = await ReportAsync(loop);
        Assert.Equal((14, 3, 5), (report.HistoryDays, report.Days[0].Primaries, report.Days[^1].Primaries));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_report_prices_what_the_advice_would_have_saved()
    {
        await using var loop = await StartAsync(0, 8, Noon, 6);
        await loop.ChangeAsync(values => values with { Policies = [], ServerHourPrice = 0.5 });
        await loop.RunAsync(TimeSpan.FromMinutes(2));

        var savings = (await ReportAsync(loop)).Savings!;

        // Three of six primaries are idle for 22 hours a day.
        Assert.InRange(savings.ServerHours, 0.93 * 3 * 22 * 7, 3 * 22 * 7);
        Assert.Equal((6, savings.ServerHours / 2), (savings.FixedPrimaries, savings.Money));
    }

    private static double Noon(DateTimeOffset at) => at.Hour is 12 or 13 ? 3600 : 900;

    private static double[] Spread(double total) =>
        [.. Enumerable.Range(0, Segments).Select(s => total * (1 + (s % 4)) / (2.5 * Segments))];

    private static Task<ScalingLoop> StartAsync(double hour, int historyDays, Func<DateTimeOffset, double> total, int primaries = 3) =>
        ScalingLoop.StartAsync(new(Midnight.AddHours(hour), historyDays, primaries, at => Spread(total(at))) { Gigabytes = 12 });

    private static async Task<CapacityReport> ReportAsync(ScalingLoop loop) =>
        (await loop.Plane.Get<ICapacityQueries>().ReportAsync(null, default))!;

    /// <summary>Newest first.</summary>
    private static async Task<List<PlanSummary>> ResizesAsync(ScalingLoop loop) =>
        [.. (await loop.PlansAsync()).Where(plan => plan.Resize is not null)];

    private static async Task<string> DescribeAsync(ScalingLoop loop) => string.Join('\n', [
        .. (await loop.PlansAsync()).Select(plan => $"{plan.MadeAt:HH:mm} {plan.State} {plan.Reason}"),
        string.Join(' ', loop.Minutes.Chunk(5).Select(part => $"{part[0].At:HH:mm}:{part[0].Servers}@{part.Max(m => m.Busiest):0.00}")),
    ]);
}
