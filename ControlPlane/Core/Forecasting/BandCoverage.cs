using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>How often bands caught what came: the band of the older half of the errors at a horizon is asked about the newer half, which it has not seen.</summary>
internal sealed class BandCoverage(int g)
{
    /// <summary>Fewest errors from which a segment is asked.</summary>
    private const int FewErrors = 48;

    /// <summary>Segments asked at most, evenly spread: sorting the errors of all would take longer than a forecast.</summary>
    private const int MostSegments = 128;

    private readonly long[] caught = new long[Promised.Count];
    private long asked;

    /// <summary>Shares that the bands promise.</summary>
    public static IReadOnlyList<double> Promised { get; } = [0.5, 0.8, 0.9];

    /// <summary>Per promised share: what was caught; NaN where no segment has enough errors.</summary>
    public IReadOnlyList<double> Shares => [.. caught.Select(c => asked > 0 ? (double)c / asked : double.NaN)];

    /// <summary>The stride at which so many segments are sampled.</summary>
    public static int Every(int segments) => Math.Max(1, (segments + MostSegments - 1) / MostSegments);

    /// <summary>Adds a segment.</summary>
    public void Add(SeriesState state)
    {
        var errors = ResidualRing.Of(state, g).Items(stackalloc uint[state.Cadence.ResidualKept[g]]);
        if (errors.Length < FewErrors)
        {
            return;
        }

        var half = errors.Length / 2;
        var older = errors[half..];
        Ranks.Sort(older, stackalloc uint[older.Length]);
        asked += half;
        Span<float> newer = stackalloc float[half];
        for (var k = 0; k < half; k++)
        {
            newer[k] = Ranks.ValueOf(errors[k]);
        }

        for (var b = 0; b < caught.Length; b++)
        {
            var cut = (int)(older.Length * (1 - Promised[b]) / 2);
            caught[b] += VectorOps.CountBetween(newer, Ranks.ValueOf(older[cut]), Ranks.ValueOf(older[^(cut + 1)]));
        }
    }
}
