using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>What a node may run short of beside its CPU.</summary>
internal enum NodeResource : byte
{
    /// <summary>Memory of its process, bytes.</summary>
    Memory,

    /// <summary>Read from and written to its disk, bytes a second.</summary>
    Disk,

    /// <summary>Received and sent, bytes a second.</summary>
    Network,
}

/// <summary>A resource that some node is near the end of: what each segment takes of it per step, and what nodes have.</summary>
/// <param name="Field">Bytes, or bytes a second, per segment and role; its steps are those of the CPU's field. Certain: it has no spread.</param>
/// <param name="Base">What every node's process takes without any segment.</param>
/// <param name="Capacities">Per member, in their order; 0 where it is not judged.</param>
internal sealed record ResourceLoad(NodeResource Resource, LoadField Field, double Base, IReadOnlyList<double> Capacities)
{
    /// <summary>For memory, what a node takes for each byte of keys and values.</summary>
    public double Price { get; init; } = 1;
}

/// <summary>What a node is predicted to take of a resource: ratios of its capacity, one per step of the CPU's field.</summary>
internal sealed record ResourceCourse(NodeId Node, NodeResource Resource, IReadOnlyList<double> PerStep)
{
    /// <summary>When its memory is predicted to be full; null if that is beyond the outlook, and for other resources.</summary>
    public DateTimeOffset? FullAt { get; init; }
}
