using ShardConsole.Unit.ControlPlane.WholeLoop.Control;

namespace ShardConsole.Bench.Weeks;

/// <summary>What a week cost.</summary>
/// <param name="HotMinutes">The minutes in which some server was above 85 %.</param>
internal sealed record WeekScore(double Harm, double HotMinutes, int Moves, int Transfers, long Bytes)
{
    /// <summary>For each proposal that waited for a person: the minutes for which it did.</summary>
    public IReadOnlyList<double> Lives { get; init; } = [];

    /// <summary>The overloads that were predicted while the server had been calm for an hour.</summary>
    public int Predicted { get; init; }

    /// <summary>Those of them that came within an hour of their time.</summary>
    public int CameTrue { get; init; }

    /// <summary>The overloads that followed a calm hour, lasted five minutes, and passed 85 %.</summary>
    public int Peaks { get; init; }

    /// <summary>Those of them that were predicted an hour ahead.</summary>
    public int Foreseen { get; init; }

    /// <summary>Those of them that were predicted, or shown as a risk, an hour ahead.</summary>
    public int Warned { get; init; }
}

/// <summary>Keeps the score of a week. Call <see cref="Poll"/> at each poll.</summary>
internal sealed class WeekMeter(ControlWorld world)
{
    private const double Hot = 0.85, Comfort = 0.7;

    private readonly List<int>[] overloadedAt = [.. world.Used.Select(_ => new List<int>())];
    private readonly List<(int Server, int Second)> hotAt = [];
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
            hotAt.AddRange(UtilisationOf(server) > Hot ? [(server, world.Second)] : []);
        }

        if (world.Second <= WeekCase.JudgedFrom)
        {
            unjudgedHarm = world.Score.Harm;
            return;
        }

        hotSeconds += Highest > Hot ? world.Situation.PollSeconds : 0;
    }

    public bool WasOverloadedNear(int server, double second) => overloadedAt[server].Exists(at => Math.Abs(at - second) <= 3600);

    /// <summary>See <see cref="WeekScore.Peaks"/>.</summary>
    public IEnumerable<(int Server, int Start)> Peaks()
    {
        foreach (var (server, polls) in overloadedAt.Index())
        {
            var starts = Enumerable.Range(0, polls.Count).Where(k => k == 0 || polls[k] - polls[k - 1] > 3600).ToList();
            foreach (var (first, end) in starts.Zip(starts.Skip(1).Append(polls.Count)))
            {
                var isHot = hotAt.Exists(hot => hot.Server == server && hot.Second >= polls[first] && hot.Second <= polls[end - 1]);
                if (isHot && polls[first] > WeekCase.JudgedFrom && (end - first) * world.Situation.PollSeconds >= 300)
                {
                    yield return (server, polls[first]);
                }
            }
        }
    }

    private bool IsOverloaded(int server) => UtilisationOf(server) > Comfort;

    private double UtilisationOf(int server) => world.Used[server].All / world.Cluster.Capacities[server];
}
