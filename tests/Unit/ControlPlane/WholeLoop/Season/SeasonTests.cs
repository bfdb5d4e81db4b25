using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Hosting.Jobs;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Season;

/// <summary>Thirteen weeks of one control plane, with daily plans and resizes, a clock change and restarts. See bench/run soak.</summary>
[Trait("Tier", "Soak")]
public sealed class SeasonTests(ITestOutputHelper output)
{
    /// <summary>All retentions but that of the hourly history are reached. No later restart can hide a leak.</summary>
    private const int SettledWeek = 7;

    private const int TrainedWeek = 5;

    /// <summary>What the manual says grows.</summary>
    private static readonly string[] Growing = ["audit", "plans", "plan_log", "plan_moves", SeasonWeek.HourFrames];

    private readonly SeasonLoad load = new(Variable("SHARDCONSOLE_TEST_SEED") ?? 1);

    [Theory(Explicit = true)]
    [InlineData("sqlite")]
    [InlineData("postgres")]
    public async Task Nothing_grows_after_the_retention_and_the_forecast_stays_as_good(string database)
    {
        await using var loop = await ScalingLoop.StartAsync(new ScalingSetup(SeasonLoad.Start, 2, 3, load.At)
        {
            Gigabytes = 1,
            ForecastMinutes = 30,
            PlanMinutes = 5,
            TimeZone = SeasonLoad.Zone,
            Postgres = database == "postgres" ? PostgresServer.Open(PostgresServer.Shared.CreateMigrated()) : null,
        });
        loop.RecordsTimeline = true;
        output.WriteLine(SeasonWeek.Header);
        var weeks = new List<SeasonWeek>();
        foreach (var number in Enumerable.Range(1, Variable("SHARDCONSOLE_SOAK_WEEKS") ?? 13))
        {
            var errors = new List<double>();
            for (var day = 0; day < 7; day++)
            {
                errors.Add(await RunDayAsync(loop, restarts: day == 2 && number < SettledWeek));
            }

            weeks.Add(await SeasonWeek.MeasureAsync(number, loop, errors.Average()));
            output.WriteLine(weeks[^1].Line);
        }

        var (settled, last) = (weeks[Math.Min(SettledWeek, weeks.Count) - 1], weeks[^1]);
        foreach (var (name, size) in last.Sizes.Where(size => size.Value > 0))
        {
            output.WriteLine($"WEEK {settled.Number} to {last.Number}: {name} from {settled.Sizes.GetValueOrDefault(name)} to {size}");
        }

        var trained = weeks[Math.Min(TrainedWeek, weeks.Count) - 1].Error;
        Assert.All(
            last.Sizes.ExceptBy(Growing, size => size.Key),
            size => Assert.InRange(size.Value, 0, 20 + (1.15 * settled.Sizes.GetValueOrDefault(size.Key))));
        Assert.InRange(last.Error, 0, 1.15 * trained);
        Assert.True(last.Sizes["plans"] > 7 * weeks.Count);
        Assert.True(last.Sizes["server_history"] > 0 && last.Sizes["incidents"] >= Math.Min(7 * weeks.Count, 42) - 1);
        output.WriteLine($"RESULT season database={database} days={7 * weeks.Count} error_week5={trained:0.000} error={last.Error:0.000}");
    }

    private static int? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <returns>The mean error of its forecasts.</returns>
    private async Task<double> RunDayAsync(ScalingLoop loop, bool restarts)
    {
        var (missed, total) = (0.0, 0.0);
        for (var hour = 0; hour < 24; hour++)
        {
            // One incident a day.
            loop.Plane.Get<ConfigurationStatus>().Alerts = hour == 9 ? [new("The configuration file was not applied", "")] : [];
            await loop.RunAsync(TimeSpan.FromHours(1));
            await loop.Plane.Get<TrimJob>().RunTurnAsync();
            var frame = loop.Plane.Get<IForecastReader>().Latest(LoadMetric.Cpu)!;
            var step = ForecastSteps.Fine - 1;
            var actual = load.Expected(frame.Starts[step] + (frame.Spans[step] / 2));
            missed += actual.Zip(frame.Mean[step], (was, forecast) => Math.Abs(was - forecast)).Sum();
            total += actual.Sum();
            await (restarts && hour == 9 ? loop.RestartAsync() : Task.CompletedTask);
        }

        loop.Minutes.Clear();
        return missed / total;
    }
}
