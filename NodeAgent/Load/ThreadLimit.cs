namespace ShardConsole.NodeAgent.Load;

/// <summary>
/// Learns how much CPU the process can use before one of its threads fills a core. All writes pass one thread, so a node with eight
/// cores may be saturated at two. Not safe for concurrent use.
/// </summary>
internal sealed class ThreadLimit
{
    /// <summary>Below this, heartbeats and gossip decide which thread is busiest, and not the clients.</summary>
    private const double LoadedMillicores = 100;

    private const int MinSamples = 15;
    private const double Decay = 1 - (1.0 / 150);

    /// <summary>Smaller changes are ignored, so that the capacity that plans rest on holds still.</summary>
    private const double Tolerance = 0.15;

    private double process;
    private double busiest;
    private long samples;

    /// <summary>At least 1000; 0 while unknown.</summary>
    public int Millicores { get; private set; }

    /// <summary>Adds the CPU use of one interval.</summary>
    public void Add(double processMillicores, double busiestThreadMillicores)
    {
        if (busiestThreadMillicores < LoadedMillicores)
        {
            return;
        }

        process = (Decay * process) + Math.Max(processMillicores, busiestThreadMillicores);
        busiest = (Decay * busiest) + busiestThreadMillicores;
        var limit = 1000 * process / busiest;
        if (++samples >= MinSamples && Math.Abs(limit - Millicores) > Tolerance * Millicores)
        {
            Millicores = 100 * (int)Math.Round(limit / 100);
        }
    }
}
