using System.Globalization;
using System.IO.Pipes;
using System.Text;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Cli;

/// <summary>The forecast command as a user starts it.</summary>
public sealed class ForecastCommandTests : IDisposable
{
    private const string Header = "series_id,timestamp_utc_iso8601,value\n";

    private readonly string folder = Directory.CreateTempSubdirectory("forecast-command").FullName;

    private string Input => Path.Combine(folder, "in.csv");

    private string Output => Path.Combine(folder, "out.csv");

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Every_series_gets_every_step_with_ordered_quantiles()
    {
        var (code, error) = await RunAsync(Header + Rows("a", 40) + Rows("b", 3) + "c,2026-03-01T00:00:00Z,7\n", "--horizon", "5");

        var lines = await File.ReadAllLinesAsync(Output, TestContext.Current.CancellationToken);
        Assert.Equal((0, ""), (code, error));
        Assert.Equal("series_id,step,forecast,q05,q10,q25,q50,q75,q90,q95", lines[0]);
        Assert.Equal(
            new[] { "a", "b", "c" }.SelectMany(s => Enumerable.Range(1, 5).Select(h => $"{s},{h}")),
            lines.Skip(1).Select(l => string.Join(',', l.Split(',').Take(2))));
        Assert.All(lines.Skip(1).Select(l => l.Split(',').Skip(3).Select(v => double.Parse(v, CultureInfo.InvariantCulture)).ToList()), q => Assert.Equal(q.Order(), q));
    }

