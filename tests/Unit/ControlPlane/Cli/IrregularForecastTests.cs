using System.Globalization;
using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.ControlPlane.Cli;

/// <summary>The forecast command on histories with an outage, a break or a clock change.</summary>
public sealed class IrregularForecastTests : IDisposable
{
    private const int Day = 288;
    private const string Table = "name,series,rule,minutes,factor,zone\n";

    private static readonly DateTimeOffset Monday = new(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);

    private readonly string folder = Directory.CreateTempSubdirectory("forecast-irregular").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData(8, 1)]
    [InlineData(8, 7, Traits = ["Tier", "Slow"])]
    [InlineData(15, 1, Traits = ["Tier", "Slow"])]
    [InlineData(28, 7, Traits = ["Tier", "Slow"])]
    public async Task An_outage_across_the_peak_and_its_retries_do_not_change_the_next_peak(int days, int daysAgo)
    {
        var end = Monday.AddDays(2);
        double Disturbed(DateTimeOffset at) => (at - end.AddDays(-daysAgo)).TotalHours switch
        {
            >= 17.5 and < 20.5 => 0,
            >= 20.5 and < 21 => 1800,
            _ => Evening(at),
        };

        var (clean, disturbed) = (await ForecastAsync(end, days, Evening), await ForecastAsync(end, days, Disturbed));

        Assert.InRange(disturbed.Max(row => row.Point) / clean.Max(row => row.Point), 0.9, 1.1);
        Assert.InRange(disturbed.Max(row => row.Q90) / clean.Max(row => row.Q90), 0.9, 1.1);
    }

    [Theory]
    [InlineData(Table + "Holidays,*,once 2026-02-21 00:00,12960,,UTC\n")]
    [InlineData(Table + "Holidays,*,once 2026-02-21 00:00,12960,0.5,UTC\n")]
    [InlineData("BEGIN:VCALENDAR\nBEGIN:VEVENT\nUID:1\n"
        + "DTSTART;VALUE=DATE:20260221\nDTEND;VALUE=DATE:20260302\nEND:VEVENT\nEND:VCALENDAR\n")]
    public async Task After_a_declared_break_the_peak_is_back(string calendar) =>
        Assert.InRange((await ForecastAsync(Monday, 28, WithBreak, calendar)).Max(row => row.Point), 0.85 * 600, 1.15 * 600);

    [Fact]
    public async Task After_an_undeclared_break_the_upper_bound_has_the_peak()
    {
        var rows = await ForecastAsync(Monday, 28, WithBreak);

        Assert.InRange(rows[19 * 12].Q95, 600, 750);
        Assert.InRange(rows[6 * 12].Q95, 150, 225);
    }

    [Fact]
    public async Task A_dip_that_is_kept_in_the_pattern_is_learnt_from()
    {
        var end = Monday.AddDays(2);
        double Load(DateTimeOffset at) => at >= end.AddHours(-8) && at < end.AddHours(-3) ? 100 : Evening(at);

        var kept = await ForecastAsync(end, 8, Load, Table + "Job removed,*,keep 2026-03-03 16:00,300,,UTC\n");

        Assert.InRange((await ForecastAsync(end, 8, Load))[19 * 12].Point, 540, 660);
        Assert.InRange(kept[19 * 12].Point, 100, 500);
    }

    [Theory]
    [InlineData("2026-03-28T12:00Z")]
    [InlineData("2026-03-29T12:00Z", Traits = ["Tier", "Slow"])]
    [InlineData("2026-03-30T12:00Z", Traits = ["Tier", "Slow"])]
    [InlineData("2026-10-24T12:00Z", Traits = ["Tier", "Slow"])]
    [InlineData("2026-10-25T12:00Z", Traits = ["Tier", "Slow"])]
    public async Task A_job_that_follows_UTC_stays_inside_the_upper_bound_through_a_clock_change(string origin)
    {
        static double Job(DateTimeOffset at) => at is { Hour: 3, Minute: < 30 } ? 400 : 100;

        var rows = await ForecastAsync(DateTimeOffset.Parse(origin, CultureInfo.InvariantCulture), 21, Job, zone: "Europe/Berlin");

        Assert.All(rows[(15 * 12)..((15 * 12) + 6)], row => Assert.InRange(row.Q95, 400, 520));
    }

    [Fact]
    public async Task A_peak_that_has_followed_the_local_clock_is_not_expected_at_its_former_time()
    {
        var change = new DateTimeOffset(2026, 3, 29, 1, 0, 0, TimeSpan.Zero);
        double Local(DateTimeOffset at) => at.Hour == (at < change ? 3 : 2) && at.Minute < 30 ? 400 : 100;

        var rows = await ForecastAsync(change.AddHours(35), 21, Local, zone: "Europe/Berlin");

        Assert.InRange(rows[(14 * 12) + 2].Point, 360, 440);
        Assert.InRange(rows[(15 * 12) + 2].Q95, 100, 150);
    }

    private static double Evening(DateTimeOffset at) => 100 + (500 * Math.Exp(-Math.Pow(at.TimeOfDay.TotalHours - 19, 2)));

    private static double WithBreak(DateTimeOffset at) =>
        at >= Monday.AddDays(-9) || at.DayOfWeek is DayOfWeek.Saturday or DayOfWeek.Sunday ? 150 : 60 + (0.9 * Evening(at));

    private async Task<Row[]> ForecastAsync(
        DateTimeOffset end, int days, Func<DateTimeOffset, double> load, string? calendar = null, string zone = "UTC")
    {
        var (input, output, events) = (Path.Combine(folder, "in.csv"), Path.Combine(folder, "out.csv"), Path.Combine(folder, "events"));
        var random = new Random(days);
        File.WriteAllLines(input, Enumerable.Range(-days * Day, days * Day).Select(step => end.AddMinutes(5 * step))
            .Select(at => FormattableString.Invariant($"a,{at:O},{load(at) * Normal.Sample(random, 1, 0.05):F1}"))
            .Prepend("series_id,timestamp,value"));
        File.WriteAllText(events, calendar);
        string[] more = calendar is null ? [] : ["--events", events];
        var error = new StringWriter();

        var code = await CommandLine.RunAsync(
            ["forecast", "--input", input, "--output", output, "--horizon", $"{Day}", "--zone", zone, .. more], error);

        Assert.Equal((0, ""), (code, error.ToString()));
        return
        [
            .. File.ReadLines(output).Skip(1)
                .Select(line => Array.ConvertAll(line.Split(',')[2..], cell => double.Parse(cell, CultureInfo.InvariantCulture)))
                .Select(cells => new Row(cells[0], cells[6], cells[7])),
        ];
    }

    private sealed record Row(double Point, double Q90, double Q95);
}
