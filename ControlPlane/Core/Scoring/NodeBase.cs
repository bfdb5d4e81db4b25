namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// What a node's process uses beside its segments as a rule: as much as in the quietest of its last minutes. Scores add it to every step of the time ahead, so what is over in a few minutes does
/// not belong to it: starting and compiling take a young node's whole capacity on a busy machine, and checkpoints come and go. Not safe for concurrent use.
/// </summary>
internal sealed class NodeBase
{
    /// <summary>Minutes that are looked at: what lasts longer is there to stay.</summary>
    private const int Minutes = 10;

    private const int MinuteMs = 60_000;

    /// <summary>Until a whole minute was measured, a mean over this time is closer to the truth than 0.</summary>
    private const int FirstEstimateMs = 5_000;

    private readonly Queue<double> minutes = new(Minutes);
    private double micros;
    private long milliseconds;

    /// <summary>In mcore; 0 until five seconds were measured.</summary>
    public double Millicores { get; private set; }

    /// <summary>The same once all minutes were measured; 0 before, when they may all belong to one passing job.</summary>
    public double StandingMillicores => minutes.Count == Minutes ? Millicores : 0;

    /// <summary>Takes one bucket.</summary>
    /// <param name="ageMs">How long the process had run when the bucket ended. Its first minute says nothing of those to come.</param>
    /// <param name="bucketMs">Length of the bucket, above 0.</param>
    /// <param name="millicores">What the process used in it that no segment accounts for.</param>
    public void Add(long ageMs, int bucketMs, double millicores)
    {
        if (ageMs <= MinuteMs)
        {
            return;
        }

        micros += Math.Max(0, millicores) * bucketMs;
        milliseconds += bucketMs;
        if (milliseconds < MinuteMs)
        {
            Millicores = minutes.Count == 0 && milliseconds >= FirstEstimateMs ? micros / milliseconds : Millicores;
            return;
        }

        if (minutes.Count == Minutes)
        {
            minutes.Dequeue();
        }

        minutes.Enqueue(micros / milliseconds);
        (micros, milliseconds) = (0, 0);
        Millicores = minutes.Min();
    }
}
