using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>
/// The forecast with a margin for its error, in a form that adds up. Each segment has the part of its node's margin that its own error
/// causes (an Euler allocation). A margin that stayed with the node would make shifting an uncertain load seem to save harm.
/// </summary>
internal static class LikelyLoad
{
    /// <summary>A node's margin is at most this share of its mean.</summary>
    private const double MostMargin = 0.5;

    /// <summary>The load of each segment, such that those of a node sum to its <see cref="Evaluation.Likely"/> load.</summary>
    /// <param name="resource">The index in a node's <see cref="ClusterModel.Resources"/>.</param>
    public static LoadField Of(Evaluation placement, int resource)
    {
        var model = placement.Model;
        var field = resource == 0 ? model.Field : model.Field.Beside[resource - 1].Field;
        var likely = new LoadField(field.Starts, field.Spans, field.SegmentCount);
        for (var shard = 0; shard < model.ShardCount; shard++)
        {
            var (leader, segments) = (placement.LeaderOf(shard), placement.SegmentsOf(shard));
            var sum = leader >= 0 && model.Resources[leader][resource] is { IsLimited: true } node
                ? placement.SumOf(node) : LoadSum.Of(field, LoadRole.Lead, segments);
            for (var step = 0; step < field.StepCount; step++)
            {
                var deviation = sum.Sd(step);
                var margin = Math.Clamp(field.Deviations * deviation / 2, 0, Math.Max(0, MostMargin * sum.Mean(step)));
                var perCovariance = margin > 0 ? margin / (deviation * deviation) : 0;
                foreach (var segment in segments)
                {
                    Set(LoadRole.Lead);
                    Set(LoadRole.Follow);

                    void Set(LoadRole role) => likely.SetMean(
                        role, segment, step, field.Means(role, segment)[step] + (perCovariance * sum.Covariance(role, segment, step)));
                }
            }
        }

        return likely;
    }
}
