using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Maps;

namespace ShardConsole.Components.Fakes;

/// <summary>Has no record until a test sets one.</summary>
internal sealed class FakeMaps(IClusterQueries cluster) : IMapHistory
{
    public MapTimeline? Recorded { get; set; }

    public MapTimeline Timeline => Recorded
        ?? MapTimeline.Assuming(MapSnapshot.Of(cluster.Map(), id => cluster.Nodes().FirstOrDefault(node => node.Id == id)?.Name ?? ""));
}
