using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>
/// Carries arbitrary bytes in a string, because keys are bytes: each byte that is not valid UTF-8 becomes a lone surrogate, U+DC80 to
/// U+DCFF. Such a string must pass <see cref="Encode"/>, <see cref="Escape"/> or <see cref="RequireUtf8"/> before it is stored or shown.
/// </summary>
internal static class RawText
{
    public const string NotUtf8 = "the text is not UTF-8; save the file as UTF-8";

    private const char FirstByte = '\uDC80';
    private const char LastByte = '\uDCFF';
    private const int ByteBase = 0xDC00;

    public static string Decode(ReadOnlySpan<byte> bytes)
    {
        if (Utf8.IsValid(bytes))
        {
            return Encoding.UTF8.GetString(bytes);
        }

        var text = new char[bytes.Length];
        var length = 0;
        while (true)
        {
            var status = Utf8.ToUtf16(bytes, text.AsSpan(length), out var read, out var written, replaceInvalidSequences: false);
            length += written;
            if (status == OperationStatus.Done)
            {
                return new string(text, 0, length);
            }

            text[length++] = (char)(ByteBase + bytes[read]);
            bytes = bytes[(read + 1)..];
        }
    }

    /// <summary>The inverse of <see cref="Decode"/>.</summary>
    public static byte[] Encode(string text)
    {
        if (!MayHoldBytes(text))
        {
            return Encoding.UTF8.GetBytes(text);
        }

        var bytes = new byte[Encoding.UTF8.GetMaxByteCount(text.Length)];
        var length = 0;
        for (var rest = text.AsSpan(); ;)
        {
            var status = Utf8.FromUtf16(rest, bytes.AsSpan(length), out var read, out var written, replaceInvalidSequences: false);
            length += written;
            if (status == OperationStatus.Done)
            {
                return bytes[..length];
            }

            bytes[length++] = (byte)rest[read];
            rest = rest[(read + 1)..];
        }
    }

    public static bool IsUtf8(string text) => !MayHoldBytes(text) || Utf8.IsValid(Encode(text));

    /// <summary>Writes the bytes that are not UTF-8 as \xHH.</summary>
    public static string Escape(string text)
    {
        if (!text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF'))
        {
            return text;
        }

        var escaped = new StringBuilder();
        for (var i = 0; i < text.Length; i++)
        {
            _ = char.IsSurrogatePair(text, i) ? escaped.Append(text[i]).Append(text[++i])
                : char.IsSurrogate(text[i]) ? escaped.Append(CultureInfo.InvariantCulture, $"\\x{(byte)text[i]:x2}")
                : escaped.Append(text[i]);
        }

        return escaped.ToString();
    }

    /// <summary>Undoes the backslash escapes that Redis, nginx and Apache write into their logs.</summary>
    public static string Unescape(ReadOnlySpan<char> text)
    {
        if (!text.Contains('\\'))
        {
            return text.ToString();
        }

        var bytes = Encode(text.ToString());
        var length = 0;
        for (var i = 0; i < bytes.Length; i++)
        {
            var value = bytes[i];
            if (value == '\\' && i + 3 < bytes.Length && bytes[i + 1] == 'x'
                && byte.TryParse(bytes.AsSpan(i + 2, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var coded))
            {
                (value, i) = (coded, i + 3);
            }
            else if (value == '\\' && i + 1 < bytes.Length)
            {
                value = (byte)((char)bytes[++i] switch { 'n' => '\n', 'r' => '\r', 't' => '\t', 'a' => '\a', 'b' => '\b', var c => c });
            }

            bytes[length++] = value;
        }

        return Decode(bytes.AsSpan(0, length));
    }

    /// <summary>For everything but keys.</summary>
    /// <param name="line">The text's first line.</param>
    /// <exception cref="InputException">The text holds bytes that are not UTF-8.</exception>
    public static string RequireUtf8(string text, long line)
    {
        if (!MayHoldBytes(text))
        {
            return text;
        }

        var bytes = Encode(text);
        Utf8.ToUtf16(bytes, new char[bytes.Length], out var valid, out _, replaceInvalidSequences: false);
        return valid == bytes.Length ? Encoding.UTF8.GetString(bytes)
            : throw new InputException(line + bytes.AsSpan(0, valid).Count((byte)'\n'), NotUtf8);
    }

    /// <summary>The start of a text for a message, without control characters.</summary>
    public static string Excerpt(string text, int length = 60) =>
        string.Concat(Escape(text.Length > length ? text[..length] + "..." : text).Select(c => char.IsControl(c) ? '?' : c));

    private static bool MayHoldBytes(string text) => text.AsSpan().ContainsAnyInRange(FirstByte, LastByte);
}
