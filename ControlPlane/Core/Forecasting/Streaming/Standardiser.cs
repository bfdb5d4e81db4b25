namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Finds the offset of the logarithm and, for both transforms, centre and scale.</summary>
internal static class Standardiser
{
    /// <summary>Sets them from the values that the workspace holds of the series.</summary>
    public static void Apply(Workspace work, SeriesState state)
    {
        var n = state.Length;
        var y = work.Values;
        var scratch = work.Scales[0];
        scratch.Reserve(n);
        y.AsSpan(0, n).CopyTo(scratch.Z);
        double mean = 0, largest = 0;
        for (var i = 0; i < n; i++)
        {
            mean += y[i];
            largest = y[i] > largest ? y[i] : largest;
        }

        mean /= n;
        double median = Ranks.Select(scratch.Z.AsSpan(0, n), n / 2);
        var tiny = 1e-6 * Math.Max(1e-3, largest);
        state.Offset = 0.3 * Math.Max(median, Math.Max(0.2 * mean, tiny));
        for (var transform = 0; transform < SeriesState.Transforms; transform++)
        {
            double sum = 0, trailing = 0, deviation = 0;
            var d = state.Cadence.Day;
            var values = scratch.Z.AsSpan(0, n);
            VectorOps.Standardize(y, transform == 0 ? state.Offset : null, 0, 1, values);
            for (var i = 0; i < n; i++)
            {
                double z = values[i];
                sum += z;
                trailing += z - (i >= d ? values[i - d] : 0);
                var off = z - (trailing / Math.Min(d, i + 1));
                deviation += off * off;
            }

            state.Centre[transform] = sum / n;
            state.Scale[transform] = Math.Max(Math.Sqrt(deviation / n), transform == 0 ? 1e-4 : Math.Max(1e-6 * Math.Abs(sum / n), 1e-9));
        }
    }
}
