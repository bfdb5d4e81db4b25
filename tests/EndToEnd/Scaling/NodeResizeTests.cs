using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Scaling;

[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class NodeResizeTests
{
    [Fact]
    public async Task A_node_of_ours_is_added_removed_and_added_again_on_its_old_folder_under_writes()
    {
        var started = new TaskCompletionSource<NodeProcess>();
        var (stopped, ports) = (new TaskCompletionSource<string[]>(), FreePorts.Take(4));
        using var script = new ProvisionScript(async words =>
        {
            var node = await started.Task;
            if (words[0] == "stop")
            {
                await node.TerminateAsync();
                stopped.SetResult(words[1..]);
                return [];
            }

            node.Start();
            if (stopped.Task.IsCompleted)
            {
                // As a kubelet would.
                await node.WaitForExitAsync();
                node.Start();
            }

            return [$"127.0.0.1:{node.ClientPort}"];
        });
        await using var console = await ScalingConsole.StartAsync(
            new() { [ConsoleProcess.Segments] = "64" }, "--provision-command", script.Command);
        var founders = await Eventually.ValueAsync("three nodes serve", async () =>
            await NodesAsync(console) is { Count: 3 } nodes && nodes.TrueForAll(node => node.Segments > 0) ? nodes : null);
        var folder = Path.Combine(console.Process.Folder, "added");
        using var added = new NodeProcess(
            "added", ports, folder, [.. NodeProcess.Flags("added", ports, folder), .. JoinFlags(console), "--if-removed", "rejoin"]);
        started.SetResult(added);
        await console.Rest.PatchAsync("/api/v1/limits", new { retainSeconds = 1 });
        var writer = LoadWriter.Start([.. founders.Select(node => node.Port)], Enumerable.Range(0, 200).Select(i => $"k{i}"), 2);

        await console.ResizeAsync(4);
        await Eventually.TrueAsync("the added node owns segments", async () =>
            (await NodesAsync(console)).Exists(node => node.Port == added.ClientPort && node.Segments > 0));
        await console.ResizeAsync(3);

        Assert.Equal([$"127.0.0.1:{added.ClientPort}"], await stopped.Task);
        Assert.Equal(founders.Select(node => node.Port), (await NodesAsync(console)).Select(node => node.Port));

        await console.ResizeAsync(4);
        Assert.True(Directory.Exists($"{folder}.removed"), added.Output);
        await writer.StopAndVerifyAsync();
    }

    private static async Task<List<(int Port, int Segments)>> NodesAsync(ScalingConsole console)
    {
        var shards = (await console.Rest.GetAsync("/api/v1/shards")).EnumerateArray()
            .ToLookup(shard => shard.GetProperty("leader").GetString(), shard => shard.GetProperty("segments").GetInt32());
        return
        [
            .. (await console.Rest.GetAsync("/api/v1/nodes")).EnumerateArray().Select(node => (
                int.Parse(node.GetProperty("address").GetString()!.Split(':')[^1], null),
                shards[node.GetProperty("id").GetString()].Sum())),
        ];
    }

    // The same as a local node has.
    private static IEnumerable<string> JoinFlags(ScalingConsole console)
    {
        var id = File.ReadLines(Directory.GetFiles(console.Process.Folder, "n2.pid", SearchOption.AllDirectories).Single()).First();
        var words = File.ReadAllText($"/proc/{id}/cmdline").Split('\0');
        return words.Zip(words[1..]).Where(flag => flag.First is "--seed" or "--cluster-key-file" or "--control-plane")
            .SelectMany(flag => new[] { flag.First, flag.Second });
    }
}
