namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// How far the load of a day's part lies above what is usual at its time, in logarithms of means, as load may come in single steps. Both sides of a ratio have the series' mean added, so that
/// next to no load that becomes little is no rise.
/// </summary>
internal sealed class DayRises
{
    /// <summary>Days that say at most what is usual.</summary>
    private const int UsualDays = 14;

    private readonly int day;
    private readonly double mean;

    // Before each index, and before each slot of a day that ends now: the sum of the load, a gap being what is usual, and that of what is usual.
    private readonly double[] came;
    private readonly double[] usual;

    /// <param name="values">Oldest first, up to now; NaN is a gap. Some of them are above 0.</param>
    /// <param name="day">Steps in a day, at least 24.</param>
    /// <param name="asked">Days back, 0 the last one, that do not say what is usual: they are in question.</param>
    public DayRises(ReadOnlySpan<float> values, int day, int[] asked)
    {
        this.day = day;
        (came, usual) = (new double[values.Length + 1], new double[day + 1]);
        for (var slot = 0; slot < day; slot++)
        {
            usual[slot + 1] = usual[slot] + Usual(values, day, asked, slot);
        }

        for (var i = 0; i < values.Length; i++)
        {
            var slot = (i - (values.Length % day) + day) % day;
            came[i + 1] = came[i] + (float.IsNaN(values[i]) ? usual[slot + 1] - usual[slot] : values[i]);
        }

        mean = came[^1] / values.Length;
    }

    /// <summary>Rise of some slots of a day.</summary>
    /// <param name="back">The day, 0 the last one.</param>
    /// <param name="from">First slot.</param>
    /// <param name="to">Their end, exclusive.</param>
    /// <param name="without">Begin and end of slots among them that are left out; both the same: none.</param>
    public double Of(int back, int from, int to, (int From, int To) without)
    {
        var start = came.Length - 1 - ((back + 1) * day);
        double Mean(double[] sums, int at) => (sums[at + to] - sums[at + from] - sums[at + without.To] + sums[at + without.From]) / (to - from - without.To + without.From);
        return Math.Log((Mean(came, start) + mean) / (Mean(usual, 0) + mean));
    }

    // Median over the newest of the other days of the slot's mean with its neighbours: a single step is empty on most days where load comes in every third. 0 where nothing is known.
    private static double Usual(ReadOnlySpan<float> values, int day, int[] asked, int slot)
    {
        Span<double> found = stackalloc double[UsualDays];
        var (count, days) = (0, 0);
        for (var back = 0; back < values.Length / day && days < UsualDays; back++)
        {
            if (asked.Contains(back))
            {
                continue;
            }

            days++;
            var middle = values.Length - ((back + 1) * day) + slot;
            var (sum, known) = (0.0, 0);
            foreach (var value in values[Math.Max(0, middle - 1)..Math.Min(values.Length, middle + 2)])
            {
                (sum, known) = float.IsNaN(value) ? (sum, known) : (sum + value, known + 1);
            }

            if (known > 0)
            {
                found[count++] = sum / known;
            }
        }

        found[..count].Sort();
        return count == 0 ? 0 : found[count / 2];
    }
}
