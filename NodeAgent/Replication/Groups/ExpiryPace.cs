using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// How many expired keys a shard deletes in one tick without being asked. Where clients write keys that expire faster than that, and never read them again, these would pile up until
/// the memory is full. So a look that found as many as it might doubles the number for the next one, and one that found less than half as many halves it. Pure; one thread.
/// </summary>
/// <param name="least">At least so many.</param>
/// <param name="most">At most so many: each is an entry of the log, like a client's write.</param>
internal sealed class ExpiryPace(int least, int most)
{
    private int doublings;

    /// <summary>Keys that the next look may name.</summary>
    public int PerTick => (int)Math.Min(Math.Max(least, most), (long)least << doublings);

    /// <summary>A look has found so many.</summary>
    public void Found(int count)
    {
        if (count >= PerTick && PerTick < most)
        {
            Probe.Hit(RarePath.ExpiryBacklog);
            doublings++;
        }
        else if (count < PerTick / 2 && doublings > 0)
        {
            doublings--;
        }
    }
}
