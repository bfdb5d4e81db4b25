using System.Text;
using ShardConsole.ControlPlane.Cli.Series;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Cli;

/// <summary>Series as people and programs save them. @8 stands for 08:00 UTC on 14 March 2026.</summary>
public sealed class SeriesFileTests
{
    private const string Header = "series_id,timestamp,value\n";

    private static readonly ReadOptions Berlin = new() { Zone = TestZone.Of("Europe/Berlin") };

    [Theory]
    [InlineData(Header + "a,@9,1250\na,@8,1200\n")]
    [InlineData("Report,,\nDate,2026-03-20,\n\nSeries Id,Time (UTC),VALUE,\n,,ops/s\na,@8,1200,\n,,\na,@9,1250,\nTotal,,2450\n")]
    [InlineData("\"Time\",\"a\"\n1773475200000,1200\n1773478800000,1250\n")]
    [InlineData(",a\n2026-03-14 08:00,1200\n2026-03-14 09:00,1250\n")]
    [InlineData("host,when,requests\na,@8,1200\na,@9,1250\n")]
    [InlineData("Date;Time;a\r14.03.2026;08:00;1.200\r14.03.2026;09:00;1.250,0\r")]
    [InlineData("time\ta\n14/03/2026 08:00\t1,200\n14/03/2026 09:00\t1,250.0\n")]
    [InlineData("time,a\n46095.33333333,1200\n46095.375,1250\n")]
    [InlineData(Header + "a,@8,1200\na,@9,1250\na,@8,1200\n")]
    [InlineData("""{"data":{"result":[{"metric":{"job":"a"},"values":[[1773475200,"1200"],[1773478800,"1250"]]}]}}""")]
    public void An_ordinary_file_gives_the_series_of_a_clean_one(string text) =>
        Assert.Equal(["a 01:00:00 2026-03-14 09:00:00Z 1200 1250"], Read(text).Series);

    [Theory]
    [InlineData(Header + "a,@7,1\nb,@7,4\na,@8,2\nb,@8,5\n")]
    [InlineData("Time,a,b\n@7,1,4\n@8,2,5\n")]
    public void Series_may_be_interleaved_or_side_by_side(string text) =>
        Assert.Equal(["a 01:00:00 2026-03-14 08:00:00Z 1 2", "b 01:00:00 2026-03-14 08:00:00Z 4 5"], Read(text).Series);

