namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>Unequal primaries, and their usual load in millicores. Every third segment is a single slot, as a hot key gets.</summary>
internal sealed class DrawnCluster
{
    /// <summary>Situations share this many clusters, since training a forecast takes longer than a run.</summary>
    public const int Count = 24;

    public const double IdleShare = 0.02;

    private const int SlotsPerServer = 5000;

    public DrawnCluster(int number)
    {
        var random = Draws.From(Number = number, 1);
        var servers = (int)Math.Round(3 * Math.Pow(10, number / 2 / ((Count / 2) - 1.0)));
        var (segments, level, skew) = (servers <= 8 ? 64 : 128, random.Between(0.3, 0.55), random.Between(0.3, 1));
        ServerBytes = random.LogBetween(30e6, 2.5e9);
        Capacities = random.GetItems([700, 1000, 1000, 1400], servers);
        Owners = [.. Enumerable.Range(0, segments).Select(segment => segment * servers / segments)];
        (Usual, Bytes) = (new double[segments], new long[segments]);
        for (var server = 0; server < servers; server++)
        {
            var own = SegmentsOf(server);
            random.Shuffle(own);
            double[] weights = [.. own.Select((segment, rank) => Math.Pow(rank + 2, -skew) * (IsSlot(segment) ? 0.2 : 1))];
            var load = Capacities[server] * (level + random.Between(-0.08, 0.08) - IdleShare);
            foreach (var (segment, weight) in own.Zip(weights))
            {
                Usual[segment] = load * weight / weights.Sum();
                Bytes[segment] = (long)(ServerBytes * random.Noise(0.25) / (IsSlot(segment) ? SlotsPerServer : own.Count(s => !IsSlot(s))));
            }
        }

        Habit = Rise.Draw(random, isForeseeable: true) with { Seconds = random.LogBetween(300, Rise.LongestSeconds) };
    }

    public int Number { get; }

    public double ServerBytes { get; }

    public int[] Capacities { get; init; }

    public int[] Owners { get; }

    public double[] Usual { get; init; }

    public long[] Bytes { get; init; }

    /// <summary>The rise that comes every day, where the history has one.</summary>
    public Rise Habit { get; }

    public int Servers => Capacities.Length;

    public static bool IsSlot(int segment) => segment % 3 == 0;

    public int[] SegmentsOf(int server) => [.. Enumerable.Range(0, Owners.Length).Where(segment => Owners[segment] == server)];
}
