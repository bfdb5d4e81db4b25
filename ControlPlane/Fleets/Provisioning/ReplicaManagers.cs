using System.Text.Json;
using k8s.Models;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>Finds a tool that would restore a StatefulSet's replica count, and so delete pods that hold data.</summary>
internal static class ReplicaManagers
{
    /// <summary>An annotation that lists, separated by commas, the tools that are known to leave the count alone.</summary>
    public const string Ignored = "shardconsole/ignore-managers";

    private const string HelmRelease = "meta.helm.sh/release-name", LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

    /// <summary>The tool's name; null if there is none.</summary>
    public static string? Find(V1ObjectMeta set)
    {
        string? Annotation(string name) => set.Annotations?.TryGetValue(name, out var value) == true ? value : null;

        // What Helm renders is in a Secret that ShardConsole may not read, and a resize takes the field from its former manager.
        // So a Helm release always counts. One-off updates, such as those of "kubectl scale", never do.
        string?[] tools =
        [
            Annotation(HelmRelease) is null ? null : "helm",
            Has(Annotation(LastApplied), "spec", "replicas") ? "kubectl" : null,
            .. (set.ManagedFields ?? []).Where(entry => entry.Operation == "Apply"
                && Has(JsonSerializer.Serialize(entry.FieldsV1), "f:spec", "f:replicas")).Select(entry => entry.Manager),
        ];
        return tools.OfType<string>().Except((Annotation(Ignored) ?? "").Split(',', StringSplitOptions.TrimEntries)).FirstOrDefault();
    }

    private static bool Has(string? json, string outer, string inner)
    {
        try
        {
            using var document = JsonDocument.Parse(json ?? "{}");
            return document.RootElement.TryGetProperty(outer, out var part) && part.TryGetProperty(inner, out _);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return false;
        }
    }
}
