namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Caches the whole powers of one factor. One instance per thread.</summary>
internal sealed class Powers
{
    private double factor;
    private double[] powers = [];

    public double Of(double factor, int exponent)
    {
        if (factor != this.factor || exponent >= powers.Length)
        {
            Fill(factor, (2 * exponent) + 1);
        }

        return powers[exponent];
    }

    private void Fill(double factor, int count) =>
        (this.factor, powers) = (factor, [.. Enumerable.Range(0, count).Select(n => Math.Pow(factor, n))]);
}
