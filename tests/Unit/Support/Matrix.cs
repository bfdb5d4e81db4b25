using CsCheck;

namespace ShardConsole.Unit.Support;

/// <summary>Sizes of seeded random matrices. Tests run the first few cases; <c>bench/run soak --only matrices</c> runs all.</summary>
internal static class Matrix
{
    public static int Size(int sample, int full) => Environment.GetEnvironmentVariable("SHARDCONSOLE_SOAK_FULL") is null ? sample : full;

    /// <summary>Checks generated values. Unlike CsCheck's own <c>Sample</c>, it draws the same values in every run.</summary>
    public static void SampleSeeded<T>(this Gen<T> values, Action<T> check)
    {
        var random = new PCG(stream: 1, seed: 1);
        for (var i = 0; i < Size(sample: 300, full: 20_000); i++)
        {
            check(values.Generate(random, null, out _));
        }
    }
}
