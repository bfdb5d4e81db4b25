using System.Text.Json;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Fleets.Provisioning;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Scaling;
using ShardConsole.EndToEnd.Standby;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd.Install;

/// <summary>Helm installs the chart on a real API server, and the command lines of the pods that result work.</summary>
[Trait("Tier", "Slow")]
public sealed class HelmTests : IDisposable
{
    private const string Space = "shards";
    private const string Chart = "deploy/helm/shardconsole";

    private static readonly string Programs = Path.Combine(Checkout.Root, "artifacts/engines/helm/bin");

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-helm-");

    public HelmTests() => Assert.SkipUnless(File.Exists($"{Programs}/helm"), "This test needs Helm. See docs/design/testing.md.");

    public void Dispose() => folder.Delete(recursive: true);

    [Fact]
    public Task The_plain_manifests_are_those_of_the_chart() => RunningProgram.RunAsync(
        Checkout.Root, "env", $"PATH={Programs}:{Environment.GetEnvironmentVariable("PATH")}", "deploy/render-manifests", "--check");

    [Fact]
    public Task Actionlint_accepts_the_workflows() => RunningProgram.RunAsync(
        Checkout.Root, [$"{Programs}/actionlint", .. Directory.GetFiles(Path.Combine(Checkout.Root, ".github/workflows"))]);

    [Theory]
    [InlineData("allowMove=true", "allowMove")]
    [InlineData("scaling.enabled=true,scaling.operator=ot-operator,allowMoves=true", "Turn off allowMoves")]
    [InlineData("valkey.address=", "valkey.address is empty")]
    [InlineData("ingress.enabled=true,ingress.host=a.test,ingress.tlsSecret=tls", "ingress.trustedProxies")]
    [InlineData("ingress.enabled=true,ingress.host=a.test,ingress.trustedProxies={10.0.0.1}", "without ingress.tlsSecret")]
    public async Task A_wrong_value_is_named(string values, string message)
    {
        using var helm = new RunningProgram(Checkout.Root, [$"{Programs}/helm", "template", Chart, "--set", values]);

        Assert.Equal(1, await helm.WaitForExitAsync());
        Assert.Contains(message, helm.Output);
    }

    [Fact]
    [Trait("Job", "Long")]
    public async Task The_chart_watches_by_default_and_its_values_add_the_rest()
    {
        await using var rig = await KubernetesRig.StartAsync(replicas: 3, port: 6379);
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        await PrepareAsync(rig);

        await InstallAsync(rig, "watch", $"valkey: {{address: '{cluster.A.Name}'}}\nadminSecret: secrets");
        using (var pod = new LocalPod(rig.Admin, (await PodsAsync(rig, "watch", 1))[0]))
        {
            await pod.StartAsync("");
            var summary = await UntilAsync(pod, "cluster", json => json.GetProperty("status").ValueEquals("ok"));
            Assert.Equal("watch", summary.GetProperty("name").GetString());
            Assert.Contains("--allow-moves", summary.GetProperty("adviceOnly").GetString());
        }

        await RunEverythingAsync(rig, cluster);

        await DriveOperatorAsync(rig, "valkey-operator", "valkey.io", "v1alpha1", "ValkeyCluster", "shards");
        await DriveOperatorAsync(rig, "ot-operator", "redis.redis.opstreelabs.in", "v1beta2", "RedisCluster", "clusterSize");
        await KeepSizeAsync(rig);
    }

    private static async Task DefineAsync(KubernetesRig rig, string group, string version, string kind) =>
        await rig.Admin.ApiextensionsV1.CreateCustomResourceDefinitionAsync(KubernetesYaml.Deserialize<V1CustomResourceDefinition>($$"""
            metadata: {name: {{kind.ToLowerInvariant()}}s.{{group}} }
            spec:
              group: {{group}}
              scope: Namespaced
              names: {kind: {{kind}}, plural: {{kind.ToLowerInvariant()}}s}
              versions:
                - name: {{version}}
                  served: true
                  storage: true
                  schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }
            """));

