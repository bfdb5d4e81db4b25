using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.Unit.ControlPlane.Core.Forecasting;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>Irregular history on the product's own path to the load score, the capacity report and the list of unusual stretches.</summary>
public sealed class IrregularHistoryTests
{
    private const int Segments = 64;

    /// <summary>A Tuesday.</summary>
    private static readonly DateTimeOffset Noon = new(2026, 3, 3, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(10, Traits = ["Tier", "Slow"])]
    [InlineData(21, Traits = ["Tier", "Slow"])]
    [Trait("Job", "Long")]
    public async Task The_load_score_has_a_daily_peak_whatever_disturbed_its_history(int days)
    {
        var outcomes = await IrregularRun.RunAsync(
            IrregularSeries.Cases.Where(c => !c.IsWeekly).Select(c => new IrregularSeries(c.Kind, isWeekly: false, days, seed: 1)));

        Assert.Empty(outcomes.Where(o => o.IsMissed || o.IsInvented || o.Score > 1.35).Select(o => (o.Series.Kind, o.Score, o.Mean)));
        Assert.Equal((16, 5), (outcomes.Count(o => o.Score > 0), outcomes.Count(o => o.Series.Peak is null)));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(8, 7)]
    [InlineData(15, 7)]
    [InlineData(15, 1)]
    [Trait("Job", "Long")]
    public async Task An_outage_with_retries_changes_no_capacity_advice(int days, int daysAgo)
    {
        var clean = await ReportAsync(days, Evening);
        var disturbed = await ReportAsync(days, at => WithOutage(at, daysAgo));

        Assert.InRange(clean.Peak.Primaries, 8, 10);
        Assert.Equal(clean.Peak.Demand, disturbed.Peak.Demand, 0.3);
        Assert.Equal(clean.Days.Count, disturbed.Days.Count);
        Assert.All(clean.Days.Concat(disturbed.Days), day => Assert.Equal(clean.Peak.Demand, day.Demand, 0.4));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(1, 1.6)]
    [InlineData(2, 2)]
    [InlineData(3, 4)]
    [InlineData(4, 99)]
    [Trait("Job", "Long")]
    public async Task The_days_ahead_agree_with_the_next_hours_on_a_level_that_has_lasted(int seed, double daysAgo)
    {
        var random = new Random(seed);
        var (start, height) = (5 * random.Next(12, 276), random.Next(4000, 6000));
        double Load(DateTimeOffset at) => at.TimeOfDay.TotalMinutes - start is >= 0 and < 20 ? height : height / 5.0;

        var report = await ReportAsync(random.Next(14, 22), at => Load(at) / (at >= Noon.AddDays(-daysAgo) ? 1 : 1.8));

        var next = report.Needed.Max(hour => hour.Demand);
        Assert.InRange(next * 700 / height, 0.95, 1.15);
        Assert.All(report.Days.Take(7), day => Assert.InRange(day.Demand / next, 0.92, 1.08));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData("all", 0.3, 0.3, false, false)]
    [InlineData("all", null, 0.3, false, true)]
    [InlineData("all", 0.3, 0.01, true, true)]
    [InlineData("{shop}", 0.3, 0.3, true, true)]
    public async Task A_declared_holiday_is_no_outage_unless_the_load_is_far_below_its_factor(
        string scope, double? factor, double load, bool isOutage, bool holdsScaleIn)
    {
        await using var loop = await StartAsync(3, at => at < Noon ? 1800 : load * 1800);
        await loop.Plane.Get<IEventDesk>()
            .AddAsync(new EventInput("Holiday", "once 2026-03-03 12:00", 600, "UTC", scope, factor), "ann", default);

        await loop.RunAsync(TimeSpan.FromMinutes(10));

        Assert.Equal(isOutage, loop.Plane.Get<IScalingStatus>().Alerts.Any());
        Assert.Equal(holdsScaleIn, (await loop.Plane.Get<EvidenceReader>().ReadAsync(default)).IsInDoubt);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Tomorrow_needs_at_least_what_its_hours_need()
    {
        // A morning peak that began three days ago, of which the same weekdays know nothing.
        var report = await ReportAsync(21, at => at.Hour == 6 && at >= Noon.AddDays(-3) ? 5400 : 900);

        Assert.InRange(report.Peak.Primaries, 8, 12);
        Assert.Equal((new DateOnly(2026, 3, 4), report.Peak.Primaries), (report.Days[0].Day, report.Days[0].Primaries));
    }

    [Fact]
    public async Task Unusual_stretches_are_listed_and_can_be_kept_or_marked()
    {
        await using var loop = await StartAsync(10, at => WithOutage(at, 3));
        var (calendar, outage) = (loop.Plane.Get<IEventDesk>(), Noon.AddDays(-3).AddHours(6));
        async Task<IEnumerable<(UnusualReason, DateTimeOffset, double)>> ListAsync() =>
            (await loop.Plane.Get<IUnusualQueries>().ListAsync(null, default)).Select(r => (r.Reason, r.From, (r.To - r.From).TotalHours));

        Assert.Equal([(UnusualReason.Burst, outage.AddHours(3), 0.5), (UnusualReason.Dip, outage, 3)], await ListAsync());

        await calendar.AddAsync(new EventInput("Retries", "keep 2026-02-28 21:00", 30, "UTC", "all", null), "ann", default);
        var marked = await calendar.AddAsync(new EventInput("Drill", "ignore 2026-03-02 08:00", 120, "UTC", "all", null), "ann", default);
        Assert.Equal(
            [(UnusualReason.Marked, Noon.AddHours(-28), 2), (UnusualReason.Kept, outage.AddHours(3), 0.5), (UnusualReason.Dip, outage, 3)],
            await ListAsync());

        await calendar.RemoveAsync(long.Parse(marked.Id!, null), "ann", default);
        Assert.Equal([UnusualReason.Kept, UnusualReason.Dip], (await ListAsync()).Select(row => row.Item1));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_break_that_is_declared_afterwards_is_unlearnt_and_learnt_again_when_it_is_removed()
    {
        await using var loop = await StartAsync(21, at => at >= Noon.AddDays(-9) ? 900 : Evening(at));
        async Task<double> EveningAsync()
        {
            await loop.Plane.ForecastAsync();
            return loop.Plane.Get<IForecastReader>().Latest(LoadMetric.Cpu)!.Mean[ForecastSteps.Fine + 6].Sum();
        }

        var before = await EveningAsync();
        var added = await loop.Plane.Get<IEventDesk>()
            .AddAsync(new EventInput("Holidays", "once 2026-02-22 12:00", 9 * 1440, "UTC", "all", null), "ann", default);
        var declared = await EveningAsync();
        await loop.Plane.Get<IEventDesk>().RemoveAsync(long.Parse(added.Id!, null), "ann", default);

        Assert.InRange(before, 800, 1500);
        Assert.InRange(declared, 0.85 * 5400, 1.15 * 5400);
        Assert.InRange(await EveningAsync(), 800, 1500);
    }

    private static double Evening(DateTimeOffset at) => at.Hour == 19 ? 5400 : 900;

    private static double WithOutage(DateTimeOffset at, int daysAgo) => (at - Noon.AddDays(-daysAgo)).TotalHours switch
    {
        >= 6 and < 9 => 0,
        >= 9 and < 9.5 => 3 * 5400,
        _ => Evening(at),
    };

    private static async Task<ScalingLoop> StartAsync(int days, Func<DateTimeOffset, double> total)
    {
        double[] Load(DateTimeOffset at)
        {
            var random = new Random((int)(at.ToUnixTimeSeconds() / 300));
            var shared = 0.97 + (0.06 * random.NextDouble());
            return [.. Enumerable.Range(0, Segments).Select(_ => total(at) / Segments * shared * (0.9 + (0.2 * random.NextDouble())))];
        }

        var loop = await ScalingLoop.StartAsync(new(Noon, days, 3, Load) { Gigabytes = 3 });
        await loop.ChangeAsync(values => values with { Policies = [] });
        return loop;
    }

    private static async Task<CapacityReport> ReportAsync(int days, Func<DateTimeOffset, double> total)
    {
        await using var loop = await StartAsync(days, total);
        await loop.RunAsync(TimeSpan.FromMinutes(1));
        return (await loop.Plane.Get<ICapacityQueries>().ReportAsync(null, default))!;
    }
}
