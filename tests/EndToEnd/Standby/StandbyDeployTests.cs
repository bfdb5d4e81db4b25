using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.Standby;

/// <summary>The tools accept the set-ups with a standby, and the control plane accepts their flags.</summary>
[Trait("Tier", "Slow")]
public sealed class StandbyDeployTests
{
    [Fact]
    public async Task Compose_runs_two_instances_that_every_node_knows()
    {
        RunningProgram.SkipWithout("docker-compose");
        var (text, folder) = (Checkout.Read("deploy/compose.standby.yaml"), Directory.CreateTempSubdirectory("shardconsole-"));
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "compose.yaml"), text);
        folder.CreateSubdirectory("secrets");
        foreach (var file in DeployFiles.All(text, @"env_file: \[(.*)]"))
        {
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, file), "");
        }

        var services = await RunningProgram.RunAsync(folder.FullName, "docker-compose", "-f", "compose.yaml", "config", "--services");
        folder.Delete(recursive: true);

        var instances = DeployFiles.All(services, "^(control-plane.*)").ToList();
        Assert.Equal(2, instances.Count);
        Assert.All(instances, name =>
        {
            Assert.Equal(3, Regex.Count(text, $"--control-plane=https://{name}:5080"));
            AssertAccepted(DeployFiles.One(text, $@"^  {name}:\n((?:    .*\n)+)"), $"--announce={name}");
        });
    }

    [Fact]
    public async Task Kustomize_renders_two_instances_without_a_persistent_volume()
    {
        RunningProgram.SkipWithout("kubectl");

        var rendered = await RunningProgram.RunAsync(Checkout.Root, "kubectl", "kustomize", "deploy/kubernetes-standby");

        var deployment = Assert.Single(rendered.Split("\n---\n"), part => part.Contains("kind: Deployment", StringComparison.Ordinal));
        Assert.Equal("2", DeployFiles.One(deployment, "replicas: (.*)"));
        Assert.DoesNotMatch("volumeClaimTemplates|serviceName", deployment);
        Assert.Equal(["POD_NAMESPACE", "POD_IP", "SHARDCONSOLE_Database__Url"], DeployFiles.All(deployment, "- name: ([A-Z].*)"));
        AssertAccepted(deployment, "--announce=$(POD_IP)");
    }

    private static void AssertAccepted(string yaml, string announce)
    {
        string[] arguments = [.. DeployFiles.All(yaml, "^ +- (--.*)")];
        Assert.Contains(announce, arguments);
        Assert.Contains("--local-nodes=0", arguments);
        Assert.Empty(CommandLine.Create(TextWriter.Null).Parse(arguments).Errors);
    }
}
