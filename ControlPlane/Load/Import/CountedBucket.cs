using System.Buffers;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Load.Import;

/// <summary>
/// Requests per segment in one bucket of log time, as a list that is summed up whenever it has doubled. It takes about two bytes a request
/// and at most some bytes a segment, in any order of the log. Counters for every bucket and segment would take gigabytes for a short file.
/// </summary>
internal sealed class CountedBucket(int segments)
{
    // An entry is 16 bits of segment and kind. Those of the kind Counts are followed by reads and writes, 7 bits a byte.
    private const int OneRead = 0;
    private const int OneWrite = Slot.Count;
    private const int Counts = 2 * Slot.Count;
    private const int MaxEntryBytes = 22;

    private byte[] entries = [];
    private int length;
    private int summedLength;

    /// <summary>Time of the first request.</summary>
    public DateTimeOffset First { get; private set; } = DateTimeOffset.MaxValue;

    /// <summary>Time of the last request.</summary>
    public DateTimeOffset Last { get; private set; } = DateTimeOffset.MinValue;

    /// <summary>Rows of the log that fell into it: one row may count for many requests, also of later buckets.</summary>
    public long Rows { get; private set; }

    /// <summary>Bytes of memory that the counts take.</summary>
    public int SizeBytes => entries.Length;

    /// <summary>Counts requests of one moment.</summary>
    public void Add(DateTimeOffset at, int segment, long reads, long writes, int rows)
    {
        Append(segment, reads, writes);
        Added(rows, at, at);
    }

    /// <summary>Adds another bucket.</summary>
    public void Add(CountedBucket other)
    {
        Reserve(other.length);
        other.entries.AsSpan(0, other.length).CopyTo(entries.AsSpan(length));
        length += other.length;
        Added(other.Rows, other.First, other.Last);
    }

    /// <summary>Adds its reads and writes to counters by segment.</summary>
    public void AddTo(Span<long> reads, Span<long> writes)
    {
        for (var at = 0; at < length;)
        {
            var head = entries[at++] | (entries[at++] << 8);
            var (segment, kind) = (head % Slot.Count, head - (head % Slot.Count));
            reads[segment] += kind == Counts ? ReadCount(ref at) : kind == OneRead ? 1 : 0;
            writes[segment] += kind == Counts ? ReadCount(ref at) : kind == OneWrite ? 1 : 0;
        }
    }

    private void Added(long rows, DateTimeOffset from, DateTimeOffset to)
    {
        Rows += rows;
        First = from < First ? from : First;
        Last = to > Last ? to : Last;
        if (length < Math.Max(segments, 2 * summedLength))
        {
            return;
        }

        var rented = ArrayPool<long>.Shared.Rent(2 * segments);
        var sums = rented.AsSpan(0, 2 * segments);
        sums.Clear();
        AddTo(sums[..segments], sums[segments..]);
        length = 0;
        for (var segment = 0; segment < segments; segment++)
        {
            if ((sums[segment] | sums[segments + segment]) != 0)
            {
                Append(segment, sums[segment], sums[segments + segment]);
            }
        }

        summedLength = length;
        ArrayPool<long>.Shared.Return(rented);
    }

    private void Append(int segment, long reads, long writes)
    {
        Reserve(MaxEntryBytes);
        var kind = (reads, writes) switch { (1, 0) => OneRead, (0, 1) => OneWrite, _ => Counts };
        entries[length++] = (byte)segment;
        entries[length++] = (byte)((segment | kind) >> 8);
        if (kind == Counts)
        {
            AppendCount(reads);
            AppendCount(writes);
        }
    }

    private void AppendCount(long count)
    {
        for (; count >= 0x80; count >>= 7)
        {
            entries[length++] = (byte)(count | 0x80);
        }

        entries[length++] = (byte)count;
    }

    private long ReadCount(ref int at)
    {
        long count = 0;
        for (var shift = 0; ; shift += 7)
        {
            count |= (entries[at] & 0x7FL) << shift;
            if (entries[at++] < 0x80)
            {
                return count;
            }
        }
    }

    private void Reserve(int bytes)
    {
        if (length + bytes > entries.Length)
        {
            Array.Resize(ref entries, (length + bytes) * 5 / 4);
        }
    }
}
