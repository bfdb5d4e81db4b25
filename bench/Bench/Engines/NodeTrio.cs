using System.Security.Cryptography;

namespace ShardConsole.Bench;

/// <summary>The ports, folders and key of three nodes with default settings, and of the control plane to which they report.</summary>
internal sealed class NodeTrio
{
    public const int Count = 3;

    /// <summary>A shard's first leader hands over to the preferred one within this time.</summary>
    private static readonly TimeSpan Steady = TimeSpan.FromSeconds(3);

    private readonly IReadOnlyList<int>[] ports = [.. Enumerable.Range(0, Count).Select(_ => Peer.FreePorts(4))];
    private readonly int consolePort = Peer.FreePorts(1)[0];

    public NodeTrio() => File.WriteAllText(KeyFile, RandomNumberGenerator.GetHexString(64, lowercase: true));

    public int[] ClientPorts => [.. ports.Select(own => own[0])];

    public string[] ConsoleFlags =>
    [
        "--port", $"{consolePort}", "--local-nodes", "0", "--cluster-key-file", KeyFile,
        "--seed-admin", string.Join(',', ports.Select(own => $"127.0.0.1:{own[3]}")),
    ];

    private string KeyFile => Path.Combine(Peer.Folder, $"trio-{consolePort}.key");

    public static string NameOf(int node) => $"n{node + 1}";

    /// <summary>A second start is a restart.</summary>
    public Peer Start(int node, int millicores, string[] flags, int? core = null) => Peer.StartNode(
        [
            "--name", NameOf(node), "--data", Path.Combine(Peer.Folder, $"trio-{ports[node][0]}"), "--cluster-key-file", KeyFile,
            "--client-port", $"{ports[node][0]}", "--peer-port", $"{ports[node][1]}", "--gossip-port", $"{ports[node][2]}",
            "--admin-port", $"{ports[node][3]}", "--found", $"{Count}", "--seed", $"127.0.0.1:{ports[(node + 1) % Count][2]}",
            "--cpu-millicores", $"{millicores}", "--control-plane", $"http://127.0.0.1:{consolePort}", .. flags,
        ],
        core);

    /// <summary>Waits until every node leads about a third of the slots, and returns the node of each slot.</summary>
    public async Task<int[]> SettleAsync()
    {
        var (clients, leaders) = (ClientPorts, Array.Empty<int>());
        await Until.TrueAsync("every node leads its shards", async () =>
        {
            var before = leaders;
            await Task.Delay(Steady);
            leaders = Array.ConvertAll(await SlotPorts.ReadAsync(clients), port => Array.IndexOf(clients, port));
            return leaders.SequenceEqual(before) && !leaders.Contains(-1)
                && Enumerable.Range(0, Count).All(node => leaders.Count(node) > 0.29 * leaders.Length);
        });
        return leaders;
    }
}
