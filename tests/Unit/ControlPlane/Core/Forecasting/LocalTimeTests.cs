using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>Days and weeks are the operator's, also where clocks change: in Berlin on 29 March and 25 October 2026, each at 01:00 UTC.</summary>
public sealed class LocalTimeTests
{
    private const int Day = Histories.Day;

    private static readonly TimeZoneInfo Berlin = TestZone.Of("Europe/Berlin");
    private static readonly TimeSpan Step = ForecastInput.Bucket;
    private static readonly DateTimeOffset Spring = new(2026, 3, 29, 1, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset Autumn = new(2026, 10, 25, 1, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(3, -7)]
    [InlineData(3, 11)]
    [InlineData(3, 35)]
    [InlineData(10, -7)]
    [InlineData(10, 11)]
    [InlineData(10, 35)]
    public void A_daily_peak_is_forecast_at_its_local_hour_before_and_after_clocks_change(int month, int hoursAfter)
    {
        var now = (month == 3 ? Spring : Autumn).AddHours(hoursAfter);
        var fleet = FleetForecaster.Fit(Input(now, 21 * Day, Peak), new StreamOptions { Zone = Berlin }, CancellationToken.None);

        var frame = ForecastEngine.Run(fleet, LoadMetric.Cpu, [], CancellationToken.None).Frame;

        var hours = Enumerable.Range(ForecastSteps.Fine, ForecastSteps.Coarse).ToList();
        var highest = hours.MaxBy(k => frame.Mean[k][0]);
        Assert.Equal(18, LocalHour(frame.Starts[highest]));
        Assert.InRange(frame.Mean[highest][0], 400, 600);
        Assert.All(hours.Where(k => LocalHour(frame.Starts[k]) != 18), k => Assert.InRange(frame.Mean[k][0], 80, 180));
    }

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(3)]
    [InlineData(10)]
    public void What_comes_bucket_by_bucket_through_a_change_goes_on_bit_for_bit_after_a_restart(int month)
    {
        var change = month == 3 ? Spring : Autumn;
        var options = new StreamOptions { Zone = Berlin };
        var fleet = FleetForecaster.Fit(Input(change.AddHours(-2), 3 * Day, Peak), options, CancellationToken.None);
        var restarted = Restore(fleet, options);
        for (var k = 0; k < 6 * 12; k++)
        {
            fleet.Advance([Column(fleet.End)], CancellationToken.None);
            restarted.Advance([Column(restarted.End)], CancellationToken.None);
            if (k % 7 == 0)
            {
                restarted = Restore(restarted, options);
            }
        }

        Assert.Equal(Bytes(fleet), Bytes(restarted));
        Assert.Equal(change.AddHours(4), fleet.End);
        Assert.Equal(month == 3 ? 12 : 0, fleet.Report(null)!.Gaps);
    }

    [Fact]
    public void Numbers_skip_the_hour_that_clocks_skip_and_give_none_to_an_hours_second_coming()
    {
        var buckets = new LocalBuckets(Berlin);

        var spring = buckets.Order(Spring - Step, 3);
        Assert.Equal([0, .. Enumerable.Repeat(LocalBuckets.Skipped, 12), 1, 2], spring);
        Assert.Equal([1, 14, 15], buckets.Ahead(Spring - Step, 3));

        var autumn = buckets.Order(Autumn - Step, 15);
        Assert.Equal([0, 13, 14], autumn);
        Assert.Equal([1, .. Enumerable.Repeat(1, 12), 2, 3], buckets.Ahead(Autumn - Step, 15));
        Assert.Equal(buckets.NextAt(Autumn), buckets.NextAt(Autumn.AddMinutes(30)));
        Assert.Equal(new DateTimeOffset(2026, 10, 25, 3, 0, 0, TimeSpan.Zero), buckets.ClockAt(Autumn.AddHours(1)));
    }

    [Fact]
    public void In_utc_every_bucket_has_the_number_after_the_one_before_it()
    {
        var buckets = new LocalBuckets(TimeZoneInfo.Utc);

        Assert.Equal(Spring.UtcTicks / Step.Ticks, buckets.NextAt(Spring));
        Assert.Equal(Enumerable.Range(0, 600), buckets.Order(Spring.AddDays(-1), 600));
        Assert.Equal(Enumerable.Range(1, 288), buckets.Ahead(Autumn, 288));
    }

    [Fact]
    public void What_was_learnt_in_another_zone_is_refused_with_both_names()
    {
        var fleet = FleetForecaster.Fit(Input(Spring, Day, Peak), new StreamOptions { Zone = Berlin }, CancellationToken.None);

        var refusal = Assert.Throws<InvalidDataException>(() => Restore(fleet, new StreamOptions()));

        Assert.Equal("The models were trained in time zone Europe/Berlin, but UTC is configured.", refusal.Message);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(10)]
    public void A_spike_of_every_friday_evening_is_proposed_in_local_time_through_a_change(int month)
    {
        var (change, buckets) = (month == 3 ? Spring : Autumn, new LocalBuckets(Berlin));
        var begin = change.AddDays(-15);
        double Friday(DateTimeOffset at) => TimeZoneInfo.ConvertTime(at, Berlin) is { DayOfWeek: DayOfWeek.Friday, Hour: 18 } ? 500 : 100 + (at.UtcTicks / Step.Ticks % 7);
        var columns = Enumerable.Range(0, 28 * Day).Select(k => new[] { (float)Friday(begin + (Step * k)) }).ToList();

        var found = ProposalFinder.Find(EventColumns.Total(buckets.Lay(columns, begin), null), Day, buckets.ClockAt(begin), Step, TimeZoneInfo.Utc);

        Assert.Equal("weekly friday 18:00", Assert.Single(found).Rule.ToString());
    }

    [Fact]
    public void A_zone_that_there_is_not_is_a_problem_of_the_options()
    {
        Assert.Empty(new ForecastOptions { TimeZone = "Europe/Berlin" }.Problems());
        Assert.Equal($"Forecasting:TimeZone \"Berlin/Europe\" {TimeZones.NotFound}", Assert.Single(new ForecastOptions { TimeZone = "Berlin/Europe" }.Problems()));
    }

    private static int LocalHour(DateTimeOffset at) => TimeZoneInfo.ConvertTime(at, Berlin).Hour;

    private static double Peak(DateTimeOffset at) => LocalHour(at) == 18 ? 500 : 100;

    private static float[] Column(DateTimeOffset at) => [(float)Peak(at)];

    private static ForecastInput Input(DateTimeOffset now, int count, Func<DateTimeOffset, double> load) =>
        new(LoadMetric.Cpu, now, [[.. Enumerable.Range(0, count).Select(k => (float)load(now - (Step * (count - k))))]], []);

    private static FleetForecaster Restore(FleetForecaster fleet, StreamOptions options) =>
        FleetForecaster.Read(new BinaryReader(new MemoryStream(Bytes(fleet))), options)!;

    private static byte[] Bytes(FleetForecaster fleet)
    {
        var stream = new MemoryStream();
        fleet.Write(new BinaryWriter(stream));
        return stream.ToArray();
    }
}