    [Theory]
    [InlineData("", "line 1: the file is empty")]
    [InlineData(Header, "The file has no rows of data")]
    [InlineData("a,2026-03-01T00:00:00Z,1\na,2026-03-01T00:05:00Z,1\n", "line 1: 'a,2026-03-01T00:00:00Z,1' is no header")]
    [InlineData(Header + "a,2026-03-01T00:00:00Z,1\na,2026-03-01T00:05:00Z,x\n", "line 3: 'x' is not a number")]
    [InlineData(Header + "a,2026-03-01T00:00:00Z,1\nfoo\n", "line 3: 'foo' has no timestamp")]
    [InlineData(Header + "a,2026-03-01T00:00:00Z,1,5\n", "line 2: 'a,2026-03-01T00:00:00Z,1,5' has more fields")]
    [InlineData(Header + "a,2026-03-01T25:00:00Z,1\n", "line 2: '2026-03-01T25:00:00Z' is not a timestamp")]
    [InlineData(Header + "a,2026-03-01T00:00:00Z,1\na,2026-03-01T00:05:00Z,1\na,2026-03-01T00:11:00Z,1\n", "line 4: series 'a' goes from")]
    [InlineData(Header + "a,01/03/2026 00:05,1\n", "line 2: '01/03/2026 00:05' can be read day first or month first; set --time-format")]
    [InlineData(Header + "a,2026-03-01T00:00:00Z,\"1,234\"\n", "line 2: '1,234' can be read in two ways; add --decimal")]
    [InlineData(Header + "a,2026-03-01T00:00:00Z,NaN\na,2026-03-01T00:05:00Z,-1\n", "No series has a value")]
    public async Task What_is_wrong_with_the_input_is_one_line_with_its_number_and_exit_code_2(string content, string expected)
    {
        var (code, error) = await RunAsync(content, "--horizon", "5");

        Assert.Equal(2, code);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd().Split('\n'));
        Assert.Equal([Input], Directory.GetFiles(folder));
    }

    [Theory]
    [InlineData("\ufeffseries_id;timestamp_utc_iso8601;value\r\na,b;2026-03-01 00:00;1,5\r\na,b;2026-03-01 00:05;1,5\r\n;;\r\n")]
    [InlineData("\n\"Series_ID\",\"timestamp_utc_iso8601\",\"value\"\n\"a,b\",\"2026-03-01T00:00:00Z\",\"1.5\"\n\"a,b\",\"2026-03-01T00:05:00Z\",1.5,,\n")]
    [InlineData("series_id\ttimestamp_utc_iso8601\tvalue\na,b\t2026-03-01T00:00:00Z\t1.5\na,b \t 2026-03-01T00:05:00Z\t1,5\n")]
    [InlineData("note,value,series_id,timestamp_utc_iso8601\nseen,1.5,\"a,b\",2026-03-01T00:00:00Z\n,1.5,\"a,b\",2026-03-01T00:05:00Z\n")]
    public async Task What_spreadsheets_write_is_read_as_it_is_meant(string content)
    {
        Assert.Equal((0, ""), await RunAsync(content, "--horizon", "1"));
        Assert.StartsWith("\"a,b\",1,1.5,", (await File.ReadAllLinesAsync(Output, TestContext.Current.CancellationToken))[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Names_that_are_not_utf8_are_refused_with_the_remedy()
    {
        var (code, error) = await RunAsync(Encoding.Latin1.GetBytes(Header + "K\u00f6ln,2026-03-01T00:00:00Z,1\n"), "--horizon", "1");

        Assert.Equal(2, code);
        Assert.Contains("line 2: the text is not UTF-8; save the file as UTF-8", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_name_stays_text_in_a_spreadsheet()
    {
        Assert.Equal((0, ""), await RunAsync(Header + Rows("=1+1", 3), "--horizon", "1"));
        Assert.StartsWith("'=1+1,1,", File.ReadAllLines(Output)[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Local_times_meet_their_event_and_an_event_without_a_series_is_reported()
    {
        var events = Path.Combine(folder, "events.csv");
        File.WriteAllText(events, "name,series,rule,minutes,factor,zone\nx,a,once 2026-03-02 12:00,60,3,Europe/Berlin\ny,A,daily 11:00,60,2,UTC\n");

        var (code, error) = await RunAsync(
            "time,a\n2026-03-02 09:00,10\n2026-03-02 10:00,10\n", "--horizon", "3", "--events", events, "--zone", "Europe/Berlin");

        Assert.Equal(0, code);
        Assert.Equal(["10", "30", "10"], File.ReadAllLines(Output).Skip(1).Select(line => line.Split(',')[2]));
        Assert.Contains("line 3: no series matches 'A'", Assert.Single(error.TrimEnd().Split('\n')), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--horizon 5 --model holt", "--model holt is unknown; use auto,")]
    [InlineData("--horizon 0", "--horizon 0 is outside 1..10000")]
    [InlineData("--horizon many", "Cannot parse argument 'many'")]
    [InlineData("", "Option '--horizon' is required")]
    public async Task What_is_wrong_with_the_options_is_one_line_and_exit_code_2(string options, string expected)
    {
        var (code, error) = await RunAsync(Header + Rows("a", 40), options.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(2, code);
        Assert.Contains(expected, error, StringComparison.Ordinal);
        Assert.Single(error.TrimEnd().Split('\n'));
    }

    [Fact]
    public async Task An_announced_event_multiplies_its_steps()
    {
        var events = Path.Combine(folder, "events.csv");
        await File.WriteAllTextAsync(events, "name,series,rule,minutes,factor\nsale,a*,once 2026-03-01 03:30,10,3\n", TestContext.Current.CancellationToken);

        // 40 rows from midnight: the forecast's first step begins at 03:20.
        var (code, error) = await RunAsync(Header + Rows("a1", 40) + Rows("b", 40), "--horizon", "6", "--events", events);

        Assert.Equal((0, ""), (code, error));
        var points = (await File.ReadAllLinesAsync(Output, TestContext.Current.CancellationToken)).Skip(1).Select(l => double.Parse(l.Split(',')[2], CultureInfo.InvariantCulture)).ToArray();
        Assert.Equal([1, 1, 3, 3, 1, 1], points[..6].Select((p, h) => Math.Round(p / points[6 + h], 3)));
    }

    [Theory]
    [InlineData("", "line 1: the header must be")]
    [InlineData("name,series,rule,minutes,factor\nx,*,hourly,10,2\n", "line 2: the rule 'hourly' is not valid")]
    [InlineData("name,series,rule,minutes,factor\nx,*,daily 09:00,10,2\nx,*,daily 09:00,0,2\n", "line 3: '0' minutes are outside")]
    [InlineData("name,series,rule,minutes,factor\nx,*,daily 09:00,10,many\n", "line 2: the factor 'many' is neither")]
    [InlineData("name,series,rule,minutes,factor,zone\nx,*,daily 09:00,10,2,Moon/Crater\n", "line 2: the zone 'Moon/Crater' is")]
    [InlineData("name,series,rule,minutes,factor\nx,*,daily 09:00\n", "line 2: 'x,*,daily 09:00' is not name,series")]
    public async Task What_is_wrong_with_the_events_is_one_line_with_its_number_and_exit_code_2(string content, string expected)
    {
        var events = Path.Combine(folder, "events.csv");
        await File.WriteAllTextAsync(events, content, TestContext.Current.CancellationToken);

        var (code, error) = await RunAsync(Header + Rows("a", 40), "--horizon", "1", "--events", events);

        Assert.Equal(2, code);
        Assert.Contains(expected, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("arima")]
    [InlineData("holt-winters")]
    [InlineData("regression-log")]
    [InlineData("harmonic-log")]
    public async Task Each_expert_can_forecast_alone(string model)
    {
        var (code, error) = await RunAsync(Header + Rows("a", 700), "--horizon", "3", "--model", model);

        Assert.Equal((0, ""), (code, error));
        var points = (await File.ReadAllLinesAsync(Output, TestContext.Current.CancellationToken)).Skip(1).Select(l => double.Parse(l.Split(',')[2], CultureInfo.InvariantCulture));
        Assert.All(points, p => Assert.InRange(p, 8, 18));
    }

    [Fact]
    public async Task Refused_values_are_counted_and_become_gaps()
    {
        var (code, error) = await RunAsync(Header + Rows("a", 40) + "b,2026-03-01T00:00:00Z,3\nb,2026-03-01T00:05:00Z,-1\nb,2026-03-01T00:10:00Z,NaN\n", "--horizon", "1");

        Assert.Equal(0, code);
        Assert.Contains("line 43 and 1 more: the value is missing, unreadable, negative or infinite", error, StringComparison.Ordinal);
        Assert.Equal(3, (await File.ReadAllLinesAsync(Output, TestContext.Current.CancellationToken)).Length);
    }

    [Fact]
    public async Task An_output_of_before_is_kept_where_the_input_is_wrong()
    {
        await File.WriteAllTextAsync(Output, "before", TestContext.Current.CancellationToken);

        var (code, _) = await RunAsync(Header + Rows("a", 40) + "broken\nin\nfour\nrows\n", "--horizon", "1");

        Assert.Equal(2, code);
        Assert.Equal("before", await File.ReadAllTextAsync(Output, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Seasons_follow_the_clock_of_the_zone_over_a_change_of_it()
    {
        // Ten times the load at eight o'clock in Berlin, until the day before clocks go forward on March 29, 2026.
        var berlin = TestZone.Of("Europe/Berlin");
        var start = new DateTimeOffset(2026, 3, 8, 0, 0, 0, TimeSpan.Zero);
        var rows = string.Concat(Enumerable.Range(0, 21 * 24).Select(h => start.AddHours(h)).Select(at => $"a,{at:yyyy-MM-ddTHH:mm:ssZ},{(TimeZoneInfo.ConvertTime(at, berlin).Hour == 8 ? 1000 : 100)}\n"));
        async Task<int> BusiestAsync(params string[] zone)
        {
            Assert.Equal((0, ""), await RunAsync(Header + rows, ["--horizon", "24", .. zone]));
            var lines = await File.ReadAllLinesAsync(Output, TestContext.Current.CancellationToken);
            return lines.Skip(1).Select((l, h) => (Hour: h, Load: double.Parse(l.Split(',')[2], CultureInfo.InvariantCulture))).MaxBy(l => l.Load).Hour;
        }

        Assert.Equal(7, await BusiestAsync());
        Assert.Equal(6, await BusiestAsync("--zone", "Europe/Berlin"));
        var (code, error) = await RunAsync(Header + rows, "--horizon", "24", "--zone", "Mars");
        Assert.Equal(2, code);
        Assert.Contains("--zone Mars is not a time zone", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pipes_are_read_and_written_and_never_replaced()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "The pipes are named through /proc.");
        using var rows = new AnonymousPipeServerStream(PipeDirection.Out);
        using var forecast = new AnonymousPipeServerStream(PipeDirection.In);
        string Place(AnonymousPipeServerStream pipe) => $"/proc/self/fd/{pipe.GetClientHandleAsString()}";
        await rows.WriteAsync(Encoding.UTF8.GetBytes(Header + Rows("a", 40)), TestContext.Current.CancellationToken);
        var (input, output, error) = (Place(rows), Place(forecast), new StringWriter());
        rows.SafePipeHandle.Dispose();

        Assert.Equal((0, ""), (await CommandLine.RunAsync(["forecast", "--input", input, "--output", output, "--horizon", "2"], error), error.ToString()));
        forecast.DisposeLocalCopyOfClientHandle();
        var written = await new StreamReader(forecast).ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.Equal(["series_id", "a", "a"], written.TrimEnd().Split('\n').Select(l => l.Split(',')[0]));
    }

    [Fact]
    public async Task The_input_is_never_overwritten()
    {
        await File.WriteAllTextAsync(Input, Header + Rows("a", 40), TestContext.Current.CancellationToken);
        var error = new StringWriter();

        Assert.Equal(2, await CommandLine.RunAsync(["forecast", "--input", Input, "--output", Input, "--horizon", "1"], error));
        Assert.Contains("is the input; name another file", error.ToString(), StringComparison.Ordinal);
    }

    private static string Rows(string series, int count)
    {
        var start = new DateTime(2026, 3, 1, 0, 0, 0, DateTimeKind.Utc);
        return string.Concat(Enumerable.Range(0, count).Select(i => string.Create(CultureInfo.InvariantCulture, $"{series},{start.AddMinutes(5 * i):yyyy-MM-ddTHH:mm:ssZ},{10 + (i % 7)}\n")));
    }

    private Task<(int Code, string Error)> RunAsync(string content, params string[] options) => RunAsync(Encoding.UTF8.GetBytes(content), options);

    private async Task<(int Code, string Error)> RunAsync(byte[] content, params string[] options)
    {
        await File.WriteAllBytesAsync(Input, content, TestContext.Current.CancellationToken);
        var error = new StringWriter();
        var code = await CommandLine.RunAsync(["forecast", "--input", Input, "--output", Output, .. options], error);
        return (code, error.ToString());
    }
}
