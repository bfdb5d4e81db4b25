using System.Text.Json.Serialization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Balancing;

/// <summary>A resource that a plan can even out.</summary>
/// <remarks>The names are in REST and in stored plans: never rename one.</remarks>
[JsonConverter(typeof(JsonStringEnumConverter<BalancedResource>))]
internal enum BalancedResource
{
    [JsonStringEnumMemberName("cpu")]
    Cpu,

    [JsonStringEnumMemberName("memory")]
    Memory,
}

/// <summary>How far the utilisation of any server is above or below the mean, as a ratio of the mean.</summary>
/// <param name="Cpu">Null if it is unknown, or the cluster is idle.</param>
/// <param name="Memory">Null if it is unknown, or the cluster is nearly empty.</param>
internal sealed record Skew(double? Cpu, double? Memory)
{
    /// <summary>Up to this skew, a resource counts as even.</summary>
    internal const double Tolerance = 0.15;

    internal static Skew Unknown { get; } = new(null, null);

    internal bool IsUneven => Cpu > Tolerance || Memory > Tolerance;

    internal double? Of(BalancedResource resource) => resource == BalancedResource.Cpu ? Cpu : Memory;
}

/// <summary>A server's measured use, and what it is expected to use after a plan.</summary>
/// <param name="CpuBefore">A ratio of its capacity; null if unknown.</param>
/// <param name="CpuAfter">A ratio of its capacity; null if unknown.</param>
/// <param name="MemoryLimitBytes">Null if unknown.</param>
internal sealed record ServerBalance(
    NodeId Node, string Name, double? CpuBefore, double? CpuAfter, long MemoryBytesBefore, long MemoryBytesAfter, long? MemoryLimitBytes)
{
    /// <summary>Why it stays further from the mean than the tolerance; null if it does not.</summary>
    public string? Obstacle { get; init; }
}

/// <summary>What a plan does to the skew.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="By">The resources that were to be evened out.</param>
/// <param name="Servers">The primaries, or the nodes, that are not drained or excluded.</param>
internal sealed record Balance(IReadOnlyList<BalancedResource> By, Skew Before, Skew After, IReadOnlyList<ServerBalance> Servers);
