using System.Text.Json;
using System.Text.Json.Nodes;

namespace ShardConsole.Bench;

/// <summary>The cache's control plane: default settings, the right to move slots, and the manual's policy.</summary>
internal sealed class CacheConsole(ConsoleClient client, Peer process, Func<Peer> startAgain)
{
    public ConsoleClient Client => client;

    public bool IsRestarting { get; private set; }

    public static async Task<CacheConsole> StartAsync(CacheCluster cluster, OrdinarySettings settings, TextWriter log, Cleanup cleanup)
    {
        var folder = Path.Combine(Peer.Folder, "console");
        var flags = cluster.Nodes?.ConsoleFlags ??
        [
            "--port", $"{Peer.FreePorts(1)[0]}", "--fleet", "redis", "--redis", cluster.Servers[0].Address,
            "--node-cpu", $"{settings.QuotaMillicores}", "--allow-moves",
        ];
        string[] arguments = [settings.Checkout.ControlPlane, "--data", folder, .. flags];
        Peer? first = null;
        var client = cleanup.Add(await ConsoleClient.StartAsync(
            ["dotnet", .. arguments], folder, TimeProvider.System, started => first = cleanup.Add(started), log.WriteLine));
        var console = new CacheConsole(client, first!, () => cleanup.Add(Peer.Start("dotnet", arguments, line: log.WriteLine)));
        await console.WaitForLoadAsync();
        await settings.Checkout.ApplyPolicyAsync(client);
        return console;
    }

    public async Task<JsonNode> GetAsync(string route) => (await client.GetAsync($"/api/v1/{route}")).Deserialize<JsonNode>()!;

    public Task<JsonNode> ExplainAsync(CacheServer server) => GetAsync($"nodes/{Uri.EscapeDataString(server.Address)}/causes");

    public async Task RestartAsync()
    {
        IsRestarting = true;
        await process.StopAsync();
        process = startAgain();
        await WaitForLoadAsync();
        IsRestarting = false;
    }

    private async Task WaitForLoadAsync()
    {
        for (var attempt = 0; attempt < 300 && process.IsRunning; attempt++)
        {
            try
            {
                if ((await GetAsync("shards")).AsArray().Count(shard => shard!["now"] is not null) >= CacheCluster.Shards)
                {
                    return;
                }
            }
            catch (Exception e) when (e is HttpRequestException or InvalidOperationException)
            {
                // It is starting.
            }

            await Task.Delay(1000);
        }

        throw new TimeoutException("The control plane ended, or measured no load within five minutes; see control-plane.log.");
    }
}
