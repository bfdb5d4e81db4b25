using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>What the planner can ask about how segments are used together.</summary>
internal interface IAccessPatterns
{
    /// <summary>Co-accesses plus query chain steps a second, per pair of segments; each pair once, heaviest first.</summary>
    IReadOnlyList<SegmentLink> Links();

    /// <summary>Groups of segments that are used together, heaviest first; a segment is in one at most.</summary>
    IReadOnlyList<IReadOnlyList<SegmentId>> ClumpsOfSegments();
}
