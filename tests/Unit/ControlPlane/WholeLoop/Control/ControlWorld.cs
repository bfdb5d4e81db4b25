namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>The move of a segment from one shard to another.</summary>
internal sealed record WorldMove(int Segment, int From, int To)
{
    public bool IsDone { get; set; }
}

/// <summary>Plays a situation step by step, and keeps its score. Every policy meets the same noise and the same missed polls.</summary>
internal sealed class ControlWorld
{
    private const int MaxJobs = 4;
    private const double SegmentNoise = 0.1;

    private readonly Random random;
    private readonly int end;
    private readonly List<WorldMove> queued = [];
    private readonly List<Job> jobs = [];
    private readonly double[] noise;

    public ControlWorld(IWorldCase situation)
    {
        (Situation, Cluster, Second, end) = (situation, situation.Layout, situation.Start, situation.End);
        (random, Owners, Leaders) =
            (Draws.From(situation.Seed, 3), [.. Cluster.Owners], [.. Cluster.Holders.Select(servers => servers[0])]);
        (noise, Served, Used) = (new double[Owners.Length], new double[Owners.Length], new (double, double)[Cluster.Servers]);
    }

    public IWorldCase Situation { get; }

    public WorldCluster Cluster { get; }

    public int Second { get; private set; }

    /// <summary>The shard of each segment.</summary>
    public int[] Owners { get; }

    /// <summary>The server that leads each shard.</summary>
    public int[] Leaders { get; }

    public ControlScore Score { get; private set; }

    public int Transfers { get; private set; }

    /// <summary>The mean millicores that each segment was served in this poll; NaN if it moved meanwhile.</summary>
    public double[] Served { get; }

    /// <summary>The same of each server in all, and without a key.</summary>
    public (double All, double Keyless)[] Used { get; }

    public bool[] Answers { get; private set; } = [];

    public bool IsPolled => Second % Situation.PollSeconds == 0;

    public bool IsMoving => queued.Count + jobs.Count > 0;

    public int ServerOf(int segment) => Leaders[Owners[segment]];

    public WorldMove Move(int segment, int toShard)
    {
        queued.Add(new(segment, Owners[segment], toShard));
        return queued[^1];
    }

    public void Transfer(int shard, int toServer) => (Leaders[shard], Transfers) = (toServer, Transfers + 1);

    /// <summary>Plays one step. Returns false at the end.</summary>
    public bool TryStep()
    {
        if (IsPolled)
        {
            BeginPoll();
        }

        StartJobs();
        var seconds = jobs.Count > 0 || Second % Situation.StepSeconds != 0 ? 1 : Situation.StepSeconds;
        var utilisation = Serve(seconds);
        jobs.RemoveAll(job => TryFinish(job, utilisation[job.Servers[0]]));
        return (Second += seconds) < end;
    }

    private void BeginPoll()
    {
        var common = Array.ConvertAll(Cluster.Capacities, _ => random.Noise(Situation.Noise));
        for (var segment = 0; segment < noise.Length; segment++)
        {
            noise[segment] = common[Cluster.Holders[Cluster.Owners[segment]][0]] * random.Noise(SegmentNoise);
        }

        Answers = Array.ConvertAll(common, _ => random.NextDouble() >= Situation.MissedPolls);
        Array.Clear(Served);
        Array.Clear(Used);
    }

    private double[] Serve(int seconds)
    {
        var (segments, keyless) = Situation.DemandAt(Second + ((seconds - 1) / 2.0), Owners);
        foreach (var server in jobs.SelectMany(job => job.Servers))
        {
            keyless[server] += CopyCost.Millicores;
        }

        var (demand, shards) = (keyless.ToArray(), new double[Leaders.Length]);
        for (var segment = 0; segment < Owners.Length; segment++)
        {
            shards[Owners[segment]] += segments[segment] *= noise[segment];
        }

        foreach (var (shard, load) in shards.Index())
        {
            Array.ForEach(Cluster.Holders[shard], server => demand[server] += server == Leaders[shard]
                ? load : Cluster.FollowerShare * load);
        }

        var (harm, utilisation) = (0.0, new double[demand.Length]);
        for (var server = 0; server < demand.Length; server++)
        {
            harm += seconds * ControlScore.HarmOf(demand[server], Cluster.Capacities[server]);
            utilisation[server] = demand[server] / Cluster.Capacities[server];
        }

        Score = Score with { Harm = Score.Harm + harm };
        var shares = Array.ConvertAll(utilisation, load => seconds / Math.Max(1, load) / Situation.PollSeconds);
        for (var segment = 0; segment < Owners.Length; segment++)
        {
            Served[segment] += shares[ServerOf(segment)] * segments[segment];
        }

        foreach (var (server, share) in shares.Index())
        {
            Used[server] = (Used[server].All + (share * demand[server]), Used[server].Keyless + (share * keyless[server]));
        }

        return utilisation;
    }

    private void StartJobs()
    {
        bool IsFree(WorldMove move) =>
            !jobs.Exists(job => job.Servers.Contains(Leaders[move.From]) || job.Servers.Contains(Leaders[move.To]));
        while (jobs.Count < MaxJobs && queued.Find(IsFree) is { } first)
        {
            var bytes = 0L;
            var moves = queued.Where(move => (move.From, move.To) == (first.From, first.To))
                .TakeWhile(move => CopyCost.DeleteMs(bytes += Cluster.Bytes[move.Segment]) <= CopyCost.JobDeleteMs || move == first)
                    .ToList();
            queued.RemoveAll(moves.Contains);
            jobs.Add(new Job(moves, moves.Sum(move => Cluster.Bytes[move.Segment]), [Leaders[first.From], Leaders[first.To]]));
        }
    }

    // The second after the last byte is the handover's.
    private bool TryFinish(Job job, double sourceUtilisation)
    {
        if (job.Copied < job.Bytes)
        {
            job.Copied += sourceUtilisation > 1 ? CopyCost.SaturatedBytesPerSecond : CopyCost.BytesPerSecond;
            return false;
        }

        job.Moves.ForEach(move => (Owners[move.Segment], Served[move.Segment], move.IsDone) = (move.To, double.NaN, true));
        var stallMs = Cluster.HasFollowers ? 0 : CopyCost.ForkMs(Cluster.ServerBytes) + CopyCost.DeleteMs(job.Bytes);
        Score = new(Score.Harm + (stallMs / 1000), Score.Bytes + job.Bytes, Score.Moves + job.Moves.Count);
        return true;
    }

    /// <param name="Servers">The source and the target.</param>
    private sealed record Job(List<WorldMove> Moves, long Bytes, int[] Servers)
    {
        public double Copied { get; set; }
    }
}
