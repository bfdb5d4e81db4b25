using System.Globalization;
using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>Starts and stops the last pods of a StatefulSet through its scale subresource. A server's name is that of its pod.</summary>
internal sealed class StatefulSetProvisioner : IProvisioner, IDisposable
{
    private const int DefaultPort = 6379;
    private const string ForeignChange = "Keep \"replicas\" out of Git and of other autoscalers.";

    private static readonly string[] PortNames = ["valkey", "redis", "tcp-redis", "client"];

    private readonly string kubeconfig;
    private readonly string space;
    private readonly string name;
    private Kubernetes? client;

    /// <exception cref="StartupException">There are no credentials for Kubernetes.</exception>
    public StatefulSetProvisioner(ScalingOptions options)
    {
        (kubeconfig, space, name) = (options.Kubeconfig, options.StatefulSet.Split('/')[0], options.StatefulSet.Split('/')[1]);
        try
        {
            client = Connect();
        }
        catch (ProvisionException e)
        {
            throw new StartupException(e.Message);
        }
    }

    public async Task<string> PrepareAsync(CancellationToken cancellation) =>
        (await ReadAsync(cancellation)).Count.ToString(CultureInfo.InvariantCulture);

    public async Task<Delivery> StartAsync(ServerRequest request, CancellationToken cancellation)
    {
        var (set, before) = (await ReadAsync(cancellation), int.Parse(request.Ticket, CultureInfo.InvariantCulture));
        if (set.Count == before)
        {
            await ScaleAsync(set, before + request.Count, cancellation);
        }
        else if (set.Count != before + request.Count)
        {
            throw new ProvisionException($"Another tool scaled StatefulSet {space}/{name} from {before} to {set.Count}. {ForeignChange}");
        }

        return new Delivery([.. Enumerable.Range(set.First + before, request.Count).Select(PodOf)]);
    }

    public async Task<string?> LocateAsync(string name, CancellationToken cancellation)
    {
        if (!(await StopOrderAsync(cancellation))!.Contains(name))
        {
            throw new ProvisionException($"Another tool scaled StatefulSet {space}/{this.name} below pod {name}. {ForeignChange}");
        }

        return (await ServerOfAsync(name, cancellation))?.Name;
    }

    public async Task<IReadOnlyList<ServerRule>> LimitsAsync(CancellationToken cancellation)
    {
        var servers = new List<ServerRule?>();
        foreach (var pod in (await StopOrderAsync(cancellation))!)
        {
            servers.Add(await ServerOfAsync(pod, cancellation));
        }

        return [.. servers.OfType<ServerRule>()];
    }

    public async Task<IReadOnlyList<string>?> StopOrderAsync(CancellationToken cancellation) =>
        await ReadAsync(cancellation) is var set ? [.. Enumerable.Range(set.First, set.Count).Reverse().Select(PodOf)] : null;

    public async Task StopAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        var set = await ReadAsync(cancellation);
        var pods = Enumerable.Range(set.First, set.Count).Select(PodOf).ToList();
        var kept = pods.TakeWhile(pod => !names.Contains(pod)).Count();
        if (pods.Skip(kept).FirstOrDefault(pod => !names.Contains(pod)) is { } other)
        {
            throw new ProvisionException($"Scaling StatefulSet {space}/{name} to {kept} would also delete pod {other}.");
        }

