namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>Plays a situation step by step, and keeps its score. Every policy meets the same noise and the same missed polls.</summary>
internal sealed class ControlWorld
{
    private const double SegmentNoise = 0.1;

    private readonly Random random;
    private readonly int end;
    private readonly double[] noise;

    public ControlWorld(IWorldCase situation)
    {
        (Situation, Cluster, Second, end) = (situation, situation.Layout, situation.Start, situation.End);
        (random, Owners, Leaders) =
            (Draws.From(situation.Seed, 3), [.. Cluster.Owners], [.. Cluster.Holders.Select(servers => servers[0])]);
        (noise, Served, Used) = (new double[Owners.Length], new double[Owners.Length], new (double, double)[Cluster.Servers]);
        Engine = Cluster.Nodes is { } nodes ? new WorldNodes(this, nodes) : new WorldFleet(this);
    }

    public IWorldCase Situation { get; }

    public WorldCluster Cluster { get; }

    public IWorldEngine Engine { get; }

    public int Second { get; private set; }

    public DateTimeOffset Now => Situation.Origin.AddSeconds(Second);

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

    public bool IsMoving => Engine.IsMoving;

    public int ServerOf(int segment) => Leaders[Owners[segment]];

    public void Move(int segment, int toShard) => Engine.Move(segment, toShard);

    public void Commit(int segment, int toShard)
    {
        (Owners[segment], Served[segment]) = (toShard, double.NaN);
        Score = Score with { Bytes = Score.Bytes + Cluster.Bytes[segment], Moves = Score.Moves + 1 };
    }

    public void Stall(double milliseconds) => Score = Score with { Harm = Score.Harm + (milliseconds / 1000) };

    public void Transfer(int shard, int toServer) => (Leaders[shard], Transfers) = (toServer, Transfers + 1);

    /// <summary>Plays one step. Returns false at the end.</summary>
    public bool TryStep()
    {
        if (IsPolled)
        {
            BeginPoll();
        }

        var copying = Engine.StartCopies();
        var seconds = IsMoving || Second % Situation.StepSeconds != 0 ? 1 : Situation.StepSeconds;
        var utilisation = Serve(seconds, copying);
        Second += seconds;
        Engine.Advance(seconds, utilisation);
        return Second < end;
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

    private double[] Serve(int seconds, IEnumerable<int> copying)
    {
        var (segments, keyless) = Situation.DemandAt(Second + ((seconds - 1) / 2.0), Owners);
        foreach (var server in copying)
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
}
