using System.Text;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Platform.QueryLogs;

/// <summary>Logs as people and programs save them.</summary>
public sealed class LogFormatTests
{
    private static readonly TimeZoneInfo Berlin = TestZone.Of("Europe/Berlin");

    [Theory]
    [InlineData("timestamp, key, op\n2026-03-14T06:00:00Z, /a, GET\n2026-03-14T12:00:00Z, \"/b\", SET\n")]
    [InlineData("2026-03-14T06:00:00Z, /a, GET\n2026-03-14T12:00:00Z, /b, SET\n")]
    [InlineData("Time (UTC)\tKEY\tCommand\r2026-03-14 06:00:00 UTC\t/a\tget\r2026-03-14 12:00:00 UTC\t/b\tset\r")]
    [InlineData("sep=;\nMy report;;\n;;\ntimestamp;key;op\n14.03.2026 06:00;/a;GET\n  \n14.03.2026 12:00;/b;SET\n;;\n")]
    [InlineData("timestamp,key,op\n1773468000,/a,GET\n\ufefftimestamp,key,op\n1773489600,/b,SET\n")]
    [InlineData("1773468000,GET,/a\n1773489600,SET,/b\n")]
    [InlineData("/a;1773468000,0;GET\n/b;1773489600,0;SET\n")]
    [InlineData("timestamp   key  op\n1773468000  /a   GET\n1773489600  /b   SET\n")]
    [InlineData("date,time,key,kind\n3/14/2026,6:00 AM,/a,GET\n3/14/2026,12:00 PM,/b,SET\n")]
    [InlineData("timestamp,key,op\n46095.25,/a,GET\n46095.5,/b,SET\n")]
    [InlineData("1773468000,/a,2,100,1,get,0\n1773489600,/b,2,100,1,set,3600\n")]
    [InlineData("{\"ts\":1773468000,\"key\":\"/a\",\"op\":\"GET\"}\n{\"op\":\"SET\",\"key\":[\"\\/b\"],\"ts\":\"2026-03-14T12:00Z\"}\n")]
    [InlineData("OK\n1773468000.000000 [0 [::1]:1] \"get\" \"/a\"\n"
        + "1773468001.1 [0 lua] \"PING\"\n1773489600.0 [0 lua] \"SET\" \"/b\" \"\\\"\"\n")]
    [InlineData("""
        192.0.2.1 - - [14/Mar/2026:07:00:00 +0100] "GET /a?x=1 HTTP/1.1" 200 12 "-" "a, b; c"
        example.org:443 192.0.2.1 - ann [14/Mar/2026:12:00:00 +0000] "POST /b HTTP/2.0" 200 12
        """)]
    public void An_ordinary_log_gives_the_requests_of_a_clean_one(string text)
    {
        var (rows, reader) = Read(text);

        Assert.Equal(["2026-03-14 06:00:00Z /a False", "2026-03-14 12:00:00Z /b True"], rows.Select(r => $"{r.At:u} {r.Key} {r.IsWrite}"));
        Assert.Equal(0, reader.Rejected);
        Assert.Contains("2 keys, 1 read, 1 write", reader.Summary, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MGET a b c", "a b c")]
    [InlineData("MSET a 1 b 2", "a! b!")]
    [InlineData("BLPOP a b 0", "a! b!")]
    [InlineData("EVALSHA f00 2 a b arg", "a b")]
    [InlineData("EVAL return 99999999999", "")]
    [InlineData("ZUNIONSTORE d 2 a b WEIGHTS 1 2", "d! a b")]
    [InlineData("BITOP AND d a", "d! a")]
    [InlineData("COPY a b", "a b!")]
    [InlineData("SORT a STORE d", "a d!")]
    [InlineData("XREAD COUNT 2 STREAMS a b 0 0", "a b")]
    [InlineData("OBJECT ENCODING a", "a")]
    [InlineData("SELECT 0", "")]
    [InlineData("INFO memory", "")]
    [InlineData("GET", "")]
    public void Monitor_gives_every_key_of_a_command(string command, string keys)
    {
        var (rows, _) = Read($"1773468000.0 [0 c] {string.Join(' ', command.Split(' ').Select(word => $"\"{word}\""))}");

        Assert.Equal(keys, string.Join(' ', rows.Select(r => r.Key + (r.IsWrite ? "!" : ""))));
    }

