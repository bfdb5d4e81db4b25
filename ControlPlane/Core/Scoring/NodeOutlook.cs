using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// What the nodes are told of the load to come. They add it up to refuse moves that would bring a node over its comfort zone, so it is the expected load and not a high quantile:
/// those of several shards do not add up, and a refusal must not be stricter than the plan that it meets.
/// </summary>
internal static class NodeOutlook
{
    private static readonly TimeSpan Ahead = TimeSpan.FromHours(1);

    /// <summary>The outlook of some shards; null where the scores are not predicted.</summary>
    public static LoadOutlook? Of(ScoreBoard? scores, IReadOnlyCollection<ShardId> shards)
    {
        if (scores is not { Reactive: null })
        {
            return null;
        }

        var sums = shards.Distinct().ToDictionary(s => s, _ => new double[scores.Field.StepCount]);
        for (var segment = 0; segment < scores.Map.SegmentCount; segment++)
        {
            if (sums.TryGetValue(scores.Map.Owners[segment], out var sum))
            {
                var means = scores.Field.Means(LoadRole.Lead, segment);
                for (var step = 0; step < sum.Length; step++)
                {
                    sum[step] += means[step];
                }
            }
        }

        var steps = scores.Field.Starts.Count(start => start < scores.MadeAt + Ahead);
        return new LoadOutlook([.. sums.OrderBy(s => s.Key).Select(s => new ShardOutlook(s.Key, (int)Math.Round(s.Value.Take(Math.Max(1, steps)).Max())))]);
    }
}
