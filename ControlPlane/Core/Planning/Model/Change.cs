namespace ShardConsole.ControlPlane.Core.Planning.Model;

/// <summary>A move or a leader transfer, by indexes of the <see cref="ClusterModel"/>.</summary>
/// <param name="Item">The segment of a move, or the shard of a transfer.</param>
/// <param name="From">A shard for a move, a node for a transfer; <paramref name="To"/> likewise.</param>
internal readonly record struct Change(bool IsTransfer, int Item, int From, int To)
{
    /// <summary>The target of a move that only removes its segment. Such a move can be tried, but not taken.</summary>
    public const int Nowhere = -1;

    public Change Reversed => this with { From = To, To = From };

    public static Change Move(int segment, int from, int to) => new(false, segment, from, to);

    public static Change Transfer(int shard, int from, int to) => new(true, shard, from, to);
}
