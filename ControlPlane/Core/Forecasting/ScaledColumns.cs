using System.Collections;

namespace ShardConsole.ControlPlane.Core.Forecasting;

/// <summary>
/// The columns of a derived forecast: those of its driver times a ratio per segment. Most are only ever stored, so a column is computed
/// when it is indexed. Safe for concurrent use: a race computes the same column twice.
/// </summary>
internal sealed class ScaledColumns(IReadOnlyList<float[]> driver, double[] ratios) : IReadOnlyList<float[]>
{
    private readonly float[]?[] computed = new float[driver.Count][];

    public int Count => computed.Length;

    public float[] this[int step] => computed[step] ??= Compute(step);

    /// <summary>A column of any forecast, for one use: it is not kept in memory for the next.</summary>
    public static float[] Peek(IReadOnlyList<float[]> columns, int step) =>
        columns is ScaledColumns scaled ? scaled.computed[step] ?? scaled.Compute(step) : columns[step];

    public IEnumerator<float[]> GetEnumerator() => Enumerable.Range(0, Count).Select(step => Peek(this, step)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private float[] Compute(int step)
    {
        var source = driver[step];
        var column = new float[source.Length];
        for (var s = 0; s < column.Length; s++)
        {
            column[s] = (float)(source[s] * ratios[s]);
        }

        return column;
    }
}
