using System.Security.Cryptography;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd;

/// <summary>Certificate files are corrected and renewed while the nodes run.</summary>
[Trait("Tier", "Slow")]
public sealed class CertificateRenewalTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-tls-");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public async Task A_CA_file_without_the_root_is_logged_and_new_files_apply_without_a_restart()
    {
        using var authority = new TestAuthority(TimeProvider.System.GetUtcNow());
        authority.Issue("CN=old", In("node.pem"), In("node.key"), host: "127.0.0.1");
        await File.WriteAllTextAsync(In("ca.pem"), authority.IntermediatePem);
        await File.WriteAllTextAsync(In("cluster.key"), RandomNumberGenerator.GetHexString(32));
        var ports = FreePorts.Take(8).Chunk(4).ToList();
        using var first = Node("n1", ports[0], "--found", "2", "--seed", $"127.0.0.1:{ports[1][2]}");
        using var second = Node("n2", ports[1], "--seed", $"127.0.0.1:{ports[0][2]}");
        first.Start();
        second.Start();
        Task UntilAsync(string what, Func<Task<bool>> condition) =>
            Eventually.TrueAsync(what, condition, () => first.Output + second.Output);

        await UntilAsync("the log names the cause", () => Task.FromResult(first.Output.Contains(
            $"The TLS handshake with the node at 127.0.0.1:{second.PeerPort} failed: --tls-ca {In("ca.pem")} holds an intermediate")));

        await File.WriteAllTextAsync(In("ca.pem"), authority.RootPem);
        await UntilAsync("the cluster serves", async () => await GetAsync(first, AdminRoutes.Health, "CN=old") == "ok");

        authority.Issue("CN=new", In("node.pem"), In("node.key"), host: "127.0.0.1");
        await UntilAsync("the new certificate is served", async () =>
            (await GetAsync(first, AdminRoutes.Metrics, "CN=new")).Contains("_certificate_expiry_seconds{file=\"tls-certificate\"} 7"));
    }

    /// <summary>Requests a path on a new connection, and fails unless the node presents the subject and its intermediate CA.</summary>
    private static async Task<string> GetAsync(NodeProcess node, string path, string subject)
    {
        using var handler = new HttpClientHandler { UseProxy = false };
        handler.ServerCertificateCustomValidationCallback = (_, shown, chain, _) =>
            shown?.Subject == subject && chain?.ChainElements.Count == 2;
        using var http = new HttpClient(handler);
        return await http.GetStringAsync(new Uri($"https://127.0.0.1:{node.AdminPort}{path}"));
    }

    private NodeProcess Node(string name, int[] ports, params string[] more) => new(name, ports, In(name),
    [
        .. NodeProcess.Flags(name, ports, In(name)), "--cluster-key-file", In("cluster.key"), "--shards-per-node", "1",
        "--tls-certificate", In("node.pem"), "--tls-key", In("node.key"), "--tls-ca", In("ca.pem"), .. more,
    ]);

    private string In(string name) => Path.Combine(folder.FullName, name);
}
