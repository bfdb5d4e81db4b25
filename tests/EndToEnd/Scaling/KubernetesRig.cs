using System.Diagnostics;
using System.Security.Cryptography;
using k8s;
using k8s.Models;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>A real API server and controller manager on loopback, with a StatefulSet and the shipped RBAC, but no kubelet.</summary>
internal sealed class KubernetesRig : IAsyncDisposable
{
    public const string Space = "default";
    public const string Set = "valkey";
    public const string Role = "shardconsole-scaling";

    private const string Account = "shardconsole";
    private const string AdminToken = "admin-token-of-this-test";

    private static readonly string Programs = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../engines/kubernetes/bin"));

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-kubernetes-");
    private readonly int[] ports = FreePorts.Take(3);
    private readonly List<Process> processes = [];

    public Kubernetes Admin { get; private set; } = null!;

    /// <summary>The kubeconfig of ShardConsole's service account.</summary>
    public string Kubeconfig => In("account.yaml");

    public string AdminKubeconfig => In("admin.yaml");

    /// <param name="port">The client port of the pods. Each gets an address of its own on loopback.</param>
    public static async Task<KubernetesRig> StartAsync(int replicas, int port)
    {
        Assert.SkipUnless(File.Exists($"{Programs}/kube-apiserver"), "This test needs kube-apiserver. See docs/design/testing.md.");
        var rig = new KubernetesRig();
        try
        {
            await rig.LaunchAsync();
            await rig.CreateAsync(replicas, port);
            return rig;
        }
        catch
        {
            await rig.DisposeAsync();
            throw;
        }
    }

    public async Task<int> ReplicasAsync() => (await Admin.AppsV1.ReadNamespacedStatefulSetAsync(Set, Space)).Spec.Replicas!.Value;

    public Task PatchSetAsync(object patch) => Admin.AppsV1.PatchNamespacedStatefulSetAsync(Merge(patch), Set, Space);

    public Task SetAddressAsync(string pod, string ip) => Admin.CoreV1.PatchNamespacedPodStatusAsync(
        Merge(new { status = new { podIP = ip, podIPs = new[] { new { ip } } } }), pod, Space);

    /// <summary>Replaces the service account, which revokes its tokens, and writes a new one into <see cref="Kubeconfig"/>.</summary>
    public async Task RotateTokenAsync()
    {
        var account = await Admin.CoreV1.DeleteNamespacedServiceAccountAsync(Account, Space);
        await Admin.CoreV1.CreateNamespacedServiceAccountAsync(new() { Metadata = new() { Name = account.Name() } }, Space);
        await KubeconfigOfAsync(Account, Space);
    }

    /// <summary>Writes a new token of a service account into <see cref="Kubeconfig"/>, and returns that path.</summary>
    public async Task<string> KubeconfigOfAsync(string account, string space)
    {
        var issued = await Admin.CoreV1.CreateNamespacedServiceAccountTokenAsync(new() { Spec = new() { Audiences = [] } }, account, space);
        WriteConfig(Kubeconfig, issued.Status.Token);
        return Kubeconfig;
    }

    /// <summary>The variables with which the example resize commands reach the API server under a service account.</summary>
    public async Task<Dictionary<string, string>> PodVariablesAsync(string account, string space)
    {
        var issued = await Admin.CoreV1.CreateNamespacedServiceAccountTokenAsync(new() { Spec = new() { Audiences = [] } }, account, space);
        await File.WriteAllTextAsync(In("token"), issued.Status.Token);
        File.Copy(In("certs/apiserver.crt"), In("ca.crt"), overwrite: true);
        return new()
        {
            ["RESIZE_ACCOUNT"] = folder.FullName,
            ["KUBERNETES_SERVICE_HOST"] = "127.0.0.1",
            ["KUBERNETES_SERVICE_PORT"] = $"{ports[2]}",
        };
    }

    public async ValueTask DisposeAsync()
    {
        Admin?.Dispose();
        foreach (var process in processes)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        folder.Delete(recursive: true);
    }

    private static V1Patch Merge(object patch) => new(patch, V1Patch.PatchType.MergePatch);

    private string In(string name) => Path.Combine(folder.FullName, name);

    private void Run(string program, string arguments) =>
        processes.Add(
            Process.Start("sh", ["-c", $"cd '{folder.FullName}' && exec '{Programs}/{program}' {arguments} > {program}.log 2>&1"]));

    private void WriteConfig(string path, string token) => File.WriteAllText(path, $$$"""
        apiVersion: v1
        kind: Config
        current-context: test
        clusters: [{name: test, cluster: {server: "https://127.0.0.1:{{{ports[2]}}}", insecure-skip-tls-verify: true}}]
        contexts: [{name: test, context: {cluster: test, user: test}}]
        users: [{name: test, user: {token: "{{{token}}}"}}]
        """);

    private async Task LaunchAsync()
    {
        using var key = RSA.Create(2048);
        await File.WriteAllTextAsync(In("sa.key"), key.ExportRSAPrivateKeyPem());
        await File.WriteAllTextAsync(In("tokens.csv"), $"{AdminToken},admin,1,system:masters\n");
        var (client, peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        Run("etcd", $"--data-dir etcd --listen-client-urls {client} --advertise-client-urls {client} --listen-peer-urls {peer} "
            + $"--initial-advertise-peer-urls {peer} --initial-cluster default={peer}");
        Run("kube-apiserver", $"--etcd-servers {client} --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port {ports[2]} "
            + "--endpoint-reconciler-type none --cert-dir certs --token-auth-file tokens.csv --authorization-mode RBAC "
            + "--service-account-issuer test --service-account-key-file sa.key --service-account-signing-key-file sa.key "
            + "--service-cluster-ip-range 10.0.0.0/24");
        WriteConfig(In("admin.yaml"), AdminToken);
        Admin = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(In("admin.yaml")));
        await Eventually.TrueAsync(
            "the API server is ready",
            async () => await Record.ExceptionAsync(() => Admin.CoreV1.ReadNamespaceAsync(Space)) is null,
            () => File.ReadAllText(In("kube-apiserver.log")));
        Run("kube-controller-manager",
            "--kubeconfig admin.yaml --secure-port 0 --leader-elect=false --controllers statefulset,serviceaccount,deployment,replicaset");
    }

    private async Task CreateAsync(int replicas, int port)
    {
        var rights = KubernetesYaml.LoadAllFromString(await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "deploy/scaling/rbac.yaml")));
        await Admin.CoreV1.CreateNamespacedServiceAccountAsync(rights.OfType<V1ServiceAccount>().Single(), Space);
        await Admin.RbacAuthorizationV1.CreateNamespacedRoleAsync(rights.OfType<V1Role>().Single(), Space);
        await Admin.RbacAuthorizationV1.CreateNamespacedRoleBindingAsync(rights.OfType<V1RoleBinding>().Single(), Space);
        await RotateTokenAsync();
        await Admin.AppsV1.CreateNamespacedStatefulSetAsync(
            KubernetesYaml.Deserialize<V1StatefulSet>($$$"""
                metadata: {name: {{{Set}}} }
                spec:
                  replicas: {{{replicas}}}
                  podManagementPolicy: Parallel
                  selector: {matchLabels: {app: valkey}}
                  template:
                    metadata: {labels: {app: valkey}}
                    spec:
                      containers:
                        - name: valkey
                          image: valkey
                          resources: {limits: {cpu: 900m, memory: 192Mi}}
                          ports: [{name: bus, containerPort: 1}, {name: valkey, containerPort: {{{port}}} }]
                """),
            Space);
    }
}
