using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// One step of a past forecast, by segment. Its row holds mean, q10 and q90; that of a derived metric only the mean, because its
/// quantiles are in the same proportion to it as those of CPU. Older rows hold mean, q10, q50 and q90. Persisted.
/// </summary>
internal sealed record KeptStep(DateTimeOffset At, float[] Mean, float[] Q10, float[] Q90)
{
    /// <summary>Whether the quantiles are still to be taken from CPU, see <see cref="WithBandOf"/>.</summary>
    public bool LacksBand => Q10.Length != Mean.Length;

    public static byte[] Encode(ForecastResult result, int step)
    {
        var mean = Quantised.EncodeRates(result.Frame.Mean[step]);
        return result.IsDerived
            ? PlaneCodec.Compress(mean)
            : PlaneCodec.CompressAround(mean, Quantised.EncodeRates(result.Frame.Q10[step]), Quantised.EncodeRates(result.Frame.Q90[step]));
    }

    /// <summary>Null if the row is damaged or of a newer format.</summary>
    public static KeptStep? Decode(DateTimeOffset at, byte[] data) => PlaneCodec.Decode(data) switch
    {
        [var mean] => new KeptStep(at, mean, [], []),
        [var mean, var low, .., var high] => new KeptStep(at, mean, low, high),
        _ => null,
    };

    /// <summary>This step with the quantiles that follow from CPU's; null if those do not fit it.</summary>
    public KeptStep? WithBandOf(KeptStep? cpu)
    {
        float[] Scaled(float[] quantile) => [.. Mean.Select((mean, s) => cpu!.Mean[s] > 0 ? mean * (quantile[s] / cpu.Mean[s]) : mean)];
        return cpu?.Q10.Length == Mean.Length ? this with { Q10 = Scaled(cpu.Q10), Q90 = Scaled(cpu.Q90) } : null;
    }
}
