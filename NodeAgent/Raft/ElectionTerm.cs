namespace ShardConsole.NodeAgent.Raft;

/// <summary>
/// Chooses a candidate's term. Raft needs terms only to rise. Consecutive ones would be used twice after a voter was restored from an
/// old copy, and different entries with equal term and index cannot be told apart. Terms that follow the clock also exceed the forgotten
/// ones, so a replica that returns with those can neither depose the leader nor be elected.
/// </summary>
internal static class ElectionTerm
{
    /// <summary>The largest random step. It is small, so that the clock soon passes the term again.</summary>
    public const int MaxStep = 1000;

    /// <summary>The time, or a random step beyond <paramref name="current"/> if the clock is behind it.</summary>
    public static ulong Next(ulong current, long unixMs, Random random)
    {
        if (unixMs > 0 && (ulong)unixMs > current)
        {
            return (ulong)unixMs;
        }

        return current + 1 + (ulong)random.Next(MaxStep);
    }
}
