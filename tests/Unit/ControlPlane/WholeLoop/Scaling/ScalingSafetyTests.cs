using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Prometheus;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>Scaling grows readily and shrinks reluctantly, through the product's whole path. A primary carries 660 millicores.</summary>
public sealed class ScalingSafetyTests
{
    private static readonly DateTimeOffset Start = new(2026, 3, 4, 11, 0, 0, TimeSpan.Zero);
    private static readonly double[] Weights = new Random(64).GetItems([0.5, 0.8, 1, 1.2, 1.5], 64);
    private static readonly double[] Noise = new Random(65).GetItems([0.99, 0.995, 1, 1.005, 1.01], 1009);

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task An_outage_of_the_clients_is_an_alert_and_no_reason_to_shrink()
    {
        await using var loop = await StartAsync(8, 5, at => at < Start.AddMinutes(10) ? 2900 : 10);

        await loop.RunAsync(TimeSpan.FromHours(2));

        Assert.Empty((await ResizesAsync(loop)).Select(plan => $"{plan.MadeAt:HH:mm} {plan.State} {plan.Reason}"));
        Assert.Equal("Load is far below its history", Assert.Single(loop.Plane.Get<IScalingStatus>().Alerts).Title);
        var report = await ReportAsync(loop);
        Assert.Contains("may be an outage", report.NoResize, StringComparison.Ordinal);
        Assert.All(report.Needed, hour => Assert.True(hour is { Primaries: >= 5, Advised: >= 5 }, $"{hour}"));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(40, 0)]
    [InlineData(150, 1)]
    public async Task Yesterdays_burst_buys_servers_only_if_it_lasted_for_hours(int minutes, int resizes)
    {
        var burst = Start.AddDays(-1).AddMinutes(30);
        await using var loop = await StartAsync(8, 3, at => at >= burst && at < burst.AddMinutes(minutes) ? 3500 : 900);

        await loop.RunAsync(TimeSpan.FromMinutes(30));

        var plans = await ResizesAsync(loop);
        Assert.Equal(resizes, plans.Count(plan => plan.Reason.Contains("a burst at that time", StringComparison.Ordinal)));
        Assert.Equal(3 + (2 * resizes), loop.Fleet.Members.Count);
        Assert.False((await ReportAsync(loop)).IsShort);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_load_that_would_barely_fit_fewer_primaries_keeps_its_size()
    {
        await using var loop = await StartAsync(3, 4, _ => 1880);

        await loop.RunAsync(TimeSpan.FromMinutes(30));

        Assert.Empty(await ResizesAsync(loop));
        Assert.Equal("A scale-in has to leave room for 110 % of the load.", (await ReportAsync(loop)).NoResize);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_scale_in_waits_until_no_burst_was_seen_for_ten_minutes()
    {
        await using var loop = await StartAsync(3, 4, at => at >= Start && at < Start.AddMinutes(25) && at.Minute % 8 == 7 ? 2500 : 900);

        await loop.RunAsync(TimeSpan.FromMinutes(50));

        var plan = Assert.Single(await ResizesAsync(loop));
        Assert.True(plan is { State: PlanState.Done, Resize.To: 3 } && plan.MadeAt > Start.AddMinutes(33), $"{plan}");
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(5, 900, "Proposed")]
    [InlineData(3, 2800, "Running")]
    public async Task On_estimated_history_a_policy_approves_only_what_measured_load_calls_for(int primaries, double load, string state)
    {
        await using var loop = await StartAsync(2, primaries, at => at < Start ? 900 : load);
        var row = new ImportLogRow { FileName = "Prometheus", State = "done", Settings = "{}", By = "ann" };
        FrameRow frame = new() { Tier = (byte)HistoryTier.Hour, Data = new MetricFrame(Weights.Length).Encode() };
        await loop.Plane.Get<EstimateStore>().AddAsync(row, new Estimate(0, Start, [0], 0, IsRefined: false), [frame], default);
        await loop.Plane.Get<EstimateWorker>().TurnAsync(default);

        await loop.RunAsync(TimeSpan.FromMinutes(15), () => loop.Active is not null);

        Assert.Equal(state, $"{Assert.Single(await ResizesAsync(loop)).State}");
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(0.9999, 1)]
    [InlineData(0.5, 0)]
    public async Task A_person_is_asked_early_if_the_policy_would_not_approve_the_real_plan(double minConfidence, int proposed)
    {
        await using var loop = await StartAsync(3, 3, at => at.Hour is 17 or 18 ? 3600 : 900);
        await loop.ChangeAsync(values => values with { Policies = [values.Policies[0] with { MinConfidence = minConfidence }] });

        await loop.RunAsync(TimeSpan.FromMinutes(5));

        Assert.Equal(proposed, (await ResizesAsync(loop)).Count(plan => plan.State == PlanState.Proposed && plan.StartAt?.Hour == 16));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_drain_stops_before_it_overloads_a_target_although_the_total_still_fits()
    {
        var hot = new HashSet<int>();
        await using var loop = await ScalingLoop.StartAsync(
            new(Start, 2, 4, at => [.. Spread(at, 1400).Select((load, s) => at >= Start && hot.Contains(s) ? 1.9 * load : load)])
            {
                Gigabytes = 24,
            });
        await loop.ChangeAsync(values => values with { Policies = [values.Policies[0] with { Kinds = ["resize"] }] });
        await loop.Fleet.SetLimitsAsync(loop.Fleet.State.Limits with { MaxConcurrentMoves = 1 }, default);
        await loop.RunAsync(TimeSpan.FromMinutes(30), () => loop.Active?.Moves is not null);
        var map = loop.Fleet.State.Map;
        hot.UnionWith(Enumerable.Range(0, map.SegmentCount).Where(segment => map.Owners[segment] == map.Shards[2].Id));

        await loop.RunAsync(TimeSpan.FromMinutes(30), () => loop.Active is null);

        var drain = (await loop.PlansAsync()).Last(plan => plan.PartOf is not null);
        Assert.InRange(drain.MovesDone, 1, drain.Moves - 1);
        Assert.InRange(loop.Minutes.Max(minute => minute.Busiest), 0.7, 0.77);
    }

    [Fact]
    public async Task The_report_has_the_size_for_an_even_split_and_names_a_tenant_that_fits_no_primary()
    {
        await using var loop = await ScalingLoop.StartAsync(
            new(Start, 0, 6, _ => [.. Enumerable.Range(1, 64).Select(rank => 500.0 / rank)]) { Gigabytes = 1 });
        await loop.ChangeAsync(values => values with { Policies = [] });
        await loop.RunAsync(TimeSpan.FromMinutes(2));

        var report = await ReportAsync(loop);
        var doubled = (await loop.Plane.Get<ICapacityQueries>().ReportAsync(new CapacityWhatIf(2, null), default))!;

        Assert.Equal((4, false, null), (report.Needed[0].Primaries, report.SplitByCount, report.HotTenant));
        Assert.InRange(report.Needed[0].PrimariesEvenSplit, 6, 12);
        Assert.EndsWith("do not relieve it. The cause is segment 0.", doubled.Summary, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_scale_out_that_is_due_but_not_approved_hides_no_peak_from_the_planner()
    {
        await using var loop = await StartAsync(0, 3, _ => 2400);
        await loop.ChangeAsync(values => values with { Policies = [] });

        await loop.RunAsync(TimeSpan.FromMinutes(3));

        Assert.Equal(PlanState.Proposed, (await ResizesAsync(loop))[0].State);
        Assert.Null(loop.Plane.Get<IScalingStatus>().GrowthAt);
    }

    [Fact]
    public async Task A_burst_of_a_minute_buys_no_server()
    {
        await using var loop = await StartAsync(0, 3, at => (at - Start).TotalMinutes is >= 6 and < 7 ? 3300 : 1400);

        await loop.RunAsync(TimeSpan.FromMinutes(9));

        Assert.Empty(await ResizesAsync(loop));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_rejected_scale_in_does_not_delay_a_scale_out()
    {
        var surgeAt = DateTimeOffset.MaxValue;
        await using var loop = await StartAsync(2, 4, at => at >= surgeAt ? 3400 : 900);
        var policies = loop.Plane.Get<SettingsStore>().Now.Values.Policies;
        await loop.ChangeAsync(values => values with { Policies = [] });
        await loop.RunAsync(TimeSpan.FromMinutes(13));
        Assert.True((await loop.Plane.Get<IPlanDesk>().RejectAsync((await ResizesAsync(loop))[0].Id, null, "ann", "no", default)).Done);
        await loop.ChangeAsync(values => values with { Policies = policies });
        surgeAt = loop.Now;

        await loop.RunAsync(TimeSpan.FromMinutes(3));

        Assert.Equal(1, loop.Servers.Requests);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task Failed_scale_outs_are_retried_soon_and_then_wait_for_a_person()
    {
        await using var loop = await StartAsync(0, 3, _ => 2400);
        loop.Servers.Fault = "The quota is exceeded.";

        await loop.RunAsync(TimeSpan.FromMinutes(10));
        Assert.Equal(3, (await ResizesAsync(loop)).Count);

        await loop.RunAsync(TimeSpan.FromMinutes(80));
        var plans = await ResizesAsync(loop);
        Assert.Equal([PlanState.Proposed, .. Enumerable.Repeat(PlanState.Failed, 5)], plans.Select(plan => plan.State));
        Assert.Contains("approve the next scale-out yourself", plans[0].Reason, StringComparison.Ordinal);
        Assert.Equal("an earlier resize failed, so a person must approve", plans[0].PolicyVerdict);

        loop.Servers.Fault = null;
        Assert.True((await loop.Plane.Get<IPlanDesk>().ApproveAsync(plans[0].Id, null, null, "ann", "", default)).Done);
        await loop.RunAsync(TimeSpan.FromMinutes(20));
        await loop.ChangeAsync(values => values with { MinPrimaries = 6 });
        await loop.RunAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(6, loop.Servers.Paid);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task The_lead_time_of_a_large_scale_out_follows_the_copy_limit_of_the_cluster()
    {
        await using var loop = await ScalingLoop.StartAsync(
            new(Start, 2, 12, at => Spread(at, at.Hour is 17 or 18 ? 14_500 : 7000)) { Gigabytes = 240, ServerGigabytes = 64 });
        await loop.ChangeAsync(values => values with { MaxPrimaries = 24 });

        await loop.RunAsync(TimeSpan.FromMinutes(2));

        // Ten minutes to start, 120 GB at 32 MB/s, and a quarter in reserve.
        Assert.Equal(1.25 * (10 + 62.5), (await ReportAsync(loop)).LeadMinutes, 1.0);
    }

    private static double[] Spread(DateTimeOffset at, double total) =>
        [.. Weights.Select(weight => total * weight / Weights.Sum() * Noise[at.ToUnixTimeSeconds() / 300 % Noise.Length])];

    private static Task<ScalingLoop> StartAsync(int historyDays, int primaries, Func<DateTimeOffset, double> total) =>
        ScalingLoop.StartAsync(new(Start, historyDays, primaries, at => Spread(at, total(at))) { Gigabytes = 3 });

    private static async Task<CapacityReport> ReportAsync(ScalingLoop loop) =>
        (await loop.Plane.Get<ICapacityQueries>().ReportAsync(null, default))!;

    /// <summary>Newest first.</summary>
    private static async Task<List<PlanSummary>> ResizesAsync(ScalingLoop loop) =>
        [.. (await loop.PlansAsync()).Where(plan => plan.Resize is not null)];
}
