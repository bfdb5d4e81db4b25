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

    // [days back][slot]
    private readonly double[][] rises;

    /// <param name="day">Steps in a day, at least 24.</param>
    /// <param name="asked">Days back, 0 the last one, that do not say what is usual: they are in question.</param>
    /// <param name="steps">Steps that are taken together.</param>
    public WindowRises(DayRises days, int day, int[] asked, int steps)
    {
        (this.day, this.steps) = (day, steps);
        others = [.. Enumerable.Range(0, days.Days).Where(back => !asked.Contains(back))];
        double[][] Table(Func<int, int, double> rise) =>
            [.. Enumerable.Range(0, days.Days).Select(back => Enumerable.Range(0, Slots).Select(slot => rise(back, slot)).ToArray())];
        rises = Table((back, slot) => days.Of(back, slot, slot + steps));
        TakeBeside(Table((back, slot) => Beside(days, back, slot)));
    }

    /// <summary>First steps of a day that are looked at: the last of them still ends within it.</summary>
    public int Slots => day - steps + 1;

    /// <summary>The rise of a day, 0 the last one, from a slot on; 0 where nothing was measured.</summary>
    public double this[int back, int slot] => rises[back][slot];

    // The half hours before and after, a step away, as edges are seldom sharp. What the last day does not have yet is asked of no day.
    private double Beside(DayRises days, int back, int slot)
    {
        var (near, before, after) = (Math.Max(2, day / 48), slot - 1, slot + steps + 1);
        return after + near > day ? days.Of(back, before - near, before) : days.Of(back, before - near, after + near, (before, after));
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
}
