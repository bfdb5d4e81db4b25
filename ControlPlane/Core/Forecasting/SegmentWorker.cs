using ShardConsole.ControlPlane.Core.Forecasting.Packing;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// Runs the forecaster on one packed segment after the other. Values and issued forecasts are rounded as they arise, so a result does
/// not depend on when a segment was packed. One instance per thread.
/// </summary>
internal sealed class SegmentWorker(Cadence cadence, StreamOptions options)
{
    private SeriesPacker? packer;
    private StreamCore? core;

    // Segments without load mostly need neither.
    private SeriesPacker Packer => packer ??= new SeriesPacker(cadence);

    private StreamCore Core => core ??= new StreamCore(options);

    /// <summary>Takes a history in, without training on it.</summary>
    /// <param name="order">The index in <paramref name="history"/> of each step, see <see cref="LocalBuckets.Order"/>.</param>
    /// <param name="first">The number of the first step.</param>
    public PackedSeries Take(float[] history, int[] order, long first)
    {
        var series = new PackedSeries();
        var state = Packer.Unpack(series);
        var leading = Array.FindIndex(order, k => k != LocalBuckets.Skipped && float.IsFinite(history[k]) && history[k] >= 0);
        state.First = first + Math.Max(0, leading);
        foreach (var k in order)
        {
            SeriesIntake.Push(state, k == LocalBuckets.Skipped ? float.NaN : ShortFloats.Round(history[k]));
        }

        if (state.Largest > 0)
        {
            Core.Prepare(state);
        }

        return Packer.Pack(state, series);
    }

    /// <summary>Packs a state that was saved with all its bits.</summary>
    public PackedSeries Upgrade(SeriesState state)
    {
        ShortFloats.Round(state.Values);
        ShortFloats.Round(state.Issued);
        return Packer.Pack(state, new PackedSeries());
    }

    /// <inheritdoc cref="StreamCore.Fit"/>
    public void Fit(PackedSeries series)
    {
        var state = Packer.Unpack(series);
        Core.Fit(state);
        ShortFloats.Round(state.Issued);
        Packer.Pack(state, series);
    }

    /// <summary>Gives an untrained series the models of its earlier version, if the two differ only by a factor.</summary>
    /// <param name="dropped">The steps that have left the history since.</param>
    public void MaybeRescale(PackedSeries series, PackedSeries trained, int dropped)
    {
        var skipped = series.First - trained.First;
        var shared = (int)(trained.Length - skipped);
        if (!series.Waits || !trained.HasLoad || trained.Waits || skipped < 0 || skipped > dropped || shared <= 0 || shared > series.Length)
        {
            return;
        }

        var values = Packer.Unpack(series).Values[..series.Length];
        var state = Packer.Unpack(trained);
        if (Rescaling.Match(state.Values.AsSpan((int)skipped, shared), values) is not var (factor, matching))
        {
            return;
        }

        Rescaling.Rewind(state, shared - matching);
        Rescaling.Apply(state, factor);
        values.AsSpan(0, matching).CopyTo(state.Values.AsSpan((int)skipped));
        state.Largest = series.Largest;
        Core.Extend(state, values.AsSpan(matching));
        ShortFloats.Round(state.Issued);
        Packer.Pack(state, series);
    }

    /// <summary>Appends a segment's value of each column.</summary>
    /// <param name="next">The number of the first column's step.</param>
    public void Advance(PackedSeries series, IReadOnlyList<float[]> columns, int segment, long next)
    {
        var k = 0;
        while (k < columns.Count && series.TryAppendIdle(columns[k][segment], cadence))
        {
            k++;
        }

        if (k == columns.Count)
        {
            return;
        }

        var state = Packer.Unpack(series);
        for (; k < columns.Count; k++)
        {
            var value = ShortFloats.Round(columns[k][segment]);
            state.First = state.Length == 0 ? next + k : state.First;
            if (state.Waits || (state.Largest <= 0 && !(value > 0)))
            {
                SeriesIntake.Push(state, value);
                continue;
            }

            Core.Append(state, value);
            ShortFloats.Round(state.Issued);
        }

        Packer.Pack(state, series);
    }

    /// <summary>See <see cref="SegmentForecast.Of"/>.</summary>
    public SegmentForecast Forecast(PackedSeries series, int horizon, int[] ahead, double returnRate) => series.HasLoad
        ? SegmentForecast.Of(Packer.Unpack(series), Core, Core.PathOf(horizon), ahead, returnRate)
        : SegmentForecast.WithoutLoad(isMeasured: series.Length > 0);
}
