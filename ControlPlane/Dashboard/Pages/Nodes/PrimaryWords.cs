using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Nodes;

/// <summary>Text about primaries and replicas.</summary>
internal static class PrimaryWords
{
    /// <summary>"3 primaries, 3 replicas".</summary>
    public static string Roles(IReadOnlyList<NodeRow> nodes) =>
        Show.Of(nodes.Count(n => n.IsPrimary), "primary", "primaries") + ", " + Show.Of(nodes.Count(n => n.Role == "replica"), "replica");

    /// <summary>"primary", "replica of 10.0.0.1:6379".</summary>
    public static string Role(NodeRow node) =>
        node.IsPrimary ? "primary"
        : node.ReplicaOf is { } primary ? $"replica of {primary}" : node.Role ?? "";

    /// <summary>"1.2 GB of 4 GB".</summary>
    public static string Memory(NodeRow node) =>
        node.Use.MemoryBytes == 0 ? Show.Nothing
        : node.Capacity.MemoryBytes > 0 ? $"{Show.Bytes(node.Use.MemoryBytes)} of {Show.Bytes(node.Capacity.MemoryBytes)}"
        : $"{Show.Bytes(node.Use.MemoryBytes)}, no limit";
}
