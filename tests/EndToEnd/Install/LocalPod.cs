using System.Text;
using System.Text.RegularExpressions;
using k8s;
using k8s.Models;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Standby;

namespace ShardConsole.EndToEnd.Install;

/// <summary>Plays the kubelet for a control plane's pod: its volumes become folders, and its command line runs on loopback.</summary>
internal sealed class LocalPod(Kubernetes api, V1Pod pod) : IDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("shardconsole-pod-");
    private readonly V1Container container = pod.Spec.Containers.Single();
    private readonly int port = FreePorts.Take(1)[0];

    public RunningProgram Program { get; private set; } = null!;

    public string Address => $"https://127.0.0.1:{port}";

    /// <summary>Trusts the CA of the pod's own Secret.</summary>
    public HttpClient Http { get; private set; } = null!;

    /// <summary>Starts the container and waits for its probes.</summary>
    /// <param name="kubeconfig">Stands for the mounted token of the pod's service account.</param>
    public async Task StartAsync(string kubeconfig)
    {
        await MountAsync();
        var variables = new Dictionary<string, string> { ["SHARDCONSOLE_Scaling__Kubeconfig"] = kubeconfig };
        foreach (var source in container.EnvFrom ?? [])
        {
            (await SecretAsync(source.SecretRef.Name)).ToList().ForEach(entry => variables[entry.Key] = entry.Value);
        }

        foreach (var variable in container.Env)
        {
            variables[variable.Name] = variable.ValueFrom switch
            {
                { SecretKeyRef: { } secret } => (await SecretAsync(secret.Name))[secret.Key],
                { FieldRef.FieldPath: "metadata.namespace" } => pod.Namespace(),
                { FieldRef.FieldPath: "status.podIP" } => "127.0.0.1",
                _ => variable.Value,
            };
        }

        var arguments = container.Args.Select(argument => Regex.Replace(argument, @"\$\((\w+)\)", name => variables[name.Groups[1].Value]))
            .Select(argument => Rooted(argument).Replace("--bind=0.0.0.0", "--bind=127.0.0.1"));
        Program = new RunningProgram(root.FullName, ["dotnet", ConsoleProcess.Program, .. arguments, $"--port={port}"], variables);
        Http = new HttpClient(DeployCertificate.Trusting(Path.Combine(root.FullName, "etc/tls/ca.crt")));
        foreach (var probe in new[] { container.StartupProbe, container.LivenessProbe, container.ReadinessProbe })
        {
            Assert.Equal("HTTPS", probe.HttpGet.Scheme);
            await Program.UntilAsync(
                probe.HttpGet.Path, async () => (await Http.GetAsync(Address + probe.HttpGet.Path)).IsSuccessStatusCode);
        }

        Http.DefaultRequestHeaders.Authorization = new("Bearer", InstanceProcess.Key);
    }

    /// <summary>Writes the current Secrets and ConfigMaps into the volumes.</summary>
    public async Task MountAsync()
    {
        foreach (var mount in container.VolumeMounts)
        {
            var (folder, volume) =
                (root.CreateSubdirectory(mount.MountPath[1..]), pod.Spec.Volumes.Single(each => each.Name == mount.Name));
            var files = volume.Secret is { } secret ? await SecretAsync(secret.SecretName)
                : volume.ConfigMap is { } map ? (await api.CoreV1.ReadNamespacedConfigMapAsync(map.Name, pod.Namespace())).Data
                : new Dictionary<string, string>();
            foreach (var (name, text) in files)
            {
                await File.WriteAllTextAsync(Path.Combine(folder.FullName, name), Rooted(text));
            }
        }
    }

    public void Dispose()
    {
        Program?.Dispose();
        Http?.Dispose();
        root.Delete(recursive: true);
    }

    private string Rooted(string text) => Regex.Replace(text, "(?<=[= ])/(?=etc/|data/)", $"{root.FullName}/");

    private async Task<IDictionary<string, string>> SecretAsync(string name) =>
        (await api.CoreV1.ReadNamespacedSecretAsync(name, pod.Namespace())).Data
        .ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetString(entry.Value));
}
