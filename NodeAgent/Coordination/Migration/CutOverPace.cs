namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>
/// How many segments are closed together. Those of one wave share their commits, so a wave costs about what one segment costs, until it is so large that it takes longer
/// itself: then the clients of all of them wait for the last. So M's leader begins with one and adds one a wave while a wave is not much longer than the shortest was, and
/// halves them after one that is: additive increase, multiplicative decrease (Chiu and Jain, 1989) by the shortest time as a measure of the machine (as in TCP Vegas, Brakmo and
/// Peterson, 1995): on a slow disk one segment alone takes longer than any aim, and closing them one by one would only add up. Clients that wait halve them too.
/// </summary>
/// <param name="most">Most at once.</param>
/// <param name="aimMicros">A wave up to this long, from its permission until the last is committed, is never too long.</param>
/// <param name="first">The size of the first wave.</param>
internal sealed class CutOverPace(int most, long aimMicros, int first = 1)
{
    private const int TimesShortest = 2;

    // The shortest is forgotten by this part a wave: it doubles in about a dozen.
    private const int ForgottenPart = 16;

    private double window = Math.Max(1, first);
    private long shortestMicros = long.MaxValue;

    /// <summary>Segments that may be closed at once, 1 or more.</summary>
    public int AtOnce => (int)window;

    /// <summary>A wave ended.</summary>
    /// <param name="count">Segments in it: one that was not full says nothing about a larger one.</param>
    /// <param name="micros">From its permission until the last was committed.</param>
    public void OnServed(int count, long micros)
    {
        shortestMicros = shortestMicros == long.MaxValue ? micros : Math.Min(micros, shortestMicros + (shortestMicros / ForgottenPart));
        if (micros > Math.Max(aimMicros, TimesShortest * shortestMicros))
        {
            Halve();
        }
        else if (count >= AtOnce)
        {
            window = Math.Min(Math.Max(1, most), window + 1);
        }
    }

    /// <summary>Once a second: the clients of a node that takes part wait longer than they should.</summary>
    public void OnClientsWait() => Halve();

    private void Halve() => window = Math.Max(1, window / 2);
}
