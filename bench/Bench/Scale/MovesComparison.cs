using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;
using static System.FormattableString;

namespace ShardConsole.Bench.Scale;

/// <summary>
/// Compares the heatmaps of two control planes whose data differs only in the recorded moves. Requests alternate between the two, so that
/// other work on the machine slows both alike.
/// </summary>
internal static class MovesComparison
{
    private const int MovesPerPlan = 20;
    private const int Repeats = 5;

    // The worst case: every move is inside every view.
    private static readonly TimeSpan MovesSpan = TimeSpan.FromHours(22);
    private static readonly string[] Layouts = ["rows=seg", "order=shard", "rows=shard", "rows=node"];

    /// <summary>Returns the fields of the result line.</summary>
    /// <param name="source">The data folder of a stopped control plane.</param>
    /// <param name="start">Starts a control plane on a folder.</param>
    /// <param name="views">Queries that share no cached history.</param>
    public static async Task<string> RunAsync(string source, int moves, Func<string, MeasuredPlane> start, string[] views)
    {
        using var unmoved = start(await CopyAsync(source, 0));
        using var moved = start(await CopyAsync(source, moves));
        MeasuredPlane[] planes = [unmoved, moved];
        foreach (var plane in planes)
        {
            await plane.ForecastAsync();
            await plane.RunForecastAsync();
        }

        if (await moved.MarkedMovesAsync() - await unmoved.MarkedMovesAsync() is var marked && marked != moves)
        {
            throw new InvalidOperationException($"The heatmap marks {marked} of the {moves} moves.");
        }

        Console.WriteLine($"Median time of a heatmap without and with {moves} moves");
        var (slowestNew, slowestAgain) = (0.0, 0.0);
        foreach (var layout in Layouts)
        {
            // Compiles the code of this layout.
            await TimeAsync(planes, layout, 0);
            var (fresh, again) = (new List<double[]>(), new List<double[]>());
            foreach (var view in views)
            {
                fresh.Add(await TimeAsync(planes, $"{view}&{layout}", fresh.Count));
                for (var i = 0; i < Repeats; i++)
                {
                    again.Add(await TimeAsync(planes, $"{view}&{layout}", again.Count));
                }
            }

            slowestNew = Math.Max(slowestNew, Report($"{layout}, a new view", fresh));
            slowestAgain = Math.Max(slowestAgain, Report($"{layout}, the same again", again));
        }

        return Invariant($" moves={moves} heatmap_moves_ratio={slowestNew:0.00} heatmap_moves_again_ratio={slowestAgain:0.00}");
    }

    private static async Task<double[]> TimeAsync(MeasuredPlane[] planes, string query, int turn)
    {
        var seconds = new double[2];
        seconds[turn % 2] = await planes[turn % 2].HeatmapAsync(query);
        seconds[1 - (turn % 2)] = await planes[1 - (turn % 2)].HeatmapAsync(query);
        return seconds;
    }

    // The ratio is the median of the pairs, since views differ in size.
    private static double Report(string what, List<double[]> pairs)
    {
        double Median(Func<double[], double> of) => pairs.Select(of).Order().ElementAt(pairs.Count / 2);
        var ratio = Median(pair => pair[1] / pair[0]);
        Console.WriteLine(Invariant($"  {what,-34}{Median(p => p[0]),8:0.000} s{Median(p => p[1]),8:0.000} s{ratio,8:0.00} x"));
        return ratio;
    }

    private static async Task<string> CopyAsync(string source, int moves)
    {
        var folder = $"{source}-{moves}";
        foreach (var file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            var target = new FileInfo(Path.Combine(folder, Path.GetRelativePath(source, file)));
            target.Directory!.Create();
            File.Copy(file, target.FullName);
        }

        var options = new DbContextOptionsBuilder<ControlPlaneDb>();
        DataRegistration.Configure(options, Path.Combine(folder, DataFolder.DatabaseName));
        var databases = new PooledDbContextFactory<ControlPlaneDb>(options.Options);
        var recorded = await new MapStore(databases).LoadAsync(default) ?? throw new InvalidOperationException("No map was recorded.");
        await new MapStore(databases).SaveAsync(WithMoves(recorded, moves), default);
        SqliteConnection.ClearAllPools();
        return folder;
    }

    // Draws the moves backwards in time, so that they end in the cluster's map.
    private static MapTimeline WithMoves(MapTimeline recorded, int moves)
    {
        var (random, end, shards) = (new Random(1), recorded.Versions[0].At, recorded.Latest.Shards);
        var (owners, layout) = (recorded.Latest.Owners.ToArray(), SlotLayout.Even(recorded.Latest.Owners.Length));
        var versions = new Stack<MapVersion>();
        for (var i = 0; i < moves; i++)
        {
            var segment = new SegmentId((ushort)random.Next(owners.Length));
            var to = shards.First(shard => shard.Id == owners[segment.Value]);
            var from = shards.Remove(to)[random.Next(shards.Length - 1)];
            var move = new MapChange(
                MapChangeKind.Move, from.Id, to.Id, from.LeaderName, to.LeaderName, [segment], layout.SlotsOf(segment),
                Invariant($"{i / MovesPerPlan:x64}"));
            var at = end.AddMilliseconds(-Math.Round(MovesSpan.TotalMilliseconds * i / moves));
            versions.Push(new MapVersion(at, [new OwnerDelta(segment, from.Id, to.Id)], []) { Changes = [move] });
            owners[segment.Value] = from.Id;
        }

        return recorded with { Versions = [new MapVersion(end - MovesSpan, [], []), .. versions] };
    }
}
