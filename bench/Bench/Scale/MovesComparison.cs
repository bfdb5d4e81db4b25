using System.IO.Compression;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;
using ShardConsole.Shared.Cluster;
using static System.FormattableString;

namespace ShardConsole.Bench.Scale;

/// <summary>
/// Compares the CPU time of heatmaps whose input differs only in the recorded moves: building, encoding and compressing a frame. The rest
/// of a request does not depend on the moves, and would only lower the ratio. The two alternate, so that noise meets both alike.
/// </summary>
internal static class MovesComparison
{
    private const int Nodes = 100, Shards = 400, Height = 512;
    private const int MovesPerPlan = 20;
    private const int WarmUpPairs = 4, Pairs = 21;

    // The worst case: every move is inside the view.
    private static readonly TimeSpan MovesSpan = TimeSpan.FromHours(22);
    private static readonly DateTimeOffset Now = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly HeatmapView Day = HeatmapView.Default with { Range = TimeSpan.FromHours(24) };

    private static readonly (string Name, HeatmapView View)[] Layouts =
    [
        ("rows=seg", Day),
        ("rows=shard", Day with { Rows = HeatmapRows.Shards }),
        ("rows=node", Day with { Rows = HeatmapRows.Nodes }),
        ("order=shard", Day with { Order = HeatmapOrder.Shard }),
        ("order=node", Day with { Order = HeatmapOrder.Node }),
    ];

    /// <summary>Returns the fields of the result line.</summary>
    public static string Run(int segments, int moves)
    {
        var load = Generate(segments);
        var map = MapSnapshot.Of(load.Map, node => node.ToString());
        HeatmapInput[] inputs = [load with { Maps = WithMoves(map, 0) }, load with { Maps = WithMoves(map, moves) }];
        if (HeatmapBuilder.Build(inputs[1]).Marks.Changes.Sum(mark => mark.Segments) is var marked && marked != moves)
        {
            throw new InvalidOperationException($"The heatmap marks {marked} of the {moves} moves.");
        }

        Console.WriteLine($"Median CPU time of a heatmap of {segments} x {load.Columns.Count} values, without and with {moves} moves");
        var (slowestNew, slowestAgain) = (0.0, 0.0);
        foreach (var (name, view) in Layouts)
        {
            var fresh = Array.ConvertAll(inputs, input => input with { View = view });
            slowestAgain = Math.Max(slowestAgain, Compare($"{name}, a known view", Array.ConvertAll(fresh, WithFold)));
            slowestNew = Math.Max(slowestNew, Compare($"{name}, a new view", fresh));
        }

        return Invariant($" moves={moves} heatmap_moves_ratio={slowestNew:0.00} heatmap_moves_again_ratio={slowestAgain:0.00}");
    }

    private static HeatmapInput WithFold(HeatmapInput input)
    {
        HeatmapBuilder.Build(input, out var fold);
        return input with { Fold = fold };
    }

    // Returns the median ratio of the pairs.
    private static double Compare(string what, HeatmapInput[] inputs)
    {
        var pairs = new List<double[]>();
        for (var turn = 0; turn < WarmUpPairs + Pairs; turn++)
        {
            var (pair, first) = (new double[2], turn % 2);
            pair[first] = CpuMs(inputs[first]);
            pair[1 - first] = CpuMs(inputs[1 - first]);
            pairs.Add(pair);
        }

        double Median(Func<double[], double> of) => pairs.Skip(WarmUpPairs).Select(of).Order().ElementAt(Pairs / 2);
        var ratio = Median(pair => pair[1] / pair[0]);
        Console.WriteLine(Invariant($"  {what,-34}{Median(p => p[0]),8:0.0} ms{Median(p => p[1]),8:0.0} ms{ratio,8:0.00} x"));
        return ratio;
    }

    private static double CpuMs(HeatmapInput input)
    {
        var before = Native.CpuSeconds(Environment.ProcessId);
        using (var brotli = new BrotliStream(Stream.Null, CompressionLevel.Fastest))
        {
            brotli.Write(HeatmapFrameWriter.Write(HeatmapBuilder.Build(input)));
        }

        return 1000 * (Native.CpuSeconds(Environment.ProcessId) - before);
    }

    // A day of load on every segment, and a day of hourly forecasts.
    private static HeatmapInput Generate(int segments)
    {
        var random = new Random(1);
        var shards = Enumerable.Range(1, Shards).Select(i => (Id: new ShardId((ushort)i), Leader: new NodeId((ulong)(1 + (i % Nodes)))))
            .Select(shard => new ShardInfo(shard.Id, [shard.Leader], shard.Leader)).ToList();
        var map = new ShardMap
        {
            Owners = [.. Enumerable.Range(0, segments).Select(_ => shards[random.Next(Shards)].Id)],
            Shards = [.. shards],
        };
        var columns = HeatmapTiers.Of(Day, Now).SelectMany((tier, index) => Enumerable.Range(0, (int)((tier.To - tier.From) / tier.Step))
            .Select(step => new HeatmapColumn(tier.From + (step * tier.Step), tier.Step, (byte)index, 0))).ToList();
        var measured = columns.Count;
        columns.AddRange(Enumerable.Range(0, 24).Select(hour => new HeatmapColumn(Now.AddHours(hour), TimeSpan.FromHours(1), 0, 1)));
        float[] levels = [.. map.Owners.Select(_ => MathF.Exp(3 * random.NextSingle()))];
        var values = columns.ConvertAll(_ => Array.ConvertAll(levels, level => level * (0.5f + random.NextSingle())));
        var ahead = values[measured..];
        return new HeatmapInput(Day, Height, Now, 0, map, [], [], columns, measured, values, ahead, ahead, Now, null, null, null, null);
    }

    // Draws the moves backwards in time, so that they end in the cluster's map.
    private static MapTimeline WithMoves(MapSnapshot latest, int moves)
    {
        var (random, shards) = (new Random(2), latest.Shards);
        var (owners, layout) = (latest.Owners.ToArray(), SlotLayout.Even(latest.Owners.Length));
        var versions = new Stack<MapVersion>();
        for (var i = 0; i < moves; i++)
        {
            var segment = new SegmentId((ushort)random.Next(owners.Length));
            var to = shards.First(shard => shard.Id == owners[segment.Value]);
            var from = shards.Remove(to)[random.Next(shards.Length - 1)];
            var move = new MapChange(
                MapChangeKind.Move, from.Id, to.Id, from.LeaderName, to.LeaderName, [segment], layout.SlotsOf(segment),
                Invariant($"{i / MovesPerPlan:x64}"));
            var at = Now.AddMilliseconds(-Math.Round(MovesSpan.TotalMilliseconds * i / moves));
            versions.Push(new MapVersion(at, [new OwnerDelta(segment, from.Id, to.Id)], []) { Changes = [move] });
            owners[segment.Value] = from.Id;
        }

        return new MapTimeline(latest, [new MapVersion(Now - MovesSpan, [], []), .. versions], Now);
    }
}
