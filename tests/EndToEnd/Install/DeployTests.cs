using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Install;

/// <summary>The command lines in deploy/ start a working cluster, and the tools that run without an engine accept the files.</summary>
[Trait("Tier", "Slow")]
[Collection(typeof(InstallationCollection))]
public sealed class DeployTests(Installation installation)
{
    private readonly string folder = installation.NewFolder();

    private string Command => installation.Command(InstallKind.Archive);

    [Fact]
    public Task The_compose_file_starts_a_cluster() => RunClusterAsync(DeployFiles.Compose());

    [Fact]
    public Task The_systemd_units_start_a_cluster() => RunClusterAsync(DeployFiles.Systemd());

    [Fact]
    public Task The_Kubernetes_manifests_start_a_cluster() => RunClusterAsync(DeployFiles.Kubernetes());

    [Theory]
    [InlineData("systemd/shardconsole-valkey@.service", "^ExecStart=\\S+ (.*)")]
    [InlineData("compose.valkey.yaml", "^ +- (--.*)")]
    [InlineData("kubernetes-valkey/control-plane.yaml", "^ +- (--.*)")]
    [Trait("Job", "Long")]
    public async Task The_Valkey_set_ups_watch_a_cluster(string file, string pattern)
    {
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        var environment = DeployFiles.All(Checkout.Read("deploy/systemd/valkey.env"), @"^(\w+=.*)").Select(line => line.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => pair[1].Replace("10.0.0.1:6379", cluster.A.Name).Replace("5080", "0"));
        var arguments = string.Join(' ', DeployFiles.All(Checkout.Read($"deploy/{file}"), pattern)).Replace("0.0.0.0", "127.0.0.1")
            .Replace("=/data", $"={folder}").Replace("${STATE_DIRECTORY}", folder).Replace("valkey:6379", cluster.A.Name)
            .Replace("%i", "cache").Replace("=/run/secrets", $"={folder}").Replace("=/etc/tls", $"={folder}");
        var certificate = await DeployCertificate.MakeAsync(folder);

        using var program = Installation.Start(folder, [Command, .. arguments.Split(' ')], environment);

        using var console = await ConsoleSession.OpenAsync(program, certificate.NewHandler());
        await program.UntilAsync("three primaries", async () => (await console.ListAsync("nodes")).Count == 3);
        Assert.Contains("--allow-moves", (await console.SendAsync(HttpMethod.Get, "cluster")).GetProperty("adviceOnly").GetString());
    }

