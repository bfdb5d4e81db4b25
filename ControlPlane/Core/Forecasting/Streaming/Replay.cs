using System.Numerics;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Thins out the work of training on a history. Every value is learned, but old coefficients and old errors hardly affect the next
/// forecast, so they are computed less often. The newest values are treated as if they had just arrived.
/// </summary>
internal static class Replay
{
    /// <summary>Coefficients may be out of date by this fraction of their distance from the end of the history.</summary>
    private const int AgeDivisor = 16;

    /// <summary>The same for the distance from its start, where they still change quickly.</summary>
    private const int YouthDivisor = 3;

    /// <summary>The newest days, in which every forecast is scored.</summary>
    private const int DenseDays = 2;

    /// <summary>Whether to solve a model that is due at index i, and is normally solved every <paramref name="every"/> steps.</summary>
    public static bool Solves(SeriesState state, int i, int every)
    {
        var slack = Math.Min(Math.Min((state.Length - 1 - i) / AgeDivisor, i / YouthDivisor), state.Cadence.Day);
        return slack < 2 * every || i / every % (1 << BitOperations.Log2((uint)(slack / every))) == 0;
    }

    /// <summary>The index before which a forecast is scored only if the quantiles keep its error.</summary>
    public static int SparseBefore(SeriesState state) => state.Length - (DenseDays * state.Cadence.Day);

    /// <summary>Whether the quantiles keep the error of the forecast from index i at a grid horizon, or will within a day.</summary>
    public static bool KeepsError(SeriesState state, int i, int g)
    {
        var cadence = state.Cadence;
        var every = cadence.ResidualEvery[g];
        return (state.First + i + cadence.Grid[g]) % every < cadence.IssueEvery[g]
            && state.Length - i <= (every * cadence.ResidualKept[g]) + cadence.Day;
    }
}
