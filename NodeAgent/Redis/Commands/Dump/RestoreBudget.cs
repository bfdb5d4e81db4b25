using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>
/// Bounds what one payload may expand to, and with it the time to decode and apply it. Compression and a stream's shared field names can
/// each multiply the size.
/// </summary>
/// <param name="maxValueBytes">The limit for one string or element. The whole value may be four times as large.</param>
internal sealed class RestoreBudget(int maxValueBytes)
{
    private const string Option = $"{ClientProtocolOptions.Section}:Limits:{nameof(RespLimits.MaxBulkBytes)}";

    // Inserting an element takes time even if it is empty.
    private const int ElementBytes = 32;

    private readonly long limit = Math.Min(4L * maxValueBytes, CollectionRows.MaxCommandBytes);
    private long decompressed;
    private long stored;

    public void Decompress(long bytes) => Check(decompressed += bytes);

    /// <summary>Charges one element, or one field of a stream entry.</summary>
    public void Store(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        CheckLength(Math.Max(name.Length, value.Length), Math.Min(maxValueBytes, CollectionRows.MaxArgumentBytes));
        Check(stored += (long)ElementBytes + name.Length + value.Length);
    }

    public void StoreString(ReadOnlySpan<byte> text) => CheckLength(text.Length, maxValueBytes);

    private static void CheckLength(int length, int most)
    {
        if (length > most)
        {
            throw new PayloadException($"ERR DUMP payload holds a string of {length} bytes; the limit is {most} ({Option})");
        }
    }

    private void Check(long bytes)
    {
        if (bytes > limit)
        {
            throw new PayloadException($"ERR DUMP payload expands to more than {limit} bytes; copy the key in parts or raise {Option}");
        }
    }
}
