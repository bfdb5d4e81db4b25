namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

internal sealed record WorldMove(int Segment, int From, int To)
{
    public bool IsDone { get; set; }
}

/// <summary>Plays a situation second by second, and keeps its score. Every policy meets the same noise and the same missed polls.</summary>
internal sealed class ControlWorld(ControlCase situation)
{
    public const int PollSeconds = 5;

    private const int MaxJobs = 4;
    private const double SegmentNoise = 0.1;

    private readonly DrawnCluster cluster = situation.Cluster;
    private readonly Random random = Draws.From(situation.Seed, 3);
    private readonly List<WorldMove> queued = [];
    private readonly List<Job> jobs = [];
    private double[] noise = [];

    public ControlCase Situation => situation;

    public List<Pulse> Pulses { get; } = [.. situation.Rises.SelectMany(rise => rise.Pulses(situation.Cluster))];

    public int Second { get; private set; } = situation.Start;

    public int[] Owners { get; } = [.. situation.Cluster.Owners];

    public ControlScore Score { get; private set; }

    /// <summary>The mean millicores that each segment was served in this poll; NaN if it moved meanwhile.</summary>
    public double[] Served { get; } = new double[situation.Cluster.Owners.Length];

    /// <summary>The same of each server in all, and without a key.</summary>
    public (double All, double Keyless)[] Used { get; } = new (double, double)[situation.Cluster.Servers];

    public bool[] Answers { get; private set; } = [];

    public bool IsPolled => Second % PollSeconds == 0;

    public bool IsMoving => queued.Count + jobs.Count > 0;

    public WorldMove Move(int segment, int to)
    {
        queued.Add(new(segment, Owners[segment], to));
        return queued[^1];
    }

    /// <summary>The demand without noise that follows each segment, and that stays on each server.</summary>
    public (double[] Segments, double[] Servers) DemandAt(double second)
    {
        var (segments, servers) = (cluster.Usual.ToArray(), Array.ConvertAll(cluster.Capacities, cpu => DrawnCluster.IdleShare * cpu));
        foreach (var pulse in Pulses.Where(pulse => pulse.From <= second && second < pulse.To))
        {
            var factor = pulse.Load / pulse.Segments.Sum(segment => cluster.Usual[segment]);
            Array.ForEach(pulse.Segments, segment => segments[segment] += factor * cluster.Usual[segment]);
            servers[pulse.Server] += pulse.Segments.Length == 0 ? pulse.Load : 0;
        }

        return (segments, servers);
    }

    /// <summary>Plays one second. Returns false at the end.</summary>
    public bool TryStep()
    {
        if (IsPolled)
        {
            var common = Array.ConvertAll(cluster.Capacities, _ => random.Noise(situation.Noise));
            noise = Array.ConvertAll(cluster.Owners, server => common[server] * random.Noise(SegmentNoise));
            Answers = Array.ConvertAll(common, _ => random.NextDouble() >= situation.MissedPolls);
            Array.Clear(Served);
            Array.Clear(Used);
        }

        StartJobs();
        var utilisation = Serve();
        jobs.RemoveAll(job => TryFinish(job, utilisation[job.Moves[0].From]));
        return ++Second < situation.End;
    }

    private double[] Serve()
    {
        var (segments, keyless) = DemandAt(Second);
        foreach (var export in Pulses.Where(pulse => pulse.On == RiseOn.Server && pulse.From <= Second && Second < pulse.To))
        {
            var own = Enumerable.Range(0, Owners.Length).Where(segment => Owners[segment] == export.Server).ToList();
            var perByte = export.Load / own.Sum(segment => cluster.Bytes[segment]);
            own.ForEach(segment => segments[segment] += perByte * cluster.Bytes[segment]);
            keyless[export.Server] -= export.Load;
        }

        foreach (var server in jobs.SelectMany(job => job.Servers))
        {
            keyless[server] += CopyCost.Millicores;
        }

        var demand = keyless.ToArray();
        for (var segment = 0; segment < Owners.Length; segment++)
        {
            demand[Owners[segment]] += segments[segment] *= noise[segment];
        }

        var (harm, utilisation) = (0.0, new double[demand.Length]);
        for (var server = 0; server < demand.Length; server++)
        {
            harm += ControlScore.HarmOf(demand[server], cluster.Capacities[server]);
            utilisation[server] = demand[server] / cluster.Capacities[server];
        }

        Score = Score with { Harm = Score.Harm + harm };
        var shares = Array.ConvertAll(utilisation, load => 1 / Math.Max(1, load) / PollSeconds);
        for (var segment = 0; segment < Owners.Length; segment++)
        {
            Served[segment] += shares[Owners[segment]] * segments[segment];
        }

        foreach (var (server, share) in shares.Index())
        {
            Used[server] = (Used[server].All + (share * demand[server]), Used[server].Keyless + (share * keyless[server]));
        }

        return utilisation;
    }

    private void StartJobs()
    {
        bool IsFree(WorldMove move) => !jobs.Exists(job => job.Servers.Contains(move.From) || job.Servers.Contains(move.To));
        while (jobs.Count < MaxJobs && queued.Find(IsFree) is { } first)
        {
            var bytes = 0L;
            var moves = queued.Where(move => (move.From, move.To) == (first.From, first.To))
                .TakeWhile(move => CopyCost.DeleteMs(bytes += cluster.Bytes[move.Segment]) <= CopyCost.JobDeleteMs || move == first)
                    .ToList();
            queued.RemoveAll(moves.Contains);
            jobs.Add(new Job(moves, moves.Sum(move => cluster.Bytes[move.Segment])));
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
        var stallMs = CopyCost.ForkMs(cluster.ServerBytes) + CopyCost.DeleteMs(job.Bytes);
        Score = new(Score.Harm + (stallMs / 1000), Score.Bytes + job.Bytes, Score.Moves + job.Moves.Count);
        return true;
    }

    private sealed record Job(List<WorldMove> Moves, long Bytes)
    {
        public int[] Servers { get; } = [Moves[0].From, Moves[0].To];

        public double Copied { get; set; }
    }
}