    [Fact]
    public void Monitor_undoes_escapes_and_reads_the_key_in_front_of_a_large_value()
    {
        var (rows, _) = Read($$"""1773468000.0 [0 c] "SET" "\xc3\xa9\xff\n\"\\" "{{new string('v', 300_000)}}" """);

        Assert.Equal("C3A9FF0A225C", Convert.ToHexString(RawText.Encode(Assert.Single(rows).Key)));
    }

    [Fact]
    public void Keys_keep_their_line_breaks_quotes_and_blanks_and_a_stray_quote_costs_one_line()
    {
        var (rows, reader) = Read("timestamp,key,op\n1,\"a\r\n\nb\",GET\n2,\"open,GET\n3,c\"d,GET\n4,\"e\",GET\n5, f,GET\n");

        Assert.Equal(["a\r\n\nb", "c\"d", "e", " f"], rows.Select(r => r.Key));
        Assert.StartsWith("line 5: a quote is not closed", Assert.Single(reader.FirstRejected), StringComparison.Ordinal);
        Assert.StartsWith("line 8: the key starts or ends with a space", Assert.Single(reader.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1773468000,web-1,a,GET\n", "--columns")]
    [InlineData("{\"when\":1773468000,\"what\":\"a\"}\n", "--columns")]
    [InlineData("01/02/2026 08:00,a,GET\n", "--time-format")]
    [InlineData("46095,a,GET\n", "--time-format to Unix or Spreadsheet")]
    [InlineData("[{\"ts\":1773468000,\"key\":\"a\"}]\n", "one object per line")]
    public void An_ambiguous_log_is_refused_with_the_remedy(string text, string remedy) =>
        Assert.Contains(remedy, Read(text).Reader.Failure, StringComparison.Ordinal);

    [Theory]
    [InlineData("{\"when\":1773468000,\"what\":\"a\",\"key\":\"other\"}\n")]
    [InlineData("key,what,when\nother,a,1773468000\n")]
    public void Columns_may_be_named(string text) =>
        Assert.Equal("a", Assert.Single(Read(text, new ReadOptions { Columns = "timestamp=when,key=what" }).Rows).Key);

    [Fact]
    public void Listed_columns_replace_a_header_below_a_title()
    {
        var (rows, reader) = Read("Export\ntime;a;b\n1773468000;x;y\n", new ReadOptions { Columns = "timestamp,-,key" });

        Assert.Equal(("y", 0L), (Assert.Single(rows).Key, reader.Rejected));
    }

    [Fact]
    public void Local_times_follow_the_clocks_going_back()
    {
        string[] times = ["01:50", "02:10", "02:50", "02:10", "02:50", "03:10"];

        var (rows, reader) = Read(string.Concat(times.Select(time => $"2026-10-25 {time},k,GET\n")), new ReadOptions { Zone = Berlin });

        Assert.Equal(["23:50", "00:10", "00:50", "01:10", "01:50", "02:10"], rows.Select(r => $"{r.At:HH:mm}"));
        Assert.Contains("Europe/Berlin", reader.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void A_replay_sends_in_the_order_of_time_and_keeps_the_order_of_equal_times()
    {
        var (log, order) = (Read("3,c,GET\n1,a,GET\n2,x,SET\n2,x,GET\n").Rows, new TimeOrder());

        Assert.Equal([log[1], log[2], log[3], log[0]], order.Sort(log));
        Assert.Equal(0, order.Late);
    }

    private static (List<LoggedRequest> Rows, LogReader Reader) Read(string text, ReadOptions? options = null)
    {
        using var reader = new LogReader(new MemoryStream(Encoding.UTF8.GetBytes(text)), options);
        return ([.. reader.Read()], reader);
    }
}
