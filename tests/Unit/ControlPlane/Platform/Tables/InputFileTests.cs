using System.IO.Compression;
using System.Text;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.Unit.ControlPlane.Platform.Tables;

public sealed class InputFileTests
{
    private const string Text = "caf\u00e9\r\nb\rc\n\nd";

    [Theory]
    [InlineData("utf-8", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16BE", true)]
    [InlineData("utf-32", true)]
    [InlineData("utf-32BE", true)]
    public void Every_encoding_and_compression_gives_the_same_lines(string encoding, bool hasMark)
    {
        var plain = Encoding.GetEncoding(encoding).GetBytes((hasMark ? "\ufeff" : "") + Text);

        Assert.All([plain, Gzip(plain), Zstd(plain)], bytes =>
            Assert.Equal(["caf\u00e9", "b", "c", "", "d"], Lines(new MemoryStream(bytes))));
    }

    [Theory]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void Utf16_without_a_byte_order_mark_is_refused_with_the_remedy(string encoding) => Assert.Equal(
        "line 1: the text is not UTF-8; save the file as UTF-8.", Refusal(new MemoryStream(Encoding.GetEncoding(encoding).GetBytes(Text))));

    [Theory]
    [InlineData("")]
    [InlineData("EFBBBF")]
    public void A_line_keeps_the_bytes_that_are_not_utf8(string mark) => Assert.Equal(
        "6BE9C3A985FF", Convert.ToHexString(RawText.Encode(Lines(new MemoryStream(Convert.FromHexString($"{mark}6BE9C3A985FF0A")))[0])));

    [Fact]
    public void A_zstd_file_that_is_cut_off_anywhere_is_refused()
    {
        var whole = Zstd(Encoding.ASCII.GetBytes(string.Join('\n', Enumerable.Range(0, 30))));

        Assert.All(Enumerable.Range(4, whole.Length - 4), length => Assert.StartsWith(
            "The zstd data are damaged", Refusal(new MemoryStream(whole[..length])), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("504B03041400", "workbook")]
    [InlineData("FD377A585A00", "xz")]
    [InlineData("425A6839314159", "bzip2")]
    [InlineData("7F454C46020101", "binary")]
    public void Other_formats_are_named(string hex, string name) =>
        Assert.Contains(name, Refusal(new MemoryStream(Convert.FromHexString(hex))), StringComparison.Ordinal);

    [Fact]
    public void An_endless_line_is_refused_after_a_bounded_read_in_bounded_memory()
    {
        var source = new Repeated("a"u8.ToArray());
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal("line 1: longer than 65536 characters.", Refusal(source));
        Assert.InRange(source.Served, InputLines.MaxSkippedBytes, InputLines.MaxSkippedBytes + (1 << 20));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4 << 20);
    }

    [Fact]
    public void The_limit_counts_unpacked_bytes()
    {
        var plain = Encoding.ASCII.GetBytes(new string('x', (1 << 20) + 1));

        Assert.All([plain, Gzip(plain)], bytes =>
            Assert.Contains("more than 1 MiB", Refusal(new MemoryStream(bytes), 1 << 20), StringComparison.Ordinal));
    }

    [Fact]
    public void A_compression_bomb_is_refused_early()
    {
        using var file = new InputFile(new Repeated(Gzip(new byte[1 << 20])), long.MaxValue, TestContext.Current.CancellationToken);
        var (buffer, total) = (new char[1 << 18], 0L);

        var error = Assert.Throws<InputException>(() =>
        {
            while (total < 2 * InputFile.FreeBytes)
            {
                total += file.Read(buffer);
            }
        });

        Assert.Contains("expand more than 100 times", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_bytes_survive_as_text()
    {
        var random = new Random(1);
        for (var i = 0; i < 500; i++)
        {
            byte[] bytes = [.. random.GetItems<byte>([0x41, 0x80, 0xC3, 0xA9, 0xED, 0xB2, 0xF0, 0x9F, 0x92, 0xFF], 8)];

            Assert.Equal(bytes, RawText.Encode(RawText.Decode(bytes)));
        }

        Assert.Equal(@"caf\xe9?", RawText.Excerpt(RawText.Decode([0x63, 0x61, 0x66, 0xE9, 0x1B])));
    }

    private static byte[] Gzip(byte[] bytes)
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Optimal))
        {
            gzip.Write(bytes);
        }

        return packed.ToArray();
    }

    private static byte[] Zstd(byte[] bytes)
    {
        using var compressor = new ZstdSharp.Compressor();
        return compressor.Wrap(bytes).ToArray();
    }

    private static string Refusal(Stream source, long maxBytes = long.MaxValue) =>
        Assert.Throws<InputException>(() => Lines(source, maxBytes)).Message;

    private static List<string> Lines(Stream source, long maxBytes = long.MaxValue)
    {
        using var file = new InputFile(source, maxBytes);
        var (lines, found) = (new InputLines(file), new List<string>());
        while (lines.Read() is { } line)
        {
            found.Add(line.Text);
        }

        return found;
    }

    /// <summary>An endless pipe.</summary>
    private sealed class Repeated(byte[] part) : MemoryStream
    {
        public long Served { get; private set; }

        public override bool CanSeek => false;

        public override int Read(Span<byte> buffer)
        {
            if (part.Length == 1)
            {
                buffer.Fill(part[0]);
            }

            for (var i = 0; part.Length > 1 && i < buffer.Length; i++)
            {
                buffer[i] = part[(Served + i) % part.Length];
            }

            Served += buffer.Length;
            return buffer.Length;
        }
    }
}
