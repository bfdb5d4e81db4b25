namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>The move of a segment from one primary to another.</summary>
internal sealed record WorldMove(int Segment, int From, int To)
{
    public bool IsDone { get; set; }
}

/// <summary>Valkey's atomic migrations in a <see cref="ControlWorld"/>. A server takes part in one job at a time.</summary>
internal sealed class CopyJobs(ControlWorld world)
{
    private const int MaxJobs = 4;

    private readonly WorldCluster cluster = world.Cluster;
    private readonly List<WorldMove> queued = [];
    private readonly List<Job> jobs = [];

    public bool IsMoving => queued.Count + jobs.Count > 0;

    /// <summary>The source and the target of each running job.</summary>
    public IEnumerable<int> Servers => jobs.SelectMany(job => job.Servers);

    public WorldMove Queue(int segment, int to)
    {
        queued.Add(new(segment, world.Owners[segment], to));
        return queued[^1];
    }

    public void Start()
    {
        bool IsFree(WorldMove move) => !Servers.Contains(move.From) && !Servers.Contains(move.To);
        while (jobs.Count < MaxJobs && queued.Find(IsFree) is { } first)
        {
            var bytes = 0L;
            var moves = queued.Where(move => (move.From, move.To) == (first.From, first.To))
                .TakeWhile(move => CopyCost.DeleteMs(bytes += cluster.Bytes[move.Segment]) <= CopyCost.JobDeleteMs || move == first)
                .ToList();
            queued.RemoveAll(moves.Contains);
            jobs.Add(new Job(moves, moves.Sum(move => cluster.Bytes[move.Segment]), [first.From, first.To]));
        }
    }

    /// <summary>Plays one second. Returns true if a job has ended.</summary>
    public bool Advance(double[] utilisation) => jobs.RemoveAll(job => TryFinish(job, utilisation[job.Servers[0]])) > 0;

    // The second after the last byte is the handover's.
    private bool TryFinish(Job job, double sourceUtilisation)
    {
        if (job.Copied < job.Bytes)
        {
            job.Copied += sourceUtilisation > 1 ? CopyCost.SaturatedBytesPerSecond : CopyCost.BytesPerSecond;
            return false;
        }

        foreach (var move in job.Moves)
        {
            world.Commit(move.Segment, move.To);
            move.IsDone = true;
        }

        world.Stall(CopyCost.ForkMs(cluster.ServerBytes) + CopyCost.DeleteMs(job.Bytes));
        return true;
    }

    /// <param name="Servers">The source and the target.</param>
    private sealed record Job(List<WorldMove> Moves, long Bytes, int[] Servers)
    {
        public double Copied { get; set; }
    }
}
