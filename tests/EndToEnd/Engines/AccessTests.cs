using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Passwords, rights, TLS and NAT on real servers, and what the doctor says about them.</summary>
[Trait("Tier", "Slow")]
public sealed class AccessTests
{
    private const string Password = "s3cret, with @ and:";

    /// <summary>With the two optional ones that reveal secrets.</summary>
    private const string WatchRights = "+ping +info +cluster|info +cluster|nodes +cluster|slot-stats +cluster|countkeysinslot "
        + "+cluster|getkeysinslot +memory|usage %R~* +config|get +slowlog|get +object|idletime +object|freq";

    private static readonly string[] Secured =
        ["user default off", $"masteruser {EngineServer.Admin}", $"masterauth {EngineServer.AdminPassword}"];

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task Least_rights_suffice_and_each_missing_one_is_named(Engine engine)
    {
        string[] moveRights = engine == Engine.Valkey
            ? ["+cluster|getslotmigrations", "+cluster|migrateslots", "+cluster|cancelslotmigrations", "+commandlog|get"]
            : ["+cluster|migration", "+hotkeys"];
        var rights = WatchRights.Split(' ').Concat(moveRights).ToList();
        Task GrantAsync(EngineServer server, string without) =>
            server.TryAsync(["ACL", "SETUSER", "console", "on", $">{Password}", "-@all", "resetkeys", .. rights.Where(r => r != without)]);
        await using var scene = await Scene.StartAsync(
            engine, Secured, c => Task.WhenAll(c.Servers.Select(s => GrantAsync(s, ""))),
            o => o.Seeds = $"redis://console:{Uri.EscapeDataString(Password)}@{o.Seeds}");
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        Assert.DoesNotContain(await FindingsAsync(steering), f => f.Level != FindingLevel.Note);

        foreach (var right in rights)
        {
            await GrantAsync(cluster.C, right);
            var said = string.Join('\n', await FindingsAsync(steering));
            Assert.Contains($"permission {right}", said, StringComparison.Ordinal);
            Assert.DoesNotContain(Password, said, StringComparison.Ordinal);
            Assert.DoesNotContain(EngineServer.AdminPassword, said, StringComparison.Ordinal);
        }

        if (engine == Engine.Valkey)
        {
            await GrantAsync(cluster.C, "+cluster|cancelslotmigrations");
            await cluster.C.RunAsync("ACL SETUSER console +acl|dryrun");
            Assert.Contains(
                await FindingsAsync(steering), f => f.Level == FindingLevel.Moves && f.Fix!.Contains("+cluster|cancelslotmigrations"));
        }

        Assert.Equal("", (await cluster.C.InfoAsync())["cmdstat_cluster|cancelslotmigrations"]);
        await GrantAsync(cluster.C, "");
        var needed = engine == Engine.Valkey ? "+cluster|migrateslots" : "+cluster|countkeysinslot";
        await GrantAsync(cluster.A, needed);
        await steering.UntilAsync("moves are possible", state => state.AdviceOnly is null);
        Assert.Contains($"{cluster.A.Name}: User console lacks the permission {needed}",
            await steering.AbortedAsync(await steering.MoveAsync(0, cluster.B)), StringComparison.Ordinal);

        await GrantAsync(cluster.A, "");
        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B));
        await scene.AssertOwnerAsync(cluster.B);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task No_slot_moves_to_a_primary_that_would_refuse_the_application(Engine engine)
    {
        const string App = "ACL SETUSER app on >app-secret ~* +@read +@write (~log:* +xadd)";
        await using var scene = await Scene.StartAsync(engine);
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        await cluster.A.RunAsync(App);

        Assert.Contains(
            $"{cluster.B.Name} lacks the ACL user app", await steering.AbortedAsync(await steering.MoveAsync(0, cluster.B)),
            StringComparison.Ordinal);

        await cluster.B.RunAsync(App);
        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B));
    }

    [Fact]
    public async Task The_doctors_lines_mend_missing_statistics_and_primaryauth()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, ["requirepass pw-1", "cluster-slot-stats-enabled no"], configure: o =>
            o.Password = "pw-1");
        var (steering, cluster) = (scene.Steering, scene.Cluster);
        Assert.Contains("Slot statistics are off", steering.State.LoadEstimated, StringComparison.Ordinal);
        Assert.Contains("primaryauth is not set", steering.State.AdviceOnly, StringComparison.Ordinal);

        foreach (var words in (await FindingsAsync(steering)).Select(f =>
            f.Fix!.Replace("PASSWORD", "pw-1", StringComparison.Ordinal).Split(' ')))
        {
            Assert.Equal(["valkey-cli", "--askpass"], words[..2]);
            await cluster.Servers.Single(s => $"{s.Port}" == words[5]).RunAsync(string.Join(' ', words[6..]));
        }

        Assert.Empty(await FindingsAsync(steering));
        await steering.UntilAsync("load is measured, and plans can run", state => state is { LoadEstimated: null, BlockedSource: null });
        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B));
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task Announced_addresses_that_cannot_be_reached_are_named_and_a_map_mends_them(Engine engine)
    {
        await using var cluster = await EngineCluster.StartAsync(engine);
        var announced = $"127.0.0.1:{FreePorts.Take(1)[0]}";
        await cluster.FillAsync([0]);
        await cluster.C.RunAsync($"CONFIG SET cluster-announce-port {announced.Split(':')[1]}");
        await Eventually.TrueAsync("the port is announced", async () =>
            (await cluster.A.NodesAsync()).Any(n => $"{n.Ip}:{n.Port}" == announced));
        await using var steering = await Steering.StartAsync(cluster);

        await steering.UntilAsync("the node is named", state => state.Alerts.Any(a => a.Title == $"ShardConsole cannot poll {announced}"));
        Assert.Equal($"--redis-map {announced}=HOST:PORT", Assert.Single(await FindingsAsync(steering)).Fix);
        var move = await steering.MoveAsync(0, cluster.B);
        await steering.WaitsAsync(move, $"{announced} does not respond");

        steering.Options.Map = $"{announced}={cluster.C.Name}";
        await steering.StartAsync();
        await steering.DoneAsync(move);
        Assert.Empty(await FindingsAsync(steering));
        Assert.NotEmpty(await steering.ReportsAsync(cluster.C, 1));
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task TLS_with_a_client_certificate_works_and_each_refusal_names_its_remedy(Engine engine)
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-tls-");
        var (ca, certificate, key) = WriteCertificates(folder.FullName, "good");
        await using var cluster = await EngineCluster.StartAsync(
            engine, ["tls-port {tls}", $"tls-cert-file {certificate}", $"tls-key-file {key}", $"tls-ca-cert-file {ca}", "tls-cluster yes"]);
        await cluster.FillAsync([0]);
        var seed = $"127.0.0.1:{cluster.A.TlsPort}";

        await RefusedAsync(cluster, o => o.Seeds = seed, seed, "rediss://");
        await RefusedAsync(cluster, o => o.Seeds = $"rediss://{seed}", seed, "--redis-ca");
        await RefusedAsync(cluster, o => (o.Seeds, o.Ca) = (seed, WriteCertificates(folder.FullName, "other").Ca), seed, "--redis-ca");
        await RefusedAsync(cluster, o => (o.Seeds, o.Ca) = (seed, ca), seed, "--redis-certificate");
        await using var steering = await Steering.StartAsync(cluster, o =>
            (o.Seeds, o.Ca, o.Certificate, o.Key) = ($"rediss://{seed}", ca, certificate, key));
        Assert.Equal(
            3, (await FindingsAsync(steering)).Count(f => f.Fix!.EndsWith("CONFIG SET tls-replication yes", StringComparison.Ordinal)));

        await cluster.RunOnAllAsync("CONFIG SET tls-replication yes");
        await steering.UntilAsync("plans can run", state => state.BlockedSource is null);
        await steering.DoneAsync(await steering.MoveAsync(0, cluster.B));
        await cluster.AssertKeysAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_wrong_seed_password_or_data_folder_is_one_line_with_the_node_and_the_remedy()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, ["requirepass pw-1"], configure: o => o.Password = "pw-1");
        await using var other = await EngineCluster.StartAsync(Engine.Valkey, ["requirepass pw-1"]);
        await using var single = new EngineServer(Engine.Valkey, "cluster-enabled no");
        await single.StartAsync();
        var (cluster, closed) = (scene.Cluster, $"127.0.0.1:{FreePorts.Take(1)[0]}");

        await RefusedAsync(cluster, _ => { }, cluster.A.Name, "requires a password");
        await RefusedAsync(cluster, o => o.Password = Password, cluster.A.Name, "refused the password of user default");
        await RefusedAsync(cluster, o => o.Seeds = closed, closed, "Check that the server runs");
        await RefusedAsync(cluster, o => o.Seeds = single.Name, single.Name, "cluster-enabled yes");
        await RefusedAsync(cluster, o =>
            (o.Seeds, o.Password) = ($"{cluster.A.Name},{other.A.Name}", "pw-1"), other.A.Name, "different clusters");

        scene.Steering.Options.Seeds = other.A.Name;
        var refusal = await Assert.ThrowsAsync<StartupException>(scene.Steering.StartAsync);
        Assert.Matches($"history of another cluster.*{other.A.Name}.*--data", refusal.Message);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    [InlineData(Engine.Redis7)]
    public async Task The_manuals_user_for_watching_satisfies_the_doctor_and_can_read_no_secret(Engine engine)
    {
        var manual = await File.ReadAllLinesAsync(Path.Combine(Checkout.Root, "docs/operations/redis-and-valkey.md"));
        var line = manual.Single(text => text.StartsWith("user shardconsole ", StringComparison.Ordinal));
        line = engine == Engine.Redis7 ? line.Replace(" +cluster|slot-stats", "", StringComparison.Ordinal) : line;
        await using var cluster = await EngineCluster.StartAsync(engine, [.. Secured, line]);

        string[] arguments = [ConsoleProcess.Program, "doctor", "--watch", "--redis", $"redis://shardconsole:PASSWORD@{cluster.A.Name}"];
        using var doctor = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        var output = await doctor.StandardOutput.ReadToEndAsync();
        await doctor.WaitForExitAsync();

        Assert.True(doctor.ExitCode == 0 && output.Contains(line, StringComparison.Ordinal), output);
        Assert.Contains("+config|get. It reveals passwords.", output, StringComparison.Ordinal);
        foreach (var command in (string[])["CONFIG GET requirepass", "SLOWLOG GET", "ACL LIST", "GET k", "DUMP k", "MONITOR"])
        {
            var verdict = await cluster.A.RunAsync($"ACL DRYRUN shardconsole {command}");
            Assert.Contains("no permissions", $"{verdict}", StringComparison.Ordinal);
        }
    }

    private static async Task RefusedAsync(EngineCluster cluster, Action<RedisOptions> configure, string node, string remedy)
    {
        await using var steering = new Steering(cluster, configure);
        var line = (await Assert.ThrowsAsync<StartupException>(steering.StartAsync)).Message;
        Assert.True(line.Contains(node, StringComparison.Ordinal) && line.Contains(remedy, StringComparison.Ordinal), line);
        Assert.DoesNotMatch("\n|s3cret", line);
    }

    private static async Task<List<Finding>> FindingsAsync(Steering steering) =>
        [.. (await steering.Fleet.DiagnoseAsync(default)).SelectMany(node => node.Findings)];

    private static (string Ca, string Certificate, string Key) WriteCertificates(string folder, string name)
    {
        var now = TimeProvider.System.GetUtcNow();
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", rootKey, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var root = request.CreateSelfSigned(now.AddDays(-2), now.AddDays(3));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var leaf = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256)
            .Create(root, now.AddDays(-1), now.AddDays(2), [1]);
        string Write(string kind, string pem)
        {
            File.WriteAllText($"{folder}/{name}.{kind}", pem);
            return $"{folder}/{name}.{kind}";
        }

        return (Write("ca", root.ExportCertificatePem()), Write("pem", leaf.ExportCertificatePem()),
            Write("key", key.ExportPkcs8PrivateKeyPem()));
    }
}
