using System.Collections.Immutable;

namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>Where segments and leaders are after some changes, by the indexes of the <see cref="ClusterModel"/>.</summary>
internal interface IPlacement
{
    ImmutableList<Change> Changes { get; }

    int OwnerOf(int segment);

    int LeaderOf(int shard);

    /// <summary>In no order. Do not modify.</summary>
    int[] SegmentsOf(int shard);
}
