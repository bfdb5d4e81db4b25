using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>What a week cost.</summary>
/// <param name="HotMinutes">The minutes in which some server was above 85 %.</param>
internal sealed record WeekScore(double Harm, double HotMinutes, int Moves, int Transfers, long Bytes)
{
    /// <summary>For each proposal that waited for a person: the minutes for which it did.</summary>
    public IReadOnlyList<double> Lives { get; init; } = [];

    /// <summary>The overloads that a proposal predicted while the server was calm.</summary>
    public int Predicted { get; init; }

    /// <summary>Those of them that came within an hour of their time.</summary>
    public int CameTrue { get; init; }
}

/// <summary>Keeps the score of a week. Call <see cref="Poll"/> at each poll.</summary>
internal sealed class WeekMeter(ControlWorld world)
{
    private const double Hot = 0.85, Comfort = 0.7;

    private readonly List<int>[] overloadedAt = [.. world.Used.Select(_ => new List<int>())];
    private double unjudgedHarm;
    private int hotSeconds;

    public WeekScore Score =>
        new(world.Score.Harm - unjudgedHarm, hotSeconds / 60.0, world.Score.Moves, world.Transfers, world.Score.Bytes);

    /// <summary>The utilisation of the busiest server in the last poll.</summary>
    public double Highest => Enumerable.Range(0, world.Used.Length).Max(UtilisationOf);

    /// <summary>Whether a person looks at the console now: at 09:00, 13:00 and 17:00.</summary>
    public bool IsVisit => world.Second % TenantTrace.Day is 9 * 3600 or 13 * 3600 or 17 * 3600;

    public void Poll()
    {
        foreach (var server in Enumerable.Range(0, world.Used.Length).Where(IsOverloaded))
        {
            overloadedAt[server].Add(world.Second);
        }

        if (world.Second <= WeekCase.JudgedFrom)
        {
            unjudgedHarm = world.Score.Harm;
            return;
        }

        hotSeconds += Highest > Hot ? world.Situation.PollSeconds : 0;
    }

    public bool IsOverloaded(int server) => UtilisationOf(server) > Comfort;

    public bool WasOverloadedNear(int server, double second) => overloadedAt[server].Exists(at => Math.Abs(at - second) <= 3600);

    private double UtilisationOf(int server) => world.Used[server].All / world.Cluster.Capacities[server];
}
