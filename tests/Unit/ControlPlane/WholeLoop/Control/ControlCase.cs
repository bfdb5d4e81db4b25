namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

internal enum Foresight
{
    NoHistory,
    Unforeseen,
    Learned,
    Announced,
}

/// <summary>One situation. Times are seconds from <see cref="Zero"/>.</summary>
internal sealed record ControlCase(int Seed, DrawnCluster Cluster, Foresight Foresight, IReadOnlyList<Rise> Rises)
{
    public const int LongestLeadIn = 1200;

    public static readonly DateTimeOffset Zero = new(2027, 3, 12, 14, 0, 0, TimeSpan.Zero);

    private const int LeadIn = 300, Tail = 360;

    /// <summary>What the history or the calendar foretells; otherwise null.</summary>
    public Rise? Foretold { get; init; }

    /// <summary>The relative deviation of a server's load from poll to poll.</summary>
    public double Noise { get; init; } = 0.03;

    public double MissedPolls { get; init; }

    public int Start => Foretold is null ? -LeadIn : -LongestLeadIn;

    public int End => (int)Rises.Max(rise => rise.End) + Tail;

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
