namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>Random numbers that are the same for the same seed, stream and tick.</summary>
internal sealed class SeededNoise(int seed)
{
    private const double Spread = 0.08;

    /// <summary>From this many requests on, their number is drawn from a normal distribution.</summary>
    private const double ManyRequests = 30;

    /// <summary>The noise of a measured rate, a factor around 1.</summary>
    public double NoiseOf(int segment, long tick) =>
        1 + (Spread * ((Unit(segment, tick) + Unit(segment + 7919, tick) + Unit(104_729, tick)) - 1.5));

    /// <summary>A number of requests, from Poisson's distribution.</summary>
    public double CountOf(int stream, long tick, double expected)
    {
        if (expected > ManyRequests)
        {
            // Three units have a variance of a quarter.
            var normal = 2 * (Unit(stream, tick + 1) + Unit(stream, tick + 2) + Unit(stream, tick + 3) - 1.5);
            return expected + (Math.Sqrt(expected) * normal);
        }

        var (count, chance, left) = (0, Math.Exp(-expected), Unit(stream, tick + 1));
        while (left > chance && count < 4 * ManyRequests)
        {
            left -= chance;
            count++;
            chance *= expected / count;
        }

        return count;
    }

    /// <summary>0..1, by the finaliser of SplitMix64.</summary>
    public double Unit(int stream, long tick)
    {
        var x = ((ulong)(uint)stream << 32) ^ (ulong)tick ^ ((ulong)(uint)seed * 0x9E3779B97F4A7C15UL);
        x = (x ^ (x >> 30)) * 0xBF58476D1CE4E5B9UL;
        x = (x ^ (x >> 27)) * 0x94D049BB133111EBUL;
        return ((x ^ (x >> 31)) >> 11) / (double)(1UL << 53);
    }
}
