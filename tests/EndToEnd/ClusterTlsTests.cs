using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd;

/// <summary>A cluster whose nodes speak TLS on their peer, admin and client ports, steered by a control plane that trusts nobody but their signer.</summary>
[Trait("Tier", "Slow")]
public sealed class ClusterTlsTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-tls-");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task Nodes_found_a_cluster_over_tls_and_the_control_plane_reads_it_and_who_speaks_plainly_is_not_answered()
    {
        Write();
        var clusterKey = Path("cluster.key");
        await File.WriteAllTextAsync(clusterKey, Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16)));
        var ports = FreePorts.Take(8).Chunk(4).ToList();
        using var first = Node("n1", ports[0], "--found", "2", "--seed", Seed(ports[1]));
        using var second = Node("n2", ports[1], "--seed", Seed(ports[0]));
        first.Start();
        second.Start();
        string Output() => first.Output + "\n" + second.Output;

        using var handler = new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, shown, _, _) => shown is { Subject: "CN=node" } };
        using var admin = new HttpClient(handler);
        admin.DefaultRequestHeaders.Add(AdminRoutes.KeyHeader, await File.ReadAllTextAsync(clusterKey));

        // A shard of two replicas has a leader only where its nodes hear one another.
        await Eventually.TrueAsync("all shards are led", async () =>
        {
            var cluster = await admin.GetFromJsonAsync<ClusterState>($"https://127.0.0.1:{ports[0][3]}{AdminRoutes.Cluster}");
            var states = await Task.WhenAll(ports.Select(p => admin.GetFromJsonAsync<NodeState>($"https://127.0.0.1:{p[3]}{AdminRoutes.State}")));
            var led = states.SelectMany(s => s!.Status.Replicas).Where(r => r.Role == ReplicaRole.Leader).Select(r => r.Shard).Distinct().Count();
            return cluster is { Map.Shards.Length: > 0 } && led == cluster.Map.Shards.Length && cluster.Map.Shards.All(s => s.Replicas.Length == 2);
        }, Output);

        using var plain = new HttpClient();
        await Assert.ThrowsAnyAsync<HttpRequestException>(() => plain.GetAsync(new Uri($"http://127.0.0.1:{ports[0][3]}{AdminRoutes.Health}")));

        var seeds = string.Join(',', ports.Select(p => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{p[3]}")));
        await using var console = await ConsoleProcess.StartAsync("--local-nodes", "0", "--seed-admin", seeds, "--node-ca", Path("ca.pem"), "--cluster-key-file", clusterKey);
        using var rest = await RestClient.SignInAsync(console);
        await Eventually.TrueAsync(
            "both nodes are seen", async () => Rows(await rest.GetAsync("/api/v1/nodes")) is { Count: 2 } nodes
                && nodes.TrueForAll(n => n.GetProperty("state").GetString() == "alive"),
            () => console.Output + Output());

        // The certificate names only the address, so the cluster key must not be sent to the same node under another name.
        await using var misled = await ConsoleProcess.StartAsync(
            "--local-nodes", "0", "--seed-admin", $"localhost:{ports[0][3]}",
            "--node-ca", Path("ca.pem"), "--cluster-key-file", clusterKey);
        await Eventually.TrueAsync(
            "the log names the cause",
            () => Task.FromResult(misled.Output.Contains("is not valid for localhost: it names 127.0.0.1.", StringComparison.Ordinal)),
            () => misled.Output);
        await first.TerminateAsync();
        await second.TerminateAsync();
    }

    private static List<JsonElement> Rows(JsonElement answer) => [.. (answer.ValueKind == JsonValueKind.Array ? answer : answer.GetProperty("items")).EnumerateArray()];

    private NodeProcess Node(string name, int[] ports, params string[] more) => new(name, ports, Path(name),
    [
        .. NodeProcess.Flags(name, ports, Path(name)), "--cluster-key-file", Path("cluster.key"), "--shards-per-node", "2",
        "--tls-certificate", Path("node.pem"), "--tls-key", Path("node.key"), "--tls-ca", Path("ca.pem"), .. more,
    ]);

    private static string Seed(int[] ports) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{ports[2]}");

    private string Path(string name) => System.IO.Path.Combine(folder.FullName, name);

    private void Write()
    {
        using var authority = new TestAuthority(TimeProvider.System.GetUtcNow());
        authority.Issue("CN=node", Path("node.pem"), Path("node.key"), host: "127.0.0.1");
        File.WriteAllText(Path("ca.pem"), authority.RootPem);
    }
}
