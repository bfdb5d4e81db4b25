using System.CommandLine;
using System.Globalization;
using ShardConsole.Unit.NodeAgent.Membership;

namespace ShardConsole.Bench;

/// <summary>The gossip core at 30, 100 and 1000 simulated nodes: how long one node's word takes to reach all, with no datagrams lost, 5 % and 25 %. Times are virtual.</summary>
internal static class GossipBench
{
    // Of a simulation of the same defaults (probe 1 s, gossip 200 ms x 3, push/pull 30 s): median to all nodes, without loss.
    private static readonly (int Nodes, double Reference)[] Sizes = [(30, 0.8), (100, 1.2), (1000, 1.6)];

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var rumours = Given.Whole("--rumours", 30, "Rumours whose spreading is measured, at each loss");
        var seed = Given.Whole("--seed", 1, "Seed of the simulated network", least: 0);
        var observe = Given.Whole("--observe", 20, "Virtual seconds in which false suspicions are counted, at each loss");
        var only = Given.Whole("--nodes", 0, "One size alone: 30, 100 or 1000; 0: all", least: 0);
        var command = new Command("gossip", "The gossip core at 30, 100 and 1000 simulated nodes, with loss: time until all know, misses, false suspicions.") { rumours, seed, observe, only };
        command.SetAction(given => Run(given.GetValue(rumours), given.GetValue(seed), given.GetValue(observe), given.GetValue(only)));
        return command;
    }

    private static int Run(int rumours, int seed, int observe, int only)
    {
        Console.WriteLine($"{"nodes",6}{"loss",7}{"median s",10}{"p99 s",8}{"missed",8}{"suspected",11}{"taken for dead",16}{"virtual s",11}{"real s",8}   median without loss, reference");
        var results = new List<string>();
        var bad = 0;
        foreach (var (nodes, reference) in Sizes.Where(s => only == 0 || s.Nodes == only))
        {
            var cluster = new GossipSpread(nodes, seed);
            foreach (var loss in new[] { 0, 0.05, 0.25 })
            {
                var began = TimeProvider.System.GetTimestamp();
                var figures = cluster.Measure(loss, rumours, observe);
                Console.WriteLine(string.Create(
                    CultureInfo.InvariantCulture,
                    $"{nodes,6}{loss,7:P0}{figures.Median,10:0.00}{figures.P99,8:0.00}{figures.Missed,8}{figures.Suspected,11}{figures.Killed,16}{figures.Seconds,11:0.0}{TimeProvider.System.GetElapsedTime(began).TotalSeconds,8:0}   {(loss == 0 ? reference.ToString("0.0", CultureInfo.InvariantCulture) : "")}"));
                bad += figures.Missed + (loss <= 0.05 ? figures.Killed : 0);
                if (loss == 0)
                {
                    results.Add(string.Create(CultureInfo.InvariantCulture, $"n{nodes}_p50_s={figures.Median:0.00} n{nodes}_p99_s={figures.P99:0.00}"));
                }
            }
        }

        Console.WriteLine($"RESULT gossip {string.Join(' ', results)} missed_or_killed={bad}");
        return bad == 0 ? 0 : 1;
    }
}
