using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Text;

/// <summary>What is said of a shard that is predicted to pass its sharding threshold. The pages that say it say the same.</summary>
internal static class ThresholdWords
{
    /// <summary>The shards that are predicted to pass their threshold: first those that pass it first, and of them the worst.</summary>
    public static IReadOnlyList<ShardRow> Crossing(IEnumerable<ShardRow> shards) =>
        [.. shards.Where(s => s.CrossesAt is not null).OrderBy(s => s.CrossesAt).ThenByDescending(s => s.Peak / s.Threshold)];

    /// <summary>Whether a shard is over its threshold with the plan that waits, too: one hot segment can be moved and is as hot elsewhere.</summary>
    public static bool OutlastsPlan(ShardRow shard) => shard.PeakAfterPlan > shard.Threshold;
}
