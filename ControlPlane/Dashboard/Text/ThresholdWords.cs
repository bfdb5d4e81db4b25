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

    /// <summary>
    /// "s-07 passes its sharding threshold at 08:55". Once that moment has come, what is measured decides: "s-07 is over its sharding threshold, at 106 %",
    /// or "s-07 is about to pass its sharding threshold, at 73 % now".
    /// </summary>
    public static string Of(ShardRow shard, DateTimeOffset now, DisplayZone zone)
    {
        var measured = Show.Percent(shard.Now / shard.Threshold);
        return shard.CrossesAt > now ? $"{shard.Id} passes its sharding threshold at {zone.When(shard.CrossesAt, now)}"
            : shard.Now > shard.Threshold ? $"{shard.Id} is over its sharding threshold, at {measured}"
            : $"{shard.Id} is about to pass its sharding threshold{(double.IsFinite(shard.Now) ? $", at {measured} now" : "")}";
    }
}
