namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

internal static class Draws
{
    /// <summary>The first values of <see cref="Random"/> are correlated for consecutive seeds.</summary>
    public static Random From(int seed, int stream) =>
        new((int)System.IO.Hashing.XxHash32.HashToUInt32(BitConverter.GetBytes(seed), stream));

    public static double Between(this Random random, double least, double most) => double.Lerp(least, most, random.NextDouble());

    public static double LogBetween(this Random random, double least, double most) => least * Math.Pow(most / least, random.NextDouble());

    /// <summary>A factor around 1 with this standard deviation.</summary>
    public static double Noise(this Random random, double deviation) =>
        1 + (2 * deviation * (random.NextDouble() + random.NextDouble() + random.NextDouble() - 1.5));
}