        await (kept < set.Count ? ScaleAsync(set, kept, cancellation) : Task.CompletedTask);
    }

    public void Dispose() => client?.Dispose();

    private string PodOf(int ordinal) => string.Create(CultureInfo.InvariantCulture, $"{name}-{ordinal}");

    /// <summary>A pod's address with the limits of the container that listens there; null while it has no address.</summary>
    private async Task<ServerRule?> ServerOfAsync(string podName, CancellationToken cancellation)
    {
        // Readiness is not awaited, since some charts become ready only after they have joined.
        var pod = await CallAsync(
            "get pods", api => api.CoreV1.ReadNamespacedPodAsync(podName, space, cancellationToken: cancellation), mayBeMissing: true);
        if (pod is not { Metadata.DeletionTimestamp: null, Status.PodIP: { Length: > 0 } ip })
        {
            return null;
        }

        var (container, port) = pod.Spec.Containers.SelectMany(c => c.Ports ?? [], (c, p) => (Container: c, Port: (V1ContainerPort?)p))
            .OrderByDescending(found => (PortNames.Contains(found.Port!.Name), found.Port.ContainerPort == DefaultPort))
            .FirstOrDefault((pod.Spec.Containers[0], null));
        decimal? Limit(string resource) =>
            container.Resources?.Limits?.TryGetValue(resource, out var limit) == true && limit!.ToDecimal() is > 0 and var value
                ? value : null;

        return new ServerRule(new IPEndPoint(IPAddress.Parse(ip), port?.ContainerPort ?? DefaultPort).ToString())
        {
            CpuMillicores = Limit("cpu") is { } cores ? (int)Math.Clamp(1000 * cores, 1, ServerRule.MaxMillicores) : null,
            MemoryBytes = (long?)Limit("memory"),
            Host = pod.Spec.NodeName is { Length: > 0 } node ? node : null,
        };
    }

    private async Task<SetSize> ReadAsync(CancellationToken cancellation)
    {
        var set = (await CallAsync(
            "get statefulsets", api => api.AppsV1.ReadNamespacedStatefulSetAsync(name, space, cancellationToken: cancellation)))!;
        return set.Metadata.OwnerReferences is [var owner, ..]
            ? throw new ProvisionException(
                $"StatefulSet {space}/{name} belongs to {owner.Kind} {owner.Name}, whose operator would undo a resize. "
                + "Scale that instead, with --resize-command.")
            : ReplicaManagers.Find(set.Metadata) is { } tool ? throw new ProvisionException(
                $"{tool} manages the replicas of StatefulSet {space}/{name}, and its next run would delete the pods that a resize adds. "
                + $"Resize it with that tool, through --resize-command. If the tool leaves \"replicas\" alone, annotate the set "
                + $"with {ReplicaManagers.Ignored}={tool}.")
            : new SetSize(set.Spec.Ordinals?.Start ?? 0, set.Spec.Replicas ?? 0, set.Metadata.ResourceVersion);
    }

    // The version makes the API server refuse the patch if anyone has changed the set since it was read.
    private Task<V1Scale?> ScaleAsync(SetSize set, int count, CancellationToken cancellation) => CallAsync(
        "patch statefulsets/scale", api => api.AppsV1.PatchNamespacedStatefulSetScaleAsync(
            new V1Patch(
                new { metadata = new { resourceVersion = set.Version }, spec = new { replicas = count } }, V1Patch.PatchType.MergePatch),
            name, space, cancellationToken: cancellation));

    private async Task<T?> CallAsync<T>(string right, Func<Kubernetes, Task<T>> call, bool mayBeMissing = false, bool isRetry = false)
        where T : class
    {
        try
        {
            return await call(client ??= Connect());
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound && mayBeMissing)
        {
            return null;
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.Unauthorized && !isRetry)
        {
            // The token may have been rotated.
            client?.Dispose();
            client = null;
            return await CallAsync(right, call, mayBeMissing, isRetry: true);
        }
        catch (HttpOperationException e)
        {
            var status = e.Response.StatusCode;
            throw new ProvisionException(status switch
            {
                HttpStatusCode.Forbidden => $"Kubernetes denies \"{right}\" in namespace {space}. Add that to ShardConsole's Role.",
                HttpStatusCode.NotFound => $"There is no StatefulSet {space}/{name}. Check --provision-statefulset.",
                HttpStatusCode.Unauthorized => "Kubernetes refuses ShardConsole's credentials. Renew its token.",
                _ => $"Kubernetes answered \"{right}\" on {space}/{name} with status {(int)status}.",
            })
            {
                IsTransient = status is HttpStatusCode.Conflict or HttpStatusCode.TooManyRequests or HttpStatusCode.Unauthorized
                    or >= HttpStatusCode.InternalServerError,
            };
        }
        catch (Exception e) when (e is HttpRequestException or IOException or TimeoutException or TaskCanceledException)
        {
            throw new ProvisionException($"Kubernetes does not respond: {e.GetBaseException().Message}") { IsTransient = true };
        }
    }

    private Kubernetes Connect()
    {
        try
        {
            var configuration = kubeconfig.Length > 0
                ? KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig) : KubernetesClientConfiguration.InClusterConfig();
            configuration.HttpClientTimeout = TimeSpan.FromSeconds(10);
            return new Kubernetes(configuration);
        }
        catch (Exception e) when (e is k8s.Exceptions.KubeConfigException or IOException or UnauthorizedAccessException
            or YamlDotNet.Core.YamlException or FormatException or System.Security.Cryptography.CryptographicException)
        {
            throw new ProvisionException(kubeconfig.Length > 0
                ? $"Scaling:Kubeconfig {kubeconfig} cannot be read: {e.Message}"
                : "--provision-statefulset needs a service account in a pod, or a file in Scaling:Kubeconfig.");
        }
    }

    private sealed record SetSize(int First, int Count, string Version);
}