    [Theory]
    [InlineData("")]
    [InlineData("a,@8,\n")]
    [InlineData("a,@8,#N/A\n")]
    public void A_missing_row_or_value_is_a_gap_and_a_warning(string row)
    {
        var (series, warnings) = Read($"{Header}a,@6,1\na,@7,2\n{row}a,@9,3\n");

        Assert.Equal(["a 01:00:00 2026-03-14 09:00:00Z 1 2 gap 3"], series);
        Assert.StartsWith("line 4:", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a,@8,oops", "'oops' is not a number")]
    [InlineData("a,2026-03-14T0,5", "'2026-03-14T0' is not a timestamp")]
    [InlineData("a,@8,5,5", "more fields than the header")]
    [InlineData("a,@8,\"5", "a quote is not closed")]
    [InlineData(",@8,5", "names no series")]
    public void An_unusable_row_in_a_sound_series_is_a_gap_and_a_warning(string row, string problem)
    {
        var (series, warnings) = Read($"{Header}a,@6,1\na,@7,2\n{row}\na,@9,3\n");

        Assert.Equal(["a 01:00:00 2026-03-14 09:00:00Z 1 2 gap 3"], series);
        Assert.Contains(warnings, w => w.StartsWith("line 4:", StringComparison.Ordinal) && w.Contains(problem, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(3, 10)]
    [InlineData(5, 100)]
    public void More_than_a_few_unusable_rows_are_refused(int few, int rows)
    {
        string Table(int bad) =>
            Header + string.Concat(Enumerable.Range(0, rows).Select(i => $"a,{1773475200 + (60 * i)},{(i < bad ? "1.2 K" : "7")}\n"));

        Assert.Single(Read(Table(few)).Series);
        Assert.Contains(Read(Table(few)).Warnings, warning => warning.StartsWith("line 3 and 1 more: '1.2 K'", StringComparison.Ordinal));
        var error = Assert.Throws<InputException>(() => Read(Table(few + 1)));
        Assert.Matches($"^line 2: '1.2 K' is not a number.*{few + 1} of {rows}, too many", error.Message);
    }

    [Fact]
    public void A_series_without_values_does_not_stop_the_others()
    {
        var (series, warnings) = Read(Header + "idle,@8,NaN\na,@8,1\n");

        Assert.StartsWith("a ", Assert.Single(series), StringComparison.Ordinal);
        Assert.Contains(warnings, warning => warning.Contains("'idle'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("10-25 01:00,1|10-25 02:00,2|10-25 02:00,3|10-25 03:00,4", "01:00:00 2026-10-25 02:00:00Z")]
    [InlineData("10-25 03:00,4|10-25 02:00,3|10-25 02:00,2|10-25 01:00,1", "01:00:00 2026-10-25 02:00:00Z")]
    [InlineData("03-29 00:00,1|03-29 01:00,2|03-29 03:00,3|03-29 04:00,4", "01:00:00 2026-03-29 02:00:00Z")]
    [InlineData("03-28,1|03-29,2|03-30,3|03-31,4", "1.00:00:00 2026-03-30 22:00:00Z")]
    [InlineData("01-01 08:00:01,1|01-01 08:04:59,2|01-01 08:10:02,3|01-01 08:15:00,4", "00:05:00 2026-01-01 07:15:00Z")]
    public void Steps_stay_regular_across_clock_changes_and_jitter(string rows, string stepAndLast) => Assert.Equal(
        [$"a {stepAndLast} 1 2 3 4"], Read("time,a\n" + string.Concat(rows.Split('|').Select(row => $"2026-{row}\n")), Berlin).Series);

    [Theory]
    [InlineData("time\ta\n@8\t1,200\n", "--decimal")]
    [InlineData("time\ta\n@8\t1.200\n", "--decimal Comma for 1200, or --decimal Point for 1.2")]
    [InlineData("time;a\n@8;1,200\n", "--decimal Point for 1200, or --decimal Comma for 1.2")]
    [InlineData("time,a\n@8,1\n@8,2\n", "--zone")]
    [InlineData("time,a\n2026-03-29 02:30,1\n", "--input-zone")]
    [InlineData("time,a,b\n@8,1.2 K,3\n", "without units")]
    [InlineData("time,a\n2026-01-01,1\n2026-02-01,1\n2026-03-01,1\n", "months")]
    [InlineData("time,a\n1773475200,1\n1773475201,1\n1773475202,1\n1775475200,1\n", "fewer than 1 of 1000")]
    [InlineData("""{"status":"error","error":"parse error"}""", "parse error")]
    [InlineData("""{"data":{"resultType":"vector","result":[{"metric":{},"value":[1,"1"]}]}}""", "query_range")]
    public void An_ambiguous_file_is_refused_with_the_remedy(string text, string remedy) =>
        Assert.Contains(remedy, Assert.Throws<InputException>(() => Read(text, Berlin)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("7\t@8\t1,200\t3\n", "series,timestamp,value,-")]
    [InlineData("shard\tt\tcpu\tvalue\n7\t@8\t1,200\t3\n", "series=shard,timestamp=t,value=cpu")]
    public void Options_settle_columns_and_numbers(string text, string columns) => Assert.Equal(
        ["7 00:00:00 2026-03-14 08:00:00Z 1200"], Read(text, new ReadOptions { Columns = columns, Decimal = DecimalMark.Point }).Series);

    [Fact]
    public void Beyond_the_limit_of_values_only_grouped_rows_are_read()
    {
        const string Grouped = Header + "a,@7,1\na,@8,2\nb,@7,3\nb,@8,4\nc,@7,5\nc,@8,6\n";

        Assert.Equal(Read(Grouped).Series, Read(Grouped, maxValues: 3).Series);
        Assert.All([Grouped + "a,@9,1\n", "time,a,b\n@7,1,1\n@8,1,1\n"], text => Assert.Contains(
            "more than 3 values", Assert.Throws<InputException>(() => Read(text, maxValues: 3)).Message, StringComparison.Ordinal));
    }

    [Fact]
    public void The_size_of_json_is_limited()
    {
        var bytes = new byte[(PrometheusSeries.MaxMegabytes << 20) + 1];
        using var file = new InputFile(new MemoryStream(bytes), SeriesFile.MaxBytes);

        var error = Assert.Throws<InputException>(() => PrometheusSeries.Read(file).Count());
        Assert.Contains("32 MiB", error.Message, StringComparison.Ordinal);
    }

    private static (List<string> Series, IReadOnlyList<string> Warnings) Read(string text, ReadOptions? options = null, int maxValues = 100)
    {
        text = Enumerable.Range(6, 4)
            .Aggregate(text, (all, h) => all.Replace($"@{h}", $"2026-03-14T0{h}:00:00Z", StringComparison.Ordinal));
        using var file = new InputFile(new MemoryStream(Encoding.UTF8.GetBytes(text)), SeriesFile.MaxBytes);
        var warnings = new InputWarnings();
        var series = new SeriesFile(file, options ?? new ReadOptions(), warnings, maxValues).Read(horizon: 1).Select(s =>
            $"{s.Name} {s.Step} {s.Last:u} {string.Join(' ', s.State.Values[..s.State.Length].Select(v => v < 0 ? "gap" : $"{v}"))}");
        return ([.. series], warnings.ToList());
    }
}
