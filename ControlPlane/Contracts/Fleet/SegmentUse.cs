using System.Collections.Immutable;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>Reads what a fleet has to respect when it regroups slots.</summary>
internal delegate Task<SegmentUse> SegmentUseSource(CancellationToken cancellation);

/// <summary>What relies on the slots that segments have now.</summary>
internal sealed record SegmentUse
{
    public static readonly SegmentUse None = new();

    /// <summary>The segments that an open plan, a constraint or an event names by number. They neither give nor take a slot.</summary>
    public ImmutableHashSet<SegmentId> Named { get; init; } = [];

    /// <summary>The slots that a constraint or an event names by hash tag. Each stays in its segment.</summary>
    public ImmutableHashSet<int> Tagged { get; init; } = [];

    /// <summary>The highest forecast load of each segment, in millicores; empty without a forecast.</summary>
    public IReadOnlyList<float> Peaks { get; init; } = [];
}
