using System.IO.Compression;
using System.Text;
using ZstdSharp;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>
/// The text of a user's file or pipe: unpacked if it is gzip or zstd, and limited in size. It is UTF-8, or what its byte order mark says.
/// Every failure is an <see cref="InputException"/>.
/// </summary>
internal sealed class InputFile : IDisposable
{
    /// <summary>Beyond <see cref="FreeBytes"/>, compressed data may expand this many times. Real logs expand 5 to 30 times.</summary>
    public const int MaxExpansion = 100;

    public const long FreeBytes = 256L << 20;

    private const int BufferSize = 1 << 14;

    private readonly PeekStream stored;
    private readonly PeekStream content;
    private readonly StreamReader reader;
    private readonly string? compression;
    private readonly long maxBytes;
    private readonly CancellationToken cancellation;

    /// <param name="source">Disposed with this object.</param>
    /// <param name="maxBytes">Limit of the file and of its unpacked content.</param>
    public InputFile(Stream source, long maxBytes, CancellationToken cancellation = default)
    {
        (this.maxBytes, this.cancellation) = (maxBytes, cancellation);
        try
        {
            stored = source.CanSeek && source.Length > maxBytes ? throw TooLarge() : new PeekStream(source);
            compression = stored.Head switch
            {
                [0x1F, 0x8B, ..] => "gzip",
                [0x28, 0xB5, 0x2F, 0xFD, ..] or [>= 0x50 and <= 0x5F, 0x2A, 0x4D, 0x18, ..] => "zstd",
                _ => null,
            };
            content = compression switch
            {
                "gzip" => new PeekStream(new GZipStream(stored, CompressionMode.Decompress)),
                "zstd" => new PeekStream(new DecompressionStream(stored, checkEndOfStream: true, leaveOpen: false)),
                _ => stored,
            };
        }
        catch (Exception e) when (IsDamage(e))
        {
            throw Damaged(e);
        }

        using var head = new StreamReader(new MemoryStream(content.Head.ToArray()));
        Start = head.ReadToEnd().TrimStart();
        if (Unsupported(content.Head, Start) is { } problem)
        {
            throw new InputException(problem == RawText.NotUtf8 ? 1 : 0, problem);
        }

        // Keys are bytes, and a UTF-8 decoder would replace the invalid ones. Latin-1 passes all bytes on to Decode.
        var hasUtf8Mark = content.Head.StartsWith(Encoding.UTF8.Preamble);
        reader = new StreamReader(content, Encoding.Latin1, detectEncodingFromByteOrderMarks: !hasUtf8Mark, BufferSize);
    }

    /// <summary>Bytes consumed of the file as it is stored.</summary>
    public long BytesRead => stored.Position;

    /// <summary>The first characters after any white space.</summary>
    public string Start { get; }

    /// <summary>Reads characters that have yet to pass <see cref="Decode"/>. Line breaks are final. Returns 0 at the end.</summary>
    public int Read(Span<char> buffer)
    {
        cancellation.ThrowIfCancellationRequested();
        int read;
        try
        {
            read = reader.Read(buffer[..Math.Min(buffer.Length, BufferSize)]);
        }
        catch (Exception e) when (IsDamage(e))
        {
            throw Damaged(e);
        }

        if (content.Position > FreeBytes && content.Position / MaxExpansion > stored.Position)
        {
            throw new InputException(0, $"the {compression} data expand more than {MaxExpansion} times; if that is right, unpack the file");
        }

        return content.Position > maxBytes ? throw TooLarge() : read;
    }

    /// <summary>Turns whole lines from <see cref="Read"/> into <see cref="RawText"/>.</summary>
    public string Decode(string text)
    {
        var isBytes = reader.CurrentEncoding.CodePage == Encoding.Latin1.CodePage && !Ascii.IsValid(text);

        // Files that were concatenated have a byte order mark in front of each part.
        return (isBytes ? RawText.Decode(Encoding.Latin1.GetBytes(text)) : text).TrimStart('\uFEFF');
    }

    /// <summary>The whole text; null if it is longer than the limit.</summary>
    public string? ReadAll(int maxLength)
    {
        var (all, buffer) = (new StringBuilder(), new char[BufferSize]);
        for (int read; all.Length <= maxLength && (read = Read(buffer)) > 0;)
        {
            all.Append(buffer, 0, read);
        }

        return all.Length <= maxLength ? RawText.RequireUtf8(Decode(all.ToString()), 1) : null;
    }

    public void Dispose() => reader.Dispose();

    private static string? Unsupported(ReadOnlySpan<byte> head, string text) => head switch
    {
        [0x50, 0x4B, 3, 4, ..] => "this is a zip archive or a workbook; unpack it, or save the sheet as CSV",
        [0xD0, 0xCF, 0x11, 0xE0, ..] => "this is an Excel workbook; save the sheet as CSV",
        [0xFD, 0x37, 0x7A, 0x58, 0x5A, ..] => "this is xz; unpack it, or compress it with gzip or zstd",
        [0x42, 0x5A, 0x68, _, 0x31, 0x41, ..] => "this is bzip2; unpack it, or compress it with gzip or zstd",
        [0x1F, 0x8B, ..] or [0x28, 0xB5, 0x2F, 0xFD, ..] => "the file is compressed twice; unpack it",
        [0x50, 0x41, 0x52, 0x31, 0x15, ..] => "this is Parquet; export it as CSV",
        [_, 0, > 0, 0, > 0, 0, ..] or [0, _, 0, > 0, 0, > 0, ..] => RawText.NotUtf8,
        { Length: > 262 } when head[257..].StartsWith("ustar"u8) && head[256] == 0 => "this is a tar archive; unpack it",

        // NUL does not count: a log that was truncated while it was open starts with a run of them.
        _ when text.Count(c => c is (> '\0' and < '\t') or (> '\r' and < '\e')) > Math.Max(2, text.Length / 20) =>
            "this is a binary file; only text is read, plain, gzip or zstd",
        _ => null,
    };

    private static bool IsDamage(Exception e) => e is IOException or InvalidDataException or ZstdException;

    private InputException Damaged(Exception e) => new(0, compression is null
        ? $"the file cannot be read: {e.Message.TrimEnd('.')}"
        : $"the {compression} data are damaged or cut off ({e.Message.TrimEnd('.')}); get the file again");

    private InputException TooLarge() => new(
        0, $"the file holds more than {(maxBytes >= 1 << 30 ? $"{maxBytes >> 30} GiB" : $"{maxBytes >> 20} MiB")}, the limit; split it");
}
