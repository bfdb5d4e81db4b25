using System.Runtime.CompilerServices;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

internal enum Foresight
{
    NoHistory,
    Unforeseen,
    Learned,
    Announced,
}

/// <summary>One situation. Times are seconds from <see cref="Zero"/>.</summary>
internal sealed record ControlCase(int Seed, DrawnCluster Cluster, Foresight Foresight, IReadOnlyList<Rise> Rises) : IWorldCase
{
    public const int LongestLeadIn = 1200;

    public static readonly DateTimeOffset Zero = new(2027, 3, 12, 14, 0, 0, TimeSpan.Zero);

    private const int LeadIn = 300, Tail = 360;

    private static readonly ConditionalWeakTable<ControlCase, List<Pulse>> KnownPulses = [];

    /// <summary>What the history or the calendar foretells; otherwise null.</summary>
    public Rise? Foretold { get; init; }

    public double Noise { get; init; } = 0.03;

    public double MissedPolls { get; init; }

    public int Start => Foretold is null ? -LeadIn : -LongestLeadIn;

    public int End => (int)Rises.Max(rise => rise.End) + Tail;

    public DateTimeOffset Origin => Zero;

    public int PollSeconds => 5;

    public int StepSeconds => 1;

    public WorldCluster Layout => new(Cluster.Capacities, Cluster.Owners, Cluster.Bytes, Cluster.ServerBytes);

    // A field would be copied by "with", along with the pulses of the former rises.
    public List<Pulse> Pulses => KnownPulses.GetValue(this, _ => [.. Rises.SelectMany(rise => rise.Pulses(Cluster))]);

    public static ControlCase Draw(int seed)
    {
        var (random, cluster) = (Draws.From(seed, 2), new DrawnCluster(seed % DrawnCluster.Count));
        var foresight = random.GetItems([.. Enum.GetValues<Foresight>(), Foresight.Unforeseen], 1)[0];
        var foretold = foresight switch
        {
            Foresight.Learned => cluster.Habit,
            Foresight.Announced => Rise.Draw(random, isForeseeable: true),
            _ => null,
        };
        List<Rise> rises = [foretold is null ? Surprise(random, 300) : AsItComes(foretold, random)];
        if (random.Next(4) == 0)
        {
            rises.Add(Surprise(random, Math.Min(rises[0].End, 900)));
        }

        return new(seed, cluster, foresight, rises)
        {
            Foretold = foretold,
            Noise = random.Between(0.01, 0.07),
            MissedPolls = Math.Max(0, random.Between(-0.1, 0.15)),
        };
    }

    /// <summary>The demand without noise. An export counts as load that stays on its server.</summary>
    public (double[] Segments, double[] Servers) DemandAt(double second)
    {
        var (segments, servers) = (Cluster.Usual.ToArray(), Array.ConvertAll(Cluster.Capacities, cpu => DrawnCluster.IdleShare * cpu));
        foreach (var pulse in Pulses.Where(pulse => pulse.From <= second && second < pulse.To))
        {
            var factor = pulse.Load / pulse.Segments.Sum(segment => Cluster.Usual[segment]);
            Array.ForEach(pulse.Segments, segment => segments[segment] += factor * Cluster.Usual[segment]);
            servers[pulse.Server] += pulse.Segments.Length == 0 ? pulse.Load : 0;
        }

        return (segments, servers);
    }

    public (double[] Segments, double[] Servers) DemandAt(double second, int[] owners)
    {
        var (segments, servers) = DemandAt(second);
        foreach (var export in Pulses.Where(pulse => pulse.On == RiseOn.Server && pulse.From <= second && second < pulse.To))
        {
            var own = Enumerable.Range(0, owners.Length).Where(segment => owners[segment] == export.Server).ToList();
            var perByte = export.Load / own.Sum(segment => Cluster.Bytes[segment]);
            own.ForEach(segment => segments[segment] += perByte * Cluster.Bytes[segment]);
            servers[export.Server] -= export.Load;
        }

        return (segments, servers);
    }

    public override string ToString() =>
        $"{Cluster.Servers} servers of {Cluster.ServerBytes / 1e6:0} MB, {Foresight}"
        + (Foretold is null || Rises[0] == Foretold ? ": " : " wrongly: ") + string.Join("; ", Rises);

    private static Rise Surprise(Random random, double latest) =>
        Rise.Draw(random, isForeseeable: false) with { Start = random.Between(0, latest) };

    private static Rise AsItComes(Rise foretold, Random random) => random.Next(10) switch
    {
        0 => foretold with { Place = random.Next() },
        1 => foretold with { Height = foretold.Height / 2 },
        2 => foretold with { Height = Math.Min(3, foretold.Height * 2) },
        3 => foretold with { Start = random.Between(-600, 900) },
        4 => foretold with { Height = 0 },
        _ => foretold,
    };
}
