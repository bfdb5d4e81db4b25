using System.Diagnostics;
using System.Text.Json.Nodes;

namespace ShardConsole.Bench.RealSize;

/// <summary>The local nodes of a control plane, which restarts one that is killed.</summary>
internal sealed class NodeServers(Operator console)
{
    /// <summary>Waits until that many nodes serve.</summary>
    public async Task<List<Server>> ServingAsync(int count)
    {
        var servers = new List<Server>();
        var file = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(console.Folder, "local-cluster.json")))!;
        for (var number = 1; number <= count; number++)
        {
            var server = new Server($"n{number}", (int)file["nodes"]![number - 1]!["clientPort"]!, 0, IsNode: true);
            server.WaitFor("CLUSTER INFO", "cluster_state:ok");
            var lines = await File.ReadAllLinesAsync(Path.Combine(console.Folder, "nodes", $"{server.Name}.pid"));
            servers.Add(server with { ProcessId = int.Parse(lines[0], null) });
        }

        return servers;
    }

    /// <summary>Freezes the last node until the others lead, kills it, and measures its return.</summary>
    /// <param name="meanwhile">Runs during its absence, with the other nodes.</param>
    public async Task RestartAsync(Report report, string step, int users, Func<List<Server>, Task> meanwhile)
    {
        var servers = await ServingAsync(3);
        int Led() => servers[0].Owners().Count(port => port == servers[^1].Port);
        using var killed = Process.GetProcessById(servers[^1].ProcessId);
        var (led, resident) = (Led(), killed.WorkingSet64);
        Native.Signal(killed.Id, Native.SigStop);
        try
        {
            await Until.TrueAsync("the others lead", () => servers[0].Owners().All(port => port != 0 && port != servers[^1].Port));
            await Task.Delay(5000);
            await meanwhile(servers[..^1]);
        }
        finally
        {
            killed.Kill();
        }

        await report.MeasureAsync(step, servers[..^1], users, async () =>
        {
            await Until.TrueAsync("the node leads again", () => Led() >= led);
            await Task.Delay(5000);
            using var returned = Process.GetProcessById((await ServingAsync(servers.Count))[^1].ProcessId);
            return new Moved(Note: $"resident {resident / 1e6:0} MB before, at most {returned.PeakWorkingSet64 / 1e6:0} MB since");
        });
    }

    /// <summary>The comparison for a return: the shards of one node go to each replica in turn, and so back to it.</summary>
    public async Task<Moved> TransferAsync()
    {
        var shards = (await console.GetAsync("shards")).AsArray().OfType<JsonNode>().GroupBy(shard => $"{shard["leader"]}").Last();
        foreach (var node in shards.First()["replicas"]!.AsArray().Select(id => $"{id}").OrderBy(id => id == shards.Key))
        {
            foreach (var shard in shards)
            {
                await console.PostAsync($"shards/{shard["id"]}/leader", new { to = node, reason = "benchmark" });
            }

            await Task.Delay(4000);
        }

        return new Moved();
    }
}
