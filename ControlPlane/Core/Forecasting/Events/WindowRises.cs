namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// How far the mean load over some steps lies, on each day, above what is usual at that time, in logarithms. What the time beside it tells of it is taken away: wholly where the two go
/// together on other days (another level, a wave), hardly where each has its own noise. Both sides of a ratio have the series' mean added, so that next to no load that becomes little is no rise.
/// </summary>
internal sealed class WindowRises
{
    /// <summary>How many times what it rises above the time beside it a rise counts at most: what rises there as well is no event.</summary>
    private const double MostBeside = 1.5;

    /// <summary>Difference between days, in logarithms, that time and neighbours are taken to share before anything is known of them.</summary>
    private const double Shared = 0.05;

    /// <summary>Difference from which on one day tells no more than another of how the two go together.</summary>
    private const double Most = 1;

    private readonly int day;
    private readonly int steps;
    private readonly int[] others;
    private readonly double mean;

    // Before each index: the sum of what was measured, and how many steps that were.
    private readonly double[] sums;
    private readonly int[] counts;

    // [days back][slot]
    private readonly double[][] rises;

    /// <param name="values">Oldest first, up to now; NaN is a gap. Some of them are above 0.</param>
    /// <param name="day">Steps in a day, at least 24.</param>
    /// <param name="asked">Days back, 0 the last one, that do not say what is usual: they are in question.</param>
    /// <param name="steps">Steps that are taken together.</param>
    public WindowRises(ReadOnlySpan<float> values, int day, int[] asked, int steps)
    {
        (this.day, this.steps) = (day, steps);
        (sums, counts) = (new double[values.Length + 1], new int[values.Length + 1]);
        for (var i = 0; i < values.Length; i++)
        {
            (sums[i + 1], counts[i + 1]) = float.IsNaN(values[i]) ? (sums[i], counts[i]) : (sums[i] + values[i], counts[i] + 1);
        }

        var days = values.Length / day;
        mean = sums[^1] / Math.Max(1, counts[^1]);
        others = [.. Enumerable.Range(0, days).Where(back => !asked.Contains(back))];
        rises = Off((from, _) => LogOf(from, steps), days);
        TakeBeside(Off(Beside, days));
    }

    /// <summary>First steps of a day that are looked at: the last of them still ends within it.</summary>
    public int Slots => day - steps + 1;

    /// <summary>The rise of a day, 0 the last one, from a slot on; 0 where nothing was measured.</summary>
    public double this[int back, int slot] => rises[back][slot];

    // What is there less the median of the other days; 0 where nothing was measured.
    private double[][] Off(Func<int, int, double> at, int days)
    {
        var off = Enumerable.Range(0, days).Select(back => Enumerable.Range(0, Slots).Select(slot => at(sums.Length - 1 - ((back + 1) * day) + slot, slot)).ToArray()).ToArray();
        for (var slot = 0; slot < Slots; slot++)
        {
            var known = others.Select(back => off[back][slot]).Where(double.IsFinite).Order().ToList();
            for (var back = 0; back < days; back++)
            {
                off[back][slot] = known.Count > 0 && double.IsFinite(off[back][slot]) ? off[back][slot] - known[known.Count / 2] : 0;
            }
        }

        return off;
    }

    // The half hours before and after, a step away, as edges are seldom sharp. What the last day does not have yet is asked of no day.
    private double Beside(int from, int slot)
    {
        var near = Math.Max(2, day / 48);
        var (before, after) = (LogOf(from - 1 - near, near), slot + steps + 1 + near > day ? double.NaN : LogOf(from + steps + 1, near));
        return double.IsNaN(before) ? after : double.IsNaN(after) ? before : Math.Log((Math.Exp(before) + Math.Exp(after)) / 2);
    }

    // How much of what is beside belongs to the time itself is learnt from the other days, by least squares over the slots of three hours.
    private void TakeBeside(double[][] beside)
    {
        var (both, alone) = (new double[Slots + 1], new double[Slots + 1]);
        for (var slot = 0; slot < Slots; slot++)
        {
            (both[slot + 1], alone[slot + 1]) = (both[slot], alone[slot]);
            foreach (var back in others)
            {
                var near = Math.Clamp(beside[back][slot], -Most, Most);
                both[slot + 1] += near * Math.Clamp(rises[back][slot], -Most, Most);
                alone[slot + 1] += near * near;
            }
        }

        for (var slot = 0; slot < Slots; slot++)
        {
            var (first, last) = (Math.Max(0, slot - (day / 16)), Math.Min(Slots - 1, slot + (day / 16)));
            var assumed = Shared * Shared * others.Length * (last - first + 1);
            var share = Math.Clamp((both[last + 1] - both[first] + assumed) / (alone[last + 1] - alone[first] + assumed), 0, 1);
            for (var back = 0; back < rises.Length; back++)
            {
                var (rise, near) = (rises[back][slot], beside[back][slot]);
                rises[back][slot] = Math.Min(rise - (share * near), MostBeside * (rise - near));
            }
        }
    }

    // ln of the mean over some steps, with the series' own added; NaN where nothing was measured.
    private double LogOf(int from, int length)
    {
        var (first, end) = (Math.Clamp(from, 0, sums.Length - 1), Math.Clamp(from + length, 0, sums.Length - 1));
        var count = counts[end] - counts[first];
        return count == 0 ? double.NaN : Math.Log(((sums[end] - sums[first]) / count) + mean);
    }
}
