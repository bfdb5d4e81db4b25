using k8s;
using k8s.Models;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Provisioning;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>Against a real API server and controller manager. The tests play the kubelet.</summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class StatefulSetTests
{
    private const string Target = $"{KubernetesRig.Space}/{KubernetesRig.Set}";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_pod_is_joined_at_its_present_address_and_one_that_never_starts_is_taken_back()
    {
        await using var server = new EngineServer(Engine.Valkey);
        await using var rig = await KubernetesRig.StartAsync(3, server.Port);
        await using var scene = await ScalingScene.StartAsync(
            Engine.Valkey,
            environment: new() { ["SHARDCONSOLE_Scaling__Kubeconfig"] = rig.Kubeconfig, ["SHARDCONSOLE_Scaling__DeadlineSeconds"] = "40" },
            flags: ["--provision-statefulset", Target]);

        // Nothing listens at the pod's first address.
        await scene.Console.LimitAsync(4, 4);
        await PodsAsync(rig, 4);
        await rig.SetAddressAsync("valkey-3", "127.0.0.2");
        await scene.Console.LogsAsync("127.0.0.2");
        await server.StartAsync();
        await rig.SetAddressAsync("valkey-3", "127.0.0.1");
        await scene.Console.DoneAsync();
        await scene.ListsAsync(4, 4);
        await scene.Console.ShowsAsync($"/api/v1/nodes/{server.Name}/causes", $"\"cpuMillicores\":900,\"memoryBytes\":{192 << 20}");

        await rig.PatchSetAsync(new { spec = new { replicas = 3 } });
        await scene.Console.AlertAsync("another tool has scaled it away");
        await rig.PatchSetAsync(new { spec = new { replicas = 4 } });
        await PodsAsync(rig, 4);
        await rig.RotateTokenAsync();
        await scene.Console.ResizeAsync(3);
        await PodsAsync(rig, 3);
        await server.KillAsync();
        await scene.AssertUnharmedAsync();

        await scene.Console.LimitAsync(4, 4);
        Assert.Contains("valkey-3 has not started", await scene.Console.FailureAsync(), StringComparison.Ordinal);
        await Eventually.TrueAsync("the pod is taken back", async () => await rig.ReplicasAsync() == 3);
    }

    [Fact]
    public async Task The_provisioner_repeats_nothing_and_names_what_Kubernetes_refuses()
    {
        await using var rig = await KubernetesRig.StartAsync(3, 6379);
        using var provisioner = new StatefulSetProvisioner(new ScalingOptions { StatefulSet = Target, Kubeconfig = rig.Kubeconfig });
        var request = new ServerRequest("a", 2, [], await Eventually.ValueAsync("the role applies", async () =>
            await Record.ExceptionAsync(() => provisioner.PrepareAsync(Cancellation)) is null ? "3" : null));
        Task RefusesAsync(string text, Func<Task> call) => Eventually.TrueAsync($"it says \"{text}\"", async () =>
            await Record.ExceptionAsync(call) is ProvisionException e && e.Message.Contains(text, StringComparison.Ordinal));

        // The controller writes the set's status meanwhile, and a second writer provokes conflicts, which are to be retried.
        using var busy = new CancellationTokenSource();
        var writing = Task.Run(async () =>
        {
            for (var i = 0; !busy.IsCancellationRequested; i++)
            {
                await rig.PatchSetAsync(new { metadata = new { annotations = new { counter = $"{i}" } } });
            }
        }, Cancellation);
        var conflict = await Eventually.ValueAsync("a conflict", async () =>
            await Record.ExceptionAsync(async () =>
            {
                await provisioner.StartAsync(request, Cancellation);
                await provisioner.StopAsync(["valkey-3", "valkey-4"], Cancellation);
            }) as ProvisionException);
        await busy.CancelAsync();
        await writing;
        Assert.True(conflict.IsTransient && conflict.Message.Contains("409", StringComparison.Ordinal), conflict.Message);

        await Eventually.TrueAsync(
            "it starts", async () => await Record.ExceptionAsync(() => provisioner.StartAsync(request, Cancellation)) is null);
        Assert.Equal(["valkey-3", "valkey-4"], (await provisioner.StartAsync(request, Cancellation)).Names);
        await RefusesAsync("would also delete pod valkey-4", () => provisioner.StopAsync(["valkey-3"], Cancellation));
        Assert.Equal(5, await rig.ReplicasAsync());

        await rig.PatchSetAsync(new { spec = new { replicas = 4 } });
        await RefusesAsync(
            "Another tool scaled StatefulSet default/valkey from 3 to 4", () => provisioner.StartAsync(request, Cancellation));
        await RefusesAsync("below pod valkey-4", () => provisioner.LocateAsync("valkey-4", Cancellation));

        var owner = new { apiVersion = "valkey.io/v1alpha1", kind = "ValkeyCluster", name = "shop", uid = "1" };
        await rig.PatchSetAsync(new { metadata = new { ownerReferences = new[] { owner } } });
        await RefusesAsync("belongs to ValkeyCluster shop", () => provisioner.PrepareAsync(Cancellation));

        await rig.Admin.RbacAuthorizationV1.DeleteNamespacedRoleAsync(
            KubernetesRig.Role, KubernetesRig.Space, cancellationToken: Cancellation);
        await RefusesAsync("denies \"get statefulsets\"", () => provisioner.PrepareAsync(Cancellation));
    }

    [Theory]
    [InlineData("helm")]
    [InlineData("kubectl")]
    [InlineData("kustomize-controller")]
    public async Task A_set_whose_count_another_tool_manages_is_refused_until_that_tool_is_declared_harmless(string tool)
    {
        await using var rig = await KubernetesRig.StartAsync(3, 6379);
        using var provisioner = new StatefulSetProvisioner(new ScalingOptions { StatefulSet = Target, Kubeconfig = rig.Kubeconfig });
        Task AnnotateAsync(string name, string value) =>
            rig.PatchSetAsync(new { metadata = new { annotations = new Dictionary<string, string> { [name] = value } } });
        await Eventually.TrueAsync(
            "the role applies", async () => await Record.ExceptionAsync(() => provisioner.PrepareAsync(Cancellation)) is null);
        var manifest =
            $$$"""{"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"{{{KubernetesRig.Set}}}"},"spec":{"replicas":3}}""";

        await (tool switch
        {
            "helm" => AnnotateAsync("meta.helm.sh/release-name", "shop"),
            "kubectl" => AnnotateAsync("kubectl.kubernetes.io/last-applied-configuration", manifest),
            _ => rig.Admin.AppsV1.PatchNamespacedStatefulSetAsync(
                new V1Patch(manifest, V1Patch.PatchType.ApplyPatch), KubernetesRig.Set, KubernetesRig.Space, fieldManager: tool,
                cancellationToken: Cancellation),
        });

        var refusal = await Assert.ThrowsAsync<ProvisionException>(() => provisioner.PrepareAsync(Cancellation));
        Assert.StartsWith($"{tool} manages the replicas", refusal.Message, StringComparison.Ordinal);
        await AnnotateAsync("shardconsole/ignore-managers", $"other, {tool}");
        Assert.Equal("3", await provisioner.PrepareAsync(Cancellation));
    }

    private static Task PodsAsync(KubernetesRig rig, int count) => Eventually.TrueAsync($"there are {count} pods", async () =>
        (await rig.Admin.CoreV1.ListNamespacedPodAsync(KubernetesRig.Space)).Items.Count(pod => pod.DeletionTimestamp() is null) == count);
}
