using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>A shard, or one resource of a node: what has a load and a limit.</summary>
/// <param name="Index">Its position in <see cref="ClusterModel.Subjects"/>.</param>
/// <param name="Owner">The index of the shard in the map, or of the node among the members.</param>
/// <param name="Resource">Null for CPU.</param>
/// <param name="Base">Its load without any segment.</param>
/// <param name="Limit">The sharding threshold or the comfort zone, in the field's unit; infinite if it has none or is down.</param>
/// <param name="Capacity">The load at a utilisation of 100 %; 0 if unknown.</param>
internal sealed record Subject(
    int Index, string Name, bool IsNode, int Owner, NodeResource? Resource, LoadField Field, double Base, double Limit, double Capacity)
{
    public bool IsLimited => double.IsFinite(Limit);

    public bool Equals(Subject? other) => Index == other?.Index;

    public override int GetHashCode() => Index;
}
