namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>
/// How long a commit waits for more proposals. Most clients ask again as soon as they are answered: those who were answered and have not asked again are owed, and
/// while they keep coming a commit that waits for them is shared by all. It does not wait for the last of them where the disk is quick: as many as come while it is being written
/// go with the next one, so that disk and clients are busy at the same time. Where the disk takes longer than all clients need, waiting for all is best, since who misses a commit waits
/// for two. What is owed when nobody came for a while is forgotten, so that clients that stay away cost one short wait. A commit that has nothing to write never waits.
/// Pure: the time is an argument, in microseconds of one clock. One thread.
/// </summary>
/// <param name="idleMicros">Nobody came for that long: the wait ends.</param>
/// <param name="maxMicros">Longest wait in all.</param>
internal sealed class CommitGather(long idleMicros, long maxMicros)
{
    /// <summary>What is measured follows what it was by one part in so many with each commit.</summary>
    private const double Inertia = 8;

    private int fresh;
    private int came;
    private long began;
    private long last;
    private long submitted;
    private double commitMicros;
    private double paceMicros;

    /// <summary>Answered proposals whose clients have not proposed again.</summary>
    public int Owed { get; private set; }

    /// <summary>How many of those that are owed need not be waited for.</summary>
    private double Spared
    {
        get
        {
            var all = Owed + fresh;
            return commitMicros < paceMicros * all ? Math.Min(commitMicros / paceMicros, all / 2.0) : 0;
        }
    }

    /// <summary>A client has made that many proposals.</summary>
    public void Proposed(int count = 1)
    {
        fresh += count;
        came += count;
        Owed = Math.Max(0, Owed - count);
    }

    /// <summary>That many clients were answered.</summary>
    public void Answered(int count) => Owed += count;

    /// <summary>All that was proposed is on its way.</summary>
    public void Submitted(long nowMicros) => (fresh, submitted) = (0, nowMicros);

    /// <summary>What was on its way is written.</summary>
    public void Written(long nowMicros)
    {
        // One that had to wait while SQLite's log was moved says nothing of the others.
        var micros = Math.Max(1, nowMicros - submitted);
        Follow(ref commitMicros, commitMicros == 0 ? micros : Math.Min(micros, 2 * commitMicros));
    }

    /// <summary>A wait may begin.</summary>
    public void Begin(long nowMicros) => (began, last, came) = (nowMicros, nowMicros, 0);

    /// <summary>Whether to wait on.</summary>
    /// <param name="nowMicros">Now.</param>
    /// <param name="cameMore">Whether anything came since the last question.</param>
    public bool WaitsOn(long nowMicros, bool cameMore)
    {
        last = cameMore ? nowMicros : last;
        if (nowMicros - last > idleMicros || nowMicros - began > maxMicros)
        {
            Owed = 0;
        }

        if (Owed > Spared && fresh > 0)
        {
            return true;
        }

        if (came > 0)
        {
            Follow(ref paceMicros, (double)(last - began) / came);
        }

        return false;
    }

    private static void Follow(ref double average, double value) => average += (value - average) / (average == 0 ? 1 : Inertia);
}
