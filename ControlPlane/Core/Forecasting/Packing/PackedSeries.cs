using ShardConsole.ControlPlane.Core.Forecasting.Cycles;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Packing;

/// <summary>
/// A segment's <see cref="SeriesState"/> between two uses, in memory and on disk: its counters, and its values and models as compressed
/// by <see cref="SeriesPacker"/>. A segment without load has no models, and zeros at the end of its values take no room.
/// </summary>
internal sealed class PackedSeries
{
    /// <summary>Far above what the values and models of any series take.</summary>
    private const int MaxBodyBytes = 1 << 20;

    private const int ObjectBytes = 112;

    private byte[] body = [];
    private int bodyLength;

    /// <inheritdoc cref="SeriesState.Length"/>
    public int Length { get; private set; }

    /// <inheritdoc cref="SeriesState.First"/>
    public long First { get; private set; }

    /// <inheritdoc cref="SeriesState.Gaps"/>
    public long Gaps { get; private set; }

    /// <inheritdoc cref="SeriesState.Refused"/>
    public long Refused { get; private set; }

    /// <inheritdoc cref="SeriesState.FittedAt"/>
    public long FittedAt { get; private set; }

    /// <inheritdoc cref="SeriesState.Largest"/>
    public float Largest { get; private set; }

    /// <inheritdoc cref="SeriesState.Cycles"/>
    public IReadOnlyList<Cycle> Cycles { get; private set; } = [];

    public bool HasLoad => Largest > 0;

    /// <inheritdoc cref="SeriesState.Waits"/>
    public bool Waits => HasLoad && FittedAt == 0;

    /// <summary>The compressed values and models; empty if all values are zero.</summary>
    public ReadOnlySpan<byte> Body => body.AsSpan(0, bodyLength);

    /// <summary>Bytes of memory.</summary>
    public long SizeBytes => ObjectBytes + body.Length + (Cycle.SizeBytes * Cycles.Count);

    /// <summary>Appends a zero to a series without load, with no need to unpack it. Returns false if it has to be unpacked.</summary>
    public bool TryAppendIdle(float value, Cadence cadence)
    {
        if (HasLoad || value != 0 || Length == 0 || Length == cadence.Kept)
        {
            return false;
        }

        Length++;
        return true;
    }

    /// <summary>Takes the counters of a state, and its compressed values and models.</summary>
    public void Set(SeriesState state, ReadOnlySpan<byte> compressed)
    {
        (Length, First, Gaps, Refused) = (state.Length, state.First, state.Gaps, state.Refused);
        (FittedAt, Largest, Cycles) = (state.FittedAt, state.Largest, state.Cycles);

        // With some room to grow: a new array for each update would make the whole fleet garbage every five minutes.
        if (compressed.Length > body.Length || compressed.Length < body.Length / 2)
        {
            body = compressed.IsEmpty ? [] : new byte[compressed.Length + (compressed.Length / 32)];
        }

        compressed.CopyTo(body);
        bodyLength = compressed.Length;
    }

    /// <summary>The form is persisted.</summary>
    public void Write(BinaryWriter writer)
    {
        foreach (var number in (ReadOnlySpan<long>)[Length, bodyLength, First, Gaps, Refused, FittedAt])
        {
            writer.Write7BitEncodedInt64(number);
        }

        writer.Write(Largest);
        writer.Write(body, 0, bodyLength);
        writer.Write((byte)Cycles.Count);
        foreach (var cycle in Cycles)
        {
            cycle.Write(writer);
        }
    }

    /// <summary>Reads what <see cref="Write"/> wrote. The body is not checked here; the file has a checksum.</summary>
    /// <exception cref="InvalidDataException">A size is out of range.</exception>
    public static PackedSeries Read(BinaryReader reader, Cadence cadence)
    {
        var (length, bytes) = (Count(reader, cadence.Kept, "values"), Count(reader, MaxBodyBytes, "bytes"));
        var series = new PackedSeries
        {
            Length = length,
            First = Number(reader),
            Gaps = Number(reader),
            Refused = Number(reader),
            FittedAt = Number(reader),
            Largest = reader.ReadSingle(),
            body = bytes == 0 ? [] : new byte[bytes + (bytes / 32)],
            bodyLength = bytes,
        };
        reader.BaseStream.ReadExactly(series.body.AsSpan(0, bytes));
        series.Cycles = [.. Enumerable.Range(0, Count(reader, Cycle.MaxPerSeries, "cycles")).Select(_ => Cycle.Read(reader, cadence.Week))];
        return series;
    }

    private static int Count(BinaryReader reader, int limit, string what) => Number(reader) is var count && count >= 0 && count <= limit
        ? (int)count
        : throw new InvalidDataException($"A series has {count} {what}; the limit is {limit}.");

    private static long Number(BinaryReader reader)
    {
        try
        {
            return reader.Read7BitEncodedInt64();
        }
        catch (FormatException e)
        {
            throw new InvalidDataException("A series has a malformed number.", e);
        }
    }
}
