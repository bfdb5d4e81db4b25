using System.Runtime.InteropServices;
using K4os.Compression.LZ4;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Packing;

/// <summary>
/// Unpacks one series after the other into the same <see cref="SeriesState"/>, and packs it again. Values and issued forecasts must have
/// passed <see cref="ShortFloats.Round(float)"/>; then nothing is lost. The layout is persisted. One instance per thread.
/// </summary>
internal sealed class SeriesPacker
{
    private readonly SeriesState state;
    private readonly byte[] raw;
    private readonly byte[] compressed;
    private int position;

    public SeriesPacker(Cadence cadence)
    {
        state = new SeriesState(cadence) { Values = new float[cadence.Kept] };
        raw = new byte[state.SizeBytes];
        compressed = new byte[LZ4Codec.MaximumOutputSize(raw.Length)];
    }

    /// <summary>The state of a series. It is valid until the next call.</summary>
    public SeriesState Unpack(PackedSeries series)
    {
        (state.Length, state.First, state.Gaps, state.Refused) = (series.Length, series.First, series.Gaps, series.Refused);
        var stored = 0;
        if (!series.Body.IsEmpty)
        {
            if (LZ4Codec.Decode(series.Body, raw) <= 0)
            {
                throw new InvalidDataException("The packed state of a series is damaged.");
            }

            stored = MemoryMarshal.Read<int>(raw);
            position = sizeof(int) + ShortFloats.Read(raw.AsSpan(sizeof(int)), state.Values.AsSpan(0, stored));
        }

        state.Values.AsSpan(stored, series.Length - stored).Clear();
        if (series.FittedAt == 0)
        {
            state.Forget();
        }

        (state.FittedAt, state.Largest, state.Cycles) = (series.FittedAt, series.Largest, series.Cycles);
        if (series.HasLoad)
        {
            CopyModels(state, isPacking: false);
        }

        return state;
    }

    /// <summary>Replaces the content of <paramref name="series"/>, and returns it.</summary>
    public PackedSeries Pack(SeriesState from, PackedSeries series)
    {
        var values = from.Values.AsSpan(0, from.Length);
        var stored = MemoryMarshal.Cast<float, int>(values).LastIndexOfAnyExcept(0) + 1;
        if (stored == 0 && from.Largest <= 0)
        {
            series.Set(from, []);
            return series;
        }

        MemoryMarshal.Write(raw, stored);
        position = sizeof(int) + ShortFloats.Write(values[..stored], raw.AsSpan(sizeof(int)));
        if (from.Largest > 0)
        {
            CopyModels(from, isPacking: true);
        }

        series.Set(from, compressed.AsSpan(0, LZ4Codec.Encode(raw.AsSpan(0, position), compressed)));
        return series;
    }

    // One list of the fields serves both directions.
    private void CopyModels(SeriesState of, bool isPacking)
    {
        Span<long> steps = [of.LearnFrom, of.NextCycleTrial];
        Span<double> offset = [of.Offset];
        Copy(steps, isPacking);
        Copy(offset, isPacking);
        (of.LearnFrom, of.NextCycleTrial, of.Offset) = (steps[0], steps[1], offset[0]);
        Copy<double>(of.Centre, isPacking);
        Copy<double>(of.Scale, isPacking);
        if (of.Waits)
        {
            return;
        }

        foreach (var numbers in (ReadOnlySpan<double[]>)[of.Low, of.High, of.Beta, of.Huber, of.ErrorSum, of.ErrorCount])
        {
            Copy<double>(numbers, isPacking);
        }

        foreach (var numbers in (ReadOnlySpan<float[]>)[of.Gram, of.Cross, of.Memory])
        {
            Copy<float>(numbers, isPacking);
        }

        Copy<Half>(of.Residuals, isPacking);
        position += isPacking ? ShortFloats.Write(of.Issued, raw.AsSpan(position)) : ShortFloats.Read(raw.AsSpan(position), of.Issued);
    }

    private void Copy<T>(Span<T> numbers, bool isPacking)
        where T : struct
    {
        var own = MemoryMarshal.AsBytes(numbers);
        var packed = raw.AsSpan(position, own.Length);
        (isPacking ? own : packed).CopyTo(isPacking ? packed : own);
        position += own.Length;
    }
}
