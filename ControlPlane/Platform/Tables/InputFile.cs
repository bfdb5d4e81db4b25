using System.IO.Compression;
using System.Text;
using ZstdSharp;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>
/// The content of a user's file or pipe: unpacked if it is gzip or zstd, converted to UTF-8 if it is UTF-16 or UTF-32, and limited in size.
/// Every failure is an <see cref="InputException"/>.
/// </summary>
internal sealed class InputFile : IDisposable
{
    /// <summary>Beyond <see cref="FreeBytes"/>, compressed data may expand this many times. Real logs expand 5 to 30 times.</summary>
    public const int MaxExpansion = 100;

    public const long FreeBytes = 256L << 20;

    private readonly PeekStream stored;
    private readonly PeekStream content;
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
            if (WideEncoding(content.Head) is { } encoding)
            {
                content = new PeekStream(Encoding.CreateTranscodingStream(content, encoding, Encoding.UTF8));
            }
        }
        catch (Exception e) when (IsDamage(e))
        {
            throw Damaged(e);
        }

        if (Unsupported(content.Head) is { } problem)
        {
            throw new InputException(0, problem);
        }
    }

    /// <summary>Bytes consumed of the file as it is stored.</summary>
    public long BytesRead => stored.Position;

    /// <summary>The content's first bytes after any byte order mark and white space.</summary>
    public ReadOnlySpan<byte> Start => WithoutMark(content.Head).TrimStart(" \t\r\n"u8);

    /// <summary>Returns 0 at the end.</summary>
    public int Read(Span<byte> buffer)
    {
        cancellation.ThrowIfCancellationRequested();
        int read;
        try
        {
            read = content.Read(buffer);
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

    /// <summary>The whole content, without a byte order mark; null if it is larger than the limit.</summary>
    public ReadOnlyMemory<byte>? ReadAll(int limitBytes)
    {
        var all = new MemoryStream();
        var buffer = new byte[1 << 16];
        for (int read; (read = Read(buffer)) > 0;)
        {
            if (all.Length + read > limitBytes)
            {
                return null;
            }

            all.Write(buffer, 0, read);
        }

        var bytes = all.GetBuffer().AsMemory(0, (int)all.Length);
        return (ReadOnlyMemory<byte>)bytes[^WithoutMark(bytes.Span).Length..];
    }

    public void Dispose() => content.Dispose();

    private static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> bytes) => bytes is [0xEF, 0xBB, 0xBF, ..] ? bytes[3..] : bytes;

    private static Encoding? WideEncoding(ReadOnlySpan<byte> head) => head switch
    {
        [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
        [0, 0, 0xFE, 0xFF, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true),
        [0xFF, 0xFE, ..] or [> 0, 0, > 0, 0, > 0, 0, ..] => Encoding.Unicode,
        [0xFE, 0xFF, ..] or [0, > 0, 0, > 0, 0, > 0, ..] => Encoding.BigEndianUnicode,
        _ => null,
    };

    private static string? Unsupported(ReadOnlySpan<byte> head)
    {
        var controls = 0;
        foreach (var value in head)
        {
            // NUL does not count: a log that was truncated while it was open starts with a run of them.
            controls += value is (> 0 and < 9) or (> 13 and < 27) ? 1 : 0;
        }

        return head switch
        {
            [0x50, 0x4B, 3, 4, ..] => "this is a zip archive or a workbook; unpack it, or save the sheet as CSV",
            [0xD0, 0xCF, 0x11, 0xE0, ..] => "this is an Excel workbook; save the sheet as CSV",
            [0xFD, 0x37, 0x7A, 0x58, 0x5A, ..] => "this is xz; unpack it, or compress it with gzip or zstd",
            [0x42, 0x5A, 0x68, _, 0x31, 0x41, ..] => "this is bzip2; unpack it, or compress it with gzip or zstd",
            [0x1F, 0x8B, ..] or [0x28, 0xB5, 0x2F, 0xFD, ..] => "the file is compressed twice; unpack it",
            [0x50, 0x41, 0x52, 0x31, 0x15, ..] => "this is Parquet; export it as CSV",
            { Length: > 262 } when head[257..].StartsWith("ustar"u8) && head[256] == 0 => "this is a tar archive; unpack it",
            _ when controls > 2 && controls > head.Length / 20 => "this is a binary file; only text is read, plain, gzip or zstd",
            _ => null,
        };
    }

    private static bool IsDamage(Exception e) => e is IOException or InvalidDataException or ZstdException;

    private InputException Damaged(Exception e) => new(0, compression is null
        ? $"the file cannot be read: {e.Message.TrimEnd('.')}"
        : $"the {compression} data are damaged or cut off ({e.Message.TrimEnd('.')}); get the file again");

    private InputException TooLarge() => new(
        0, $"the file holds more than {(maxBytes >= 1 << 30 ? $"{maxBytes >> 30} GiB" : $"{maxBytes >> 20} MiB")}, the limit; split it");
}
