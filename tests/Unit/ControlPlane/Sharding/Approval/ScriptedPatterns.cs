using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>Access patterns as a test says them.</summary>
internal sealed class ScriptedPatterns : IAccessPatterns
{
    public IReadOnlyList<SegmentLink> Known { get; set; } = [];

    public IReadOnlyList<SegmentLink> Links() => Known;

    public IReadOnlyList<IReadOnlyList<SegmentId>> ClumpsOfSegments() => [];
}
