using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace ShardConsole.ControlPlane.Platform.QueryLogs;

/// <summary>Counts what a log holds, in bounded memory.</summary>
internal sealed class LogTotals
{
    /// <summary>Distinct keys are counted up to this number.</summary>
    public const int MaxKeys = 1_000_000;

    private readonly HashSet<ulong> keys = [];

    public long Reads { get; private set; }

    public long Writes { get; private set; }

    /// <summary>At most <see cref="MaxKeys"/> + 1.</summary>
    public int Keys => keys.Count;

    /// <summary>Commands that were skipped because they have no key.</summary>
    public long WithoutKey { get; set; }

    public DateTimeOffset First { get; private set; } = DateTimeOffset.MaxValue;

    public DateTimeOffset Last { get; private set; } = DateTimeOffset.MinValue;

    public void Add(in LoggedRequest request)
    {
        (Reads, Writes) = request.IsWrite ? (Reads, Writes + 1) : (Reads + 1, Writes);
        First = request.At < First ? request.At : First;
        Last = request.At > Last ? request.At : Last;
        if (keys.Count <= MaxKeys)
        {
            keys.Add(XxHash3.HashToUInt64(MemoryMarshal.AsBytes(request.Key.AsSpan())));
        }
    }

    public override string ToString() =>
        $"{(Keys > MaxKeys ? $"more than {MaxKeys} keys" : Count(Keys, "key"))}, {Count(Reads, "read")}, {Count(Writes, "write")}"
        + (WithoutKey > 0 ? $"; skipped {Count(WithoutKey, "command")} without a key" : "");

    private static string Count(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count} {noun}{(count == 1 ? "" : "s")}");
}