    [Fact]
    public void The_notices_name_every_library_and_are_in_the_package_too()
    {
        var notices = File.ReadAllText(Path.Combine(Path.GetDirectoryName(Command)!, "THIRD-PARTY-NOTICES.txt"));
        var tool = Path.GetDirectoryName(installation.Command(InstallKind.Tool))!;
        var libraries = File.ReadAllText(Path.Combine(installation.Published, "ShardConsole.ControlPlane.deps.json"));
        var published = DeployFiles.All(libraries, @"""([\w.-]+/[\d.]+)"": \{\s+(?:""dependencies"": \{[^}]*\},\s+)?""runtime")
            .Where(name => !name.StartsWith("ShardConsole", StringComparison.Ordinal)).ToList();

        Assert.Contains(published, name => name.StartsWith("Hangfire.Core/", StringComparison.Ordinal));
        Assert.All(published, name => Assert.Contains($"\n{name.Replace('/', ' ')}\n", notices));
        Assert.Contains("GNU LESSER GENERAL PUBLIC LICENSE", notices);
        Assert.Equal(notices, File.ReadAllText(Directory.GetFiles(tool, "THIRD-PARTY-NOTICES.txt", SearchOption.AllDirectories)[0]));
    }

    [Fact]
    public async Task The_image_is_not_root_and_its_default_command_starts_a_cluster_on_its_one_volume()
    {
        var (text, image) = (Checkout.Read("deploy/Dockerfile"), DeployFiles.Image());
        using var loopback = new LoopbackDeployment(image, folder);

        var program = loopback.Start(Command, image.Services[0]);

        using var console = await ConsoleSession.OpenAsync(program);
        await program.UntilAsync("load reports", async () => (await console.OfAllShardsAsync("now")).Count > 0);
        Assert.Equal(0, await program.StopAsync());
        Assert.Matches(@"^[1-9]\d*:", DeployFiles.One(text, "^USER (.*)"));
        Assert.Equal(["container", "key"], Directory.GetFileSystemEntries(folder).Select(Path.GetFileName).Order());
    }

    [Theory]
    [InlineData("shardconsole-node.service")]
    [InlineData("shardconsole-control-plane.service")]
    [InlineData("shardconsole-valkey@.service")]
    public async Task Systemd_accepts_the_unit_without_a_warning(string unit)
    {
        RunningProgram.SkipWithout("systemd-analyze");

        // It checks that the executable exists.
        var text = Checkout.Read($"deploy/systemd/{unit}").Replace("/opt/shardconsole/shardconsole", Command);
        unit = unit.Replace("@", "@cache");
        await File.WriteAllTextAsync(Path.Combine(folder, unit), text);

        Assert.DoesNotContain(unit, await RunningProgram.RunAsync(folder, "systemd-analyze", "verify", $"./{unit}"));
    }

    [Fact]
    public async Task Compose_accepts_the_file()
    {
        RunningProgram.SkipWithout("docker-compose");

        await File.WriteAllTextAsync(Path.Combine(folder, "compose.yaml"), Checkout.Read("deploy/compose.yaml"));
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "secrets")).FullName, "node.env"), "");

        var services = await RunningProgram.RunAsync(folder, "docker-compose", "-f", "compose.yaml", "config", "--services");

        Assert.All(DeployFiles.Compose().Services, service => Assert.Contains(service.Host, services.Split('\n')));

        await File.WriteAllTextAsync(Path.Combine(folder, "compose.yaml"), Checkout.Read("deploy/compose.valkey.yaml"));
        await File.WriteAllTextAsync(Path.Combine(folder, "secrets", "valkey.env"), Checkout.Read("deploy/systemd/valkey.env"));
        Assert.Contains("10.0.0.1:6379", await RunningProgram.RunAsync(folder, "docker-compose", "-f", "compose.yaml", "config"));
    }

    [Fact]
    public async Task Kustomize_renders_the_manifests()
    {
        RunningProgram.SkipWithout("kubectl");

        var rendered = await RunningProgram.RunAsync(Checkout.Root, "kubectl", "kustomize", "deploy/kubernetes");

        Assert.Equal(
            ["PodDisruptionBudget", "Service", "Service", "StatefulSet", "StatefulSet"], DeployFiles.All(rendered, "^kind: (.*)").Order());
        Assert.Contains("/shardconsole:", DeployFiles.One(rendered, "image: (.*)"));
    }

    private async Task RunClusterAsync(Deployment deployment)
    {
        var probe = DeployFiles.One(Checkout.Read("deploy/kubernetes/nodes.yaml"), @"readinessProbe:\s+httpGet:\s+path: (.*)");
        var certificate = await DeployCertificate.MakeAsync(Path.Combine(folder, "tls"));
        using var http = new HttpClient(certificate.NewHandler());
        using var loopback = new LoopbackDeployment(deployment, folder, certificate);
        var nodes = deployment.Services.Where(service => service.IsNode)
            .Select(service => (Service: service, Program: loopback.Start(Command, service))).ToList();
        await using var controlPlane = await loopback.StartControlPlaneAsync(Assert.Single(deployment.Services, each => !each.IsNode));
        foreach (var (service, program) in nodes)
        {
            var url = $"https://127.0.0.1:{loopback.Port(service, 7301)}{probe}";
            await program.UntilAsync("the readiness probe", async () => (await http.GetAsync(url)).IsSuccessStatusCode);
        }

        using var console = await ConsoleSession.OpenAsync(new Uri(controlPlane.SetupLink), certificate.NewHandler());
        await Eventually.TrueAsync(
            "load reports", async () => (await console.OfAllShardsAsync("now")).Count > 0, () => controlPlane.Output);
        Assert.Equal(3, (await console.ListAsync("nodes")).Count);
        await Assert.AllAsync(deployment.Services, async service =>
        {
            var manifest = Checkout.Read($"deploy/kubernetes/{(service.IsNode ? "nodes" : "control-plane")}.yaml");
            foreach (var path in DeployFiles.All(manifest, @"httpGet:\s+path: (.*)"))
            {
                var url = $"https://127.0.0.1:{loopback.Port(service, service.IsNode ? 7301 : 5080)}{path}";
                await Eventually.TrueAsync(url, async () => await http.GetStringAsync(url) == "ok");
            }
        });

        var port = loopback.Port(nodes[1].Service, 7001);
        string[] tls = ["--tls", "--cacert", certificate.PathOf("ca.crt")];
        string[] signedIn = [.. tls, "--no-auth-warning", "-a", LoopbackDeployment.Password];
        Assert.StartsWith("NOAUTH", await RedisCli.RunAsync(port, [.. tls, "GET", "a"]));
        await Eventually.TrueAsync("a write", async () => await RedisCli.RunAsync(port, [.. signedIn, "SET", "a", "1"]) == "OK");
        Assert.Equal(0, await nodes[0].Program.StopAsync());
        await Eventually.TrueAsync("a read", async () => await RedisCli.RunAsync(port, [.. signedIn, "GET", "a"]) == "1");

        // The same command line, with its bootstrap option, also restarts a member.
        var restarted = loopback.Start(Command, nodes[0].Service);
        var health = $"https://127.0.0.1:{loopback.Port(nodes[0].Service, 7301)}{probe}";
        await restarted.UntilAsync("the readiness probe", async () => (await http.GetAsync(health)).IsSuccessStatusCode);
    }
}
