namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// The logarithm of the load of a part of a day over its baseline. Both have the series' mean added, so that a rise from almost nothing
/// to little does not count. A gap counts as usual.
/// </summary>
internal sealed class DayRises
{
    private readonly int day;
    private readonly double mean;

    // Prefix sums.
    private readonly double[] actual;
    private readonly double[] usual;

    /// <param name="values">Oldest first, up to now; NaN is a gap. Some of them are above 0.</param>
    public DayRises(ReadOnlySpan<float> values, float[] baseline, int day)
    {
        this.day = day;
        (actual, usual) = (new double[values.Length + 1], new double[values.Length + 1]);
        for (var i = 0; i < values.Length; i++)
        {
            var expected = float.MaxNumber(0, baseline[i]);
            usual[i + 1] = usual[i] + expected;
            actual[i + 1] = actual[i] + (float.IsNaN(values[i]) ? expected : values[i]);
        }

        mean = actual[^1] / values.Length;
    }

    public int Days => (actual.Length - 1) / day;

    /// <param name="back">The day; 0 is the last one.</param>
    /// <param name="from">The first slot. It may lie in the day before.</param>
    /// <param name="without">Slots between the two that are left out.</param>
    public double Of(int back, int from, int to, (int From, int To) without = default)
    {
        var start = actual.Length - 1 - ((back + 1) * day);
        double Sum(double[] sums, int first, int end) => sums[Math.Max(0, start + end)] - sums[Math.Max(0, start + first)];
        double Mean(double[] sums) => (Sum(sums, from, to) - Sum(sums, without.From, without.To)) / (to - from - without.To + without.From);
        return Math.Log((Mean(actual) + mean) / (Mean(usual) + mean));
    }
}
