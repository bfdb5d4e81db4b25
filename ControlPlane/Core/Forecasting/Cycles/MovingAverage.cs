namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>Centred moving averages.</summary>
internal static class MovingAverage
{
    /// <summary>Averages over <paramref name="width"/> steps. At both ends the outermost complete window stands in.</summary>
    /// <param name="into">Must not overlap the values.</param>
    public static void Fill(ReadOnlySpan<float> values, int width, Span<float> into)
    {
        width = Math.Min(width, values.Length);
        var (half, share, sum) = (width / 2, 1.0 / width, 0.0);
        foreach (var value in values[..width])
        {
            sum += value;
        }

        into[..(half + 1)].Fill((float)(sum * share));
        for (var i = width; i < values.Length; i++)
        {
            sum += (double)values[i] - values[i - width];
            into[i - width + half + 1] = (float)(sum * share);
        }

        into[(values.Length - width + half)..values.Length].Fill((float)(sum * share));
    }
}
