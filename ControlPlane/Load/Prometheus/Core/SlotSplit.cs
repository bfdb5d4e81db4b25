namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>Divides the load of shards among their segments, in proportion to the measured load.</summary>
internal static class SlotSplit
{
    /// <param name="totals">The load of each shard, or one value for the whole cluster. NaN makes the segments NaN.</param>
    /// <param name="weights">The measured load of each segment; NaN counts as 0. A shard without any is divided evenly.</param>
    public static float[] Divide(double[] totals, IReadOnlyList<int> owners, float[] weights)
    {
        var (sums, counts) = (Sum(weights, owners, totals.Length), new int[totals.Length]);
        var values = new float[owners.Count];
        for (var segment = 0; segment < values.Length; segment++)
        {
            counts[GroupOf(segment, owners, totals.Length)]++;
        }

        for (var segment = 0; segment < values.Length; segment++)
        {
            var group = GroupOf(segment, owners, totals.Length);
            var share = sums[group] > 0 ? float.MaxNumber(weights[segment], 0) / sums[group] : 1.0 / counts[group];
            values[segment] = (float)(totals[group] * share);
        }

        return values;
    }

    /// <summary>The reverse: the sum of each shard, or of the cluster if there is one group. NaN counts as 0.</summary>
    public static double[] Sum(float[] values, IReadOnlyList<int> owners, int groups)
    {
        var sums = new double[groups];
        for (var segment = 0; segment < values.Length; segment++)
        {
            sums[GroupOf(segment, owners, groups)] += float.MaxNumber(values[segment], 0);
        }

        return sums;
    }

    private static int GroupOf(int segment, IReadOnlyList<int> owners, int groups) => groups == 1 ? 0 : owners[segment];
}
