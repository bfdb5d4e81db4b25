using System.CommandLine;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"nodes" and "shards".</summary>
internal static class TopologyCommands
{
    public static Command Nodes(Func<CommandHost> host) =>
        new Verb("nodes", "Lists the nodes with their state and utilisation.", host).Runs(async run =>
        {
            var nodes = await run.GetAsync("nodes");
            run.Print.Result(nodes, () => run.Print.Table(
                ["NAME", "STATE", "ROLE", "ADDRESS", "ZONE", "SLOTS", "CPU", "PEAK", "MEMORY"], nodes.Read<NodeRow[]>().Select(Row)));
            return ExitCodes.Ok;
        });

    public static Command Shards(Func<CommandHost> host) =>
        new Verb("shards", "Lists the shards with their leaders or primaries, and their current and forecast load.", host).Runs(async run =>
        {
            var shards = await run.GetAsync("shards");
            var nodes = (await run.GetAsync("nodes")).Read<NodeRow[]>();
            var terms = ClusterTerms.Of(nodes);
            var isBrief = terms.HasPrimaries;
            Cell Load(ShardRow shard, double millicores) => isBrief
                ? Show.Percent(millicores / nodes.FirstOrDefault(n => n.Leads.Contains(shard.Id))?.Capacity.CpuMillicores ?? double.NaN)
                : Cell.Load(millicores);

            // An address names its shard. The other columns fit into 80 characters.
            T[] Shown<T>(T[] row) => isBrief ? [.. row[1..^2], row[^1]] : row;
            string[] columns =
                ["SHARD", terms.LeaderHeading.ToUpperInvariant(), "UP", "SLOTS", "KEYS", "SIZE", "LOAD", "PEAK", "LIMIT", "EXCEEDS AT"];
            var rows = shards.Read<ShardRow[]>();
            var judged = rows.Select(new HotSpots(nodes, rows).Judged);
            run.Print.Result(shards, () => run.Print.Table(Shown(columns), judged.Select(s => Shown(Row(s, nodes, Load)))));
            return ExitCodes.Ok;
        });

    private static Cell[] Row(NodeRow node)
    {
        var isUp = node.State == NodeHealth.Alive;
        var cpu = node.Dimensions.FirstOrDefault(dimension => dimension.Name == "cpu");
        return
        [
            node.Name,
            new(Show.Word(node.State) + (node.Draining ? ",draining" : ""), !isUp ? Color.Red : node.Draining ? Color.Yellow : Color.Green),
            node.Role ?? $"leads {node.Leads.Count}",
            node.Address,
            node.Zone,
            node.SlotCount,
            Utilisation(isUp ? cpu?.Now : null),
            Utilisation(cpu?.Peak),
            isUp && node.Use is { MemoryBytes: > 0 } use ? Show.Bytes(use.MemoryBytes) : null,
        ];

        Cell Utilisation(double? ratio) => new(Show.Percent(ratio ?? double.NaN), ratio > cpu?.ComfortZone ? Color.Yellow : null);
    }

    private static Cell[] Row(ShardRow shard, NodeRow[] nodes, Func<ShardRow, double, Cell> load)
    {
        var up = nodes.Where(node => node.State == NodeHealth.Alive && shard.Replicas.Contains(node.Id)).ToList();
        return
        [
            shard.Id.ToString(),
            up.Find(node => node.Id == shard.Leader) is { } leader ? leader.Name : new Cell("none", Color.Red),
            new($"{up.Count}/{shard.Replicas.Count}", up.Count < shard.Replicas.Count ? Color.Yellow : null),
            shard.SlotCount,
            shard.Keys,
            Show.Bytes(shard.DataBytes),
            load(shard, shard.Now) with { Color = shard.Now > shard.Threshold ? Color.Yellow : null },
            load(shard, shard.Peak) with { Color = shard.CrossesAt is not null ? Color.Yellow : null },
            load(shard, shard.Threshold),
            shard.CrossesAt,
        ];
    }
}
