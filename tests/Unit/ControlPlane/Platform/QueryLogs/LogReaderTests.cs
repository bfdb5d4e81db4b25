using System.IO.Compression;
using System.Text;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.Unit.ControlPlane.Platform.QueryLogs;

public sealed class LogReaderTests
{
    private static readonly DateTimeOffset At = new(2024, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [Theory]
    [InlineData("2024-01-02T03:04:05Z,k,GET")]
    [InlineData("2024-01-02T03:04:05.000Z,k,get")]
    [InlineData("2024-01-02T05:04:05+02:00,k,HEAD")]
    [InlineData("2024-01-02 03:04:05,k,anything")]
    [InlineData("20240102T030405Z,k,GET")]
    [InlineData("20240102T050405.000+0200,k,GET")]
    [InlineData("2024-01-01T21:34:05-05:30,k,GET")]
    [InlineData("1704164645,k,GET")]
    [InlineData("1704164645.0,k,GET")]
    [InlineData("1704164645000,k,GET")]
    [InlineData("1704164645000000,k,GET")]
    [InlineData("1704164645000000000,k,GET,more,fields")]
    [InlineData("\"2024-01-02T03:04:05Z\",\"k\",\"GET\"\r")]
    public void Every_way_to_write_a_read_is_understood(string line) => Assert.Equal([new LoggedRequest(At, "k", false)], Read(line).Rows);

    [Theory]
    [InlineData("SET")]
    [InlineData("write")]
    [InlineData("POST")]
    [InlineData("Incr")]
    public void Operations_that_change_a_key_are_writes(string op) => Assert.Equal([new LoggedRequest(At, "k", true)], Read($"1704164645,k,{op}").Rows);

    [Fact]
    public void A_heading_names_the_columns_in_any_order()
    {
        var (rows, reader) = Read("op,size,Key,time\nSET,3,\"a,\"\"b\"\"\",1704164645\n");

        Assert.Equal([new LoggedRequest(At, "a,\"b\"", true)], rows);
        Assert.Equal((1L, 0L), (reader.Rows, reader.Rejected));
    }

    [Theory]
    [InlineData("\ufefftimestamp;key;op\r\n2024-01-02T03:04:05Z;a,b;SET\r\n")]
    [InlineData("timestamp\tkey\top\n2024-01-02T03:04:05Z\ta,b\tSET\n")]
    public void A_heading_shows_what_separates_the_columns(string text) => Assert.Equal([new LoggedRequest(At, "a,b", true)], Read(text).Rows);

    [Theory]
    [InlineData("-,timestamp,key,op", "x,2024-01-02T03:04:05Z,k,SET", true)]
    [InlineData("key|time", "k|1704164645|SET", false)]
    [InlineData("timestamp - client op key", "1704164645 - c7 \"SET\" \"k\" \"value\"", true)]
    [InlineData("-,timestamp,key,op", "x;2024-01-02T03:04:05Z;k;SET", true)]
    public void Columns_may_be_named_by_the_caller(string columns, string line, bool isWrite)
    {
        var mapping = LogColumns.Parse(columns);
        Assert.NotNull(mapping);
        using var reader = new LogReader(new MemoryStream(Encoding.UTF8.GetBytes($"what,this,log,calls,them\n{line}\n{line}\nnonsense\n")), new ReadOptions { Columns = columns });
        Assert.Equal([new(At, "k", isWrite), new(At, "k", isWrite)], reader.Read().Select(r => r with { Client = null }));
        Assert.Equal((1L, null), (reader.Rejected, reader.Failure));
        Assert.Equal(mapping, LogColumns.Parse(mapping.ToString()));
    }

    [Theory]
    [InlineData("key,op", "key,op lacks timestamp or key")]
    [InlineData("a,b,c", "a,b,c lacks timestamp or key")]
    [InlineData("colour=red", "'colour=red' is not role=name")]
    public void A_mapping_without_time_or_key_is_refused(string columns, string problem) =>
        Assert.StartsWith(problem, LogColumns.Problem(columns), StringComparison.Ordinal);

    [Theory]
    [InlineData("session")]
    [InlineData("Client")]
    [InlineData("connection")]
    public void A_column_may_name_the_client(string column) =>
        Assert.Equal([new LoggedRequest(At, "k", false, "c7"), new LoggedRequest(At, "k", false)], Read($"timestamp,key,op,{column}\n1704164645,k,GET,c7\n1704164645,k,GET\n").Rows);

    [Fact]
    public void A_gzip_file_is_recognised_by_its_beginning()
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionMode.Compress, leaveOpen: true))
        {
            gzip.Write("timestamp,key,op\n1704164645,k,GET\n"u8);
        }

        packed.Position = 0;
        using var reader = new LogReader(packed);
        Assert.Equal([new LoggedRequest(At, "k", false)], reader.Read());
        Assert.Null(reader.Failure);
    }

    [Fact]
    public void A_damaged_gzip_file_is_said_to_be_so()
    {
        using var reader = new LogReader(new MemoryStream([0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 0xFF, 0xFF, 0xFF, 0xFF]));
        Assert.Empty(reader.Read());
        Assert.StartsWith("The gzip data are damaged", reader.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void A_gzip_file_that_was_cut_off_anywhere_is_said_to_be_so()
    {
        var packed = new MemoryStream();
        var wholes = new List<long> { 0 };
        for (var member = 0; member < 2; member++)
        {
            using (var gzip = new GZipStream(packed, CompressionMode.Compress, leaveOpen: true))
            {
                gzip.Write(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(0, 20).Select(i => $"{1704164645 + (i * i * 7919)},k{i * member},GET\n"))));
            }

            wholes.Add(packed.Length);
        }

        // 2: the magic number. A file that ends between two members is a whole one.
        for (var length = 2; length <= packed.Length; length++)
        {
            using var reader = new LogReader(new MemoryStream(packed.ToArray(), 0, length));
            var rows = reader.Read().Count();
            Assert.Equal(wholes.Contains(length), reader.Failure is null);
            Assert.True(reader.Failure is not null || rows == 20 * wholes.IndexOf(length));
        }
    }

    [Theory]
    [InlineData("13/13/2024")]
    [InlineData("15 Nox 2024 16:57:50")]
    [InlineData("2024-11-15T16:57:50 CST")]
    [InlineData("2024-11-15T165750")]
    [InlineData("2024-11-15T24:01:00Z")]
    [InlineData("2024-02-30")]
    [InlineData("15.11.2024 24:00")]
    [InlineData("2024-11-15T16:57:50+15:00")]
    [InlineData("20241115T1657505")]
    [InlineData("2024-11-15T")]
    [InlineData("1969-12-31T23:59:59Z")]
    public void Times_of_other_forms_are_rejected_and_never_guessed(string time)
    {
        var (rows, reader) = Read($"{time},k,GET");

        Assert.Empty(rows);
        Assert.Equal($"line 1: the timestamp is not a date of the years 1970 to 2100: {time},k,GET", Assert.Single(reader.FirstRejected));
    }

    [Theory]
    [InlineData("2024-11-15", "2024-11-15T00:00:00.0000000")]
    [InlineData("2024-11-15T16:57", "2024-11-15T16:57:00.0000000")]
    [InlineData("2024-11-15T16:57:50.25", "2024-11-15T16:57:50.2500000")]
    [InlineData("2024-11-15 16:57:50.123456789+01", "2024-11-15T15:57:50.1234567")]
    [InlineData("2024-11-15T24:00:00Z", "2024-11-16T00:00:00.0000000")]
    [InlineData("20241115T165750Z", "2024-11-15T16:57:50.0000000")]
    [InlineData("20241115T1657-0100", "2024-11-15T17:57:00.0000000")]
    [InlineData("2024-02-29T23:59:59,5Z", "2024-02-29T23:59:59.5000000")]
    public void Iso_times_are_read_exactly(string text, string expected)
    {
        Assert.True(TimeText.TryParse(text, TimeFormat.Auto, out var at));
        Assert.Equal(expected, at.ToString("yyyy-MM-ddTHH:mm:ss.fffffff", System.Globalization.CultureInfo.InvariantCulture));
    }

    [Fact]
    public void Bad_lines_are_counted_and_the_first_kept_with_line_and_reason()
    {
        var (rows, reader) = Read($"1704164645,k,GET\nx,k,GET\n1704164645,,GET\n1704164645,k,\n1704164645,k\n\n1704164645,\"k,GET\n1704164645,{new string('k', 70_000)},GET\n1704164646,z,GET");

        Assert.Equal(["k", "z"], rows.Select(r => r.Key));
        Assert.Equal((2L, 6L), (reader.Rows, reader.Rejected));
        Assert.Equal(
            [
                "line 2: the timestamp is not a date of the years 1970 to 2100: x,k,GET",
                "line 3: the key is empty: 1704164645,,GET",
                "line 4: the operation is empty: 1704164645,k,",
                "line 5: 2 fields instead of 3: 1704164645,k",
                "line 7: a quote is not closed: 1704164645,\"k,GET",
                $"line 8: longer than 65536 characters: 1704164645,{new string('k', 109)}...",
            ],
            reader.FirstRejected);
        Assert.Null(reader.Failure);
    }

    [Fact]
    public void No_more_than_twenty_bad_lines_are_kept()
    {
        var (_, reader) = Read("1704164645,k,GET\n" + string.Concat(Enumerable.Repeat("bad\n", 50)));
        Assert.Equal((50L, 20), (reader.Rejected, reader.FirstRejected.Count));
    }

    [Theory]
    [InlineData("", "The file is empty.")]
    [InlineData("timestamp,key,op\n", "The file has no requests: it holds at most a header and blank lines.")]
    [InlineData("hello\nworld\n", "No request could be read as CSV (columns timestamp,key,op). If the columns differ, list them with --columns. First error: line 1: 1 field instead of 3: hello")]
    public void A_file_without_any_request_fails_clearly(string text, string failure) => Assert.Equal(failure, Read(text).Reader.Failure);

    [Fact]
    public void A_long_file_that_is_no_csv_is_given_up_early()
    {
        var (_, reader) = Read(string.Concat(Enumerable.Repeat("no csv\n", 5000)));
        Assert.StartsWith("No request could be read", reader.Failure, StringComparison.Ordinal);
        Assert.Equal(1000, reader.Rejected);
    }

    private static (List<LoggedRequest> Rows, LogReader Reader) Read(string text)
    {
        using var reader = new LogReader(new MemoryStream(Encoding.UTF8.GetBytes(text)));
        return ([.. reader.Read()], reader);
    }
}