    private static async Task PrepareAsync(KubernetesRig rig)
    {
        // The API server then refuses a pod that is not locked down.
        var labels = new Dictionary<string, string> { ["pod-security.kubernetes.io/enforce"] = "restricted" };
        await rig.Admin.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = Space, Labels = labels } });
        var secrets = new Dictionary<string, string>
        {
            ["password"] = InstanceProcess.Password,
            ["key"] = InstanceProcess.Key,
            ["other"] = InstanceProcess.Key,
            ["client-secret"] = "a client secret",
            ["url"] = PostgresServer.Shared.CreateDatabase(),
            ["HOOK"] = $"http://127.0.0.1:{FreePorts.Take(1)[0]}/hook",
        };
        await rig.Admin.CoreV1.CreateNamespacedSecretAsync(new() { Metadata = new() { Name = "secrets" }, StringData = secrets }, Space);
        await DefineAsync(rig, "monitoring.coreos.com", "v1", "ServiceMonitor");
        await DefineAsync(rig, "monitoring.coreos.com", "v1", "PrometheusRule");
    }

    private static async Task<IList<V1Pod>> PodsAsync(KubernetesRig rig, string release, int count) => await Eventually.ValueAsync(
        $"{release} has {count} pods",
        async () => (await rig.Admin.CoreV1.ListNamespacedPodAsync(Space, labelSelector: $"app.kubernetes.io/name={release}")).Items
            is var pods && pods.Count == count ? pods : null);

    private async Task RunEverythingAsync(KubernetesRig rig, EngineCluster cluster)
    {
        var values = $$"""
            valkey: {address: "{{cluster.A.Name}}"}
            adminSecret: secrets
            scaling: {enabled: true, namespace: {{KubernetesRig.Space}}, scaleIn: true}
            database: {urlSecret: secrets}
            oidc: {issuer: "https://localhost:{{FreePorts.Take(1)[0]}}", clientId: console, clientSecret: secrets, viewerGroups: [staff]}
            ingress: {enabled: true, host: shards.test, tlsSecret: tls, trustedProxies: [10.244.0.0/16]}
            monitoring: {enabled: true, labels: {release: prometheus} }
            peers: [{name: other, url: "http://127.0.0.1:{{FreePorts.Take(1)[0]}}"}]
            peerKeysSecret: secrets
            envSecret: secrets
            config:
              settings: {comfortZone: 0.6, planMaxBytes: 20000000000, fourEyes: "off"}
              webhooks: [{name: on-call, events: [overload], url: "${HOOK}"}]
            """;
        await InstallAsync(rig, "full", values);
        var created = await PodsAsync(rig, "full", 2);
        var kubeconfig = await rig.KubeconfigOfAsync(created[0].Spec.ServiceAccountName, Space);
        using LocalPod active = new(rig.Admin, created[0]), standby = new(rig.Admin, created[1]);
        await active.StartAsync(kubeconfig);
        await standby.StartAsync(kubeconfig);

        await UntilAsync(standby, "cluster/instances", json => json.GetProperty("instances").GetArrayLength() == 2);
        await UntilAsync(standby, "capacity", json => json.GetProperty("scalingAllowed").GetBoolean());
        await UntilAsync(standby, "clusters", json => json.Items().Any(peer => peer.GetProperty("contact").ValueEquals("unreachable")));
        await UntilAsync(standby, "webhooks", json => json.GetArrayLength() == 1);
        Assert.Contains("sso/start", await standby.Http.GetStringAsync($"{standby.Address}/sign-in"));
        using var account = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
        await account.AppsV1.PatchNamespacedStatefulSetScaleAsync(
            new V1Patch(new { spec = new { replicas = 4 } }, V1Patch.PatchType.MergePatch), KubernetesRig.Set, KubernetesRig.Space);
        await Assert.ThrowsAsync<k8s.Autorest.HttpOperationException>(() => account.CoreV1.ReadNamespacedSecretAsync("secrets", Space));
        var rules = await rig.Admin.CustomObjects.GetNamespacedCustomObjectAsync(
            "monitoring.coreos.com", "v1", Space, "prometheusrules", "full");
        Assert.NotEmpty(((JsonElement)rules).GetProperty("spec").GetProperty("groups")[0].GetProperty("rules").EnumerateArray());

        var ca = (await rig.Admin.CoreV1.ReadNamespacedSecretAsync("full-tls", Space)).Data["ca.crt"];
        await InstallAsync(rig, "full", values.Replace("comfortZone: 0.6", "comfortZone: 0.5"));
        Assert.Equal(ca, (await rig.Admin.CoreV1.ReadNamespacedSecretAsync("full-tls", Space)).Data["ca.crt"]);
        await active.MountAsync();
        await UntilAsync(standby, "settings", json => json.GetProperty("values").GetProperty("comfortZone").GetDouble() == 0.5);
    }

    // The resource is a stand-in with the operator's group, kind and size field. No operator runs.
    private async Task DriveOperatorAsync(KubernetesRig rig, string name, string group, string version, string kind, string field)
    {
        var plural = $"{kind.ToLowerInvariant()}s";
        await DefineAsync(rig, group, version, kind);
        foreach (var resource in new[] { "valkey", "other" })
        {
            var body = new { apiVersion = $"{group}/{version}", kind, metadata = new { name = resource }, spec = new { replicas = 1 } };
            await Eventually.TrueAsync($"a {kind} exists", async () => await Record.ExceptionAsync(
                () => rig.Admin.CustomObjects.CreateNamespacedCustomObjectAsync(body, group, version, Space, plural)) is null);
        }

        await InstallAsync(rig, name, $"scaling: {{enabled: true, operator: {name}}}");
        var pod = (await PodsAsync(rig, name, 1))[0].Spec;
        var command = pod.Containers[0].Args.Single(flag => flag.StartsWith("--resize-command=", StringComparison.Ordinal))
            .Replace("--resize-command=/opt/shardconsole", $"{Checkout.Root}/deploy");
        var variables = await rig.PodVariablesAsync(pod.ServiceAccountName, Space);
        variables["RESIZE_RESOURCE"] =
            pod.Containers[0].Env.Single(variable => variable.Name == "RESIZE_RESOURCE").Value.Replace("$(POD_NAMESPACE)", Space);

        using var allowed = new RunningProgram(Checkout.Root, [command, "resize", "5"], variables);
        Assert.True(await allowed.WaitForExitAsync() == 0, allowed.Output);
        var spec = ((JsonElement)await rig.Admin.CustomObjects.GetNamespacedCustomObjectAsync(group, version, Space, plural, "valkey"))
            .GetProperty("spec");
        Assert.Equal((5, 1), (spec.GetProperty(field).GetInt32(), spec.GetProperty("replicas").GetInt32()));

        if (name == "ot-operator")
        {
            var counts = """{"spec": {"redisLeader": {"replicas": 5}, "redisFollower": {"replicas": 10}}}""";
            await rig.Admin.CustomObjects.PatchNamespacedCustomObjectAsync(
                new V1Patch(counts, V1Patch.PatchType.MergePatch), group, version, Space, plural, "valkey");
            using var again = new RunningProgram(Checkout.Root, [command, "resize", "4"], variables);
            Assert.True(await again.WaitForExitAsync() == 0, again.Output);
            var after = (JsonElement)await rig.Admin.CustomObjects.GetNamespacedCustomObjectAsync(group, version, Space, plural, "valkey");
            int Replicas(string role) => after.GetProperty("spec").GetProperty(role).GetProperty("replicas").GetInt32();
            Assert.Equal((4, 8), (Replicas("redisLeader"), Replicas("redisFollower")));
        }

        variables["RESIZE_RESOURCE"] = $"{Space}/other";
        using var denied = new RunningProgram(Checkout.Root, [command, "resize", "5"], variables);
        Assert.Equal(1, await denied.WaitForExitAsync());
        Assert.Contains("cannot patch resource", denied.Lines.Last());
    }

    // DeployTests runs the command lines of our own nodes.
    private async Task KeepSizeAsync(KubernetesRig rig)
    {
        const string Nodes = "nodes: {enabled: true}\nscaling: {enabled: true}\nmonitoring: {enabled: true}";
        async Task<int?> SizeAsync(string release) => (await rig.Admin.AppsV1.ReadNamespacedStatefulSetAsync($"{release}-node", Space))
            .Spec.Replicas;
        ScalingOptions options = new() { StatefulSet = $"{Space}/own-node", Kubeconfig = rig.AdminKubeconfig };
        await InstallAsync(rig, "own", Nodes);
        var unformed = new SimulatedFleet(new(), MigrationLimits.Default, TimeProvider.System);
        using var starter = new NodeSetStarter(unformed, options, TimeProvider.System, NullLogger<NodeSetStarter>.Instance);
        await starter.StartAsync(default);
        await PodsAsync(rig, "own", 4);

        using var provisioner = new StatefulSetProvisioner(options);
        await Eventually.TrueAsync("the set has grown", async () =>
            await Record.ExceptionAsync(() => provisioner.StartAsync(new("", 2, [], Ticket: "3"), default)) is null);
        await InstallAsync(rig, "own", Nodes + "\nname: renamed");
        await HelmAsync(rig, "rollback", "own");
        Assert.Equal(5, await SizeAsync("own"));

        // A set that was installed with a count keeps it.
        await InstallAsync(rig, "older", "nodes: {enabled: true, replicas: 4}");
        await InstallAsync(rig, "older", Nodes);
        await InstallAsync(rig, "older", Nodes + "\nname: renamed");
        Assert.Equal(4, await SizeAsync("older"));

        // A rolling change of TLS would split the cluster.
        await InstallAsync(rig, "plain", "nodes: {enabled: true}\ntls: {enabled: false}");
        var refusal = await Record.ExceptionAsync(() => InstallAsync(rig, "plain", "nodes: {enabled: true}"));
        Assert.Contains("Set tls.enabled=false", refusal?.Message);
    }

    private async Task InstallAsync(KubernetesRig rig, string release, string values)
    {
        var file = Path.Combine(folder.FullName, "values.yaml");
        await File.WriteAllTextAsync(file, values);
        await HelmAsync(rig, "upgrade", "--install", release, Chart, "-f", file);
    }

    private Task<string> HelmAsync(KubernetesRig rig, params string[] arguments) => RunningProgram.RunAsync(
        Checkout.Root,
        [
            "env", $"HELM_CACHE_HOME={folder.FullName}", $"KUBECACHEDIR={folder.FullName}", $"{Programs}/helm", .. arguments, "-n", Space,
            "--kubeconfig", rig.AdminKubeconfig,
        ]);

    private static async Task<JsonElement> UntilAsync(LocalPod pod, string path, Func<JsonElement, bool> condition)
    {
        JsonElement json = default;
        await pod.Program.UntilAsync(path, async () =>
        {
            using var response = await pod.Http.GetAsync($"{pod.Address}/api/v1/{path}");
            return response.IsSuccessStatusCode && condition(json = await response.Content.ReadFromJsonAsync<JsonElement>());
        });
        return json;
    }
}
