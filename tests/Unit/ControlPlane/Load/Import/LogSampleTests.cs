using System.IO.Compression;
using System.Text;
using ShardConsole.ControlPlane.Load.Import;

namespace ShardConsole.Unit.ControlPlane.Load.Import;

/// <summary>The beginning of a file tells what it is; where it was cut is no fault of the file.</summary>
public sealed class LogSampleTests
{
    private static readonly string Log = "timestamp,key,op\n" + string.Concat(Enumerable.Range(0, 5000).Select(i => $"{1_770_000_000 + i},key:{i % 300},{(i % 4 == 0 ? "SET" : "GET")}\n"));

    [Fact]
    public void A_line_that_was_cut_in_the_middle_is_not_told_as_a_wrong_one()
    {
        var sample = LogSample.Of(Encoding.UTF8.GetBytes(Log)[..5000], isWhole: false);

        Assert.Equal((0, null), (sample.Rejected, sample.Failure));
        Assert.InRange(sample.Rows, 200, 300);
        Assert.Contains("2026-02-02 02:40:00Z to", sample.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void The_beginning_of_a_compressed_log_is_no_damaged_one()
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
        {
            gzip.Write(Encoding.UTF8.GetBytes(Log));
        }

        var whole = packed.ToArray();
        var half = LogSample.Of(whole[..(whole.Length / 2)], isWhole: false);

        Assert.Null(half.Failure);
        Assert.Equal(0, half.Rejected);
        Assert.EndsWith("300 keys, 3750 reads, 1250 writes.", LogSample.Of(whole, isWhole: true).Summary, StringComparison.Ordinal);
        Assert.Contains("damaged", LogSample.Of(whole[..^100], isWhole: true).Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void What_is_no_log_says_so() => Assert.Contains("No request could be read", LogSample.Of(Encoding.UTF8.GetBytes("dear diary\n"), isWhole: true).Failure, StringComparison.Ordinal);
}
