namespace ShardConsole.NodeAgent.Coordination.Migration;

/// <summary>
/// How fast a node may copy so that its clients, and those of the nodes that it copies to, do not wait for it. One look a second. Additive increase, multiplicative decrease (Chiu and
/// Jain, 1989) of a rate in bytes; four things keep it from doing nothing and from doing too much:
/// a cut begins from what was really copied at best of late, not from a limit that lies far above it, nor from one slow second;
/// one bad second may have any cause, and a batch is over in a few: only the second in a row cuts, and by less than half, unless clients wait twice as long as they may;
/// clients wait too long where they wait several times as long as they do without a copy: nobody has to name a limit, and one that cannot be kept does not stop all moves; a copy at half
/// the rate takes twice as long, and below that clients wait hardly less for it, but for longer in all;
/// where they wait as long at the least rate, it is not the copy: what they wait then becomes the measure, and the copy goes on.
/// </summary>
internal sealed class CopyPace
{
    /// <summary>
    /// The rate never falls below this, bytes a second: so little is hardly felt, and clients that wait for other things, as for segments that change their owner, would wait for them
    /// several times as long in all.
    /// </summary>
    public const long Least = 4 << 20;

    /// <summary>Where nobody named a limit, clients may always wait so long, microseconds: on an idle node each commit of a copy would else be too much.</summary>
    public const long AlwaysAllowedMicros = 5000;

    private const int TimesUsual = 3;
    private const int CalmLooks = 20;
    private const int Steps = 16;
    private const int ForgottenPart = 32;

    // What is left of the rate where clients wait a little too long, and where it is twice as long as they may.
    private const double Cut = 0.7;
    private const double DeepCut = 0.5;

    private readonly Queue<long> calm = new();
    private double volume;
    private long usualMicros;
    private double rate = double.PositiveInfinity;
    private double reached;
    private bool settling;
    private bool warned;

    /// <summary>Bytes a second that may be copied; <see cref="long.MaxValue"/>: clients hold nothing back.</summary>
    public long BytesPerSecond => rate >= long.MaxValue ? long.MaxValue : (long)rate;

    /// <summary>How long clients may wait at this node, 99th percentile, microseconds; as of the last look.</summary>
    public long BoundMicros { get; private set; } = AlwaysAllowedMicros;

    /// <summary>The clients of this node waited longer than that in the last look.</summary>
    public bool ClientsWait { get; private set; }

    /// <summary>Takes the next look.</summary>
    /// <param name="p99Micros">99th percentile of the clients' latency of the last second; 0 where there were none.</param>
    /// <param name="othersWait">So do clients of a node that is copied to.</param>
    /// <param name="guardMicros">The operator's limit, which counts where it is above what clients wait without a copy; 0: none.</param>
    /// <param name="sentBytes">What this node copied to others since the last look.</param>
    /// <param name="receivedBytes">What others copied to it.</param>
    public void Look(long p99Micros, bool othersWait, long guardMicros, long sentBytes, long receivedBytes = 0)
    {
        Measure(p99Micros, sentBytes + receivedBytes);
        BoundMicros = Math.Max(guardMicros > 0 ? guardMicros : AlwaysAllowedMicros, TimesUsual * usualMicros);
        ClientsWait = p99Micros > BoundMicros;
        reached = Math.Max(sentBytes, reached - (reached / ForgottenPart));
        var far = p99Micros > 2 * BoundMicros;
        if (!ClientsWait && !othersWait)
        {
            (settling, warned) = (false, false);
            rate += Math.Max(reached, 4 * Least) / Steps;
        }
        else if (settling || sentBytes <= Least)
        {
            // The last cut does not show yet; and what is hardly copied is not to blame.
            settling = false;
        }
        else if (!warned && !far)
        {
            warned = true;
        }
        else
        {
            (settling, warned) = (true, true);
            rate = Math.Max(Least, Math.Min(rate, reached) * (far ? DeepCut : Cut));
        }
    }

    /// <summary>Keeps what clients wait while next to nothing is copied: the median of the last looks. Copies come in buckets, so the mean of some seconds is judged, not each.</summary>
    private void Measure(long p99Micros, long copiedBytes)
    {
        volume += (copiedBytes - volume) / 4;
        if (p99Micros == 0 || volume > 1.5 * Least)
        {
            return;
        }

        calm.Enqueue(p99Micros);
        if (calm.Count > CalmLooks)
        {
            calm.Dequeue();
        }

        usualMicros = calm.Count < CalmLooks / 4 ? 0 : calm.Order().ElementAt(calm.Count / 2);
    }
}
