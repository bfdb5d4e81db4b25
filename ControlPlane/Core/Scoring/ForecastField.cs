using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Converts a forecast into the steps of the outlook.</summary>
internal static class ForecastField
{
    /// <summary>The spread of a segment that has no forecast, relative to its measured load.</summary>
    private const float UnknownSpread = 0.5f;

    /// <summary>An unsettled rise adds this many times its size to the error, since a forecast that jumps tends to jump back.</summary>
    private const float DoubtOfRise = 5;

    /// <param name="input">Its CPU forecast reaches beyond now and fits the map.</param>
    /// <param name="isLikely">For people: without possible peaks, and with the errors that decide whether an overload is predicted.</param>
    public static LoadField Of(ScoreInput input, OwnedSegments owned, ScoringOptions options, bool isLikely = false)
    {
        var cpu = isLikely && input.Cpu!.MeanPath.Count > 0 ? input.Cpu with { Path = input.Cpu.MeanPath } : input.Cpu!;
        var factors = cpu.Risk.Loadings.Count + (isLikely ? 1 : 0);
        var follower = input.FollowerCpu?.Frame.Mean[0].Length == input.Map.SegmentCount ? input.FollowerCpu : null;
        var steps = OutlookStep.Of(cpu, input.Now, TimeSpan.FromHours(options.HorizonHours));
        var field = new LoadField(
            [.. steps.Select(step => step.Start)], [.. steps.Select(step => step.Span)], input.Map.SegmentCount, factors,
            Normal.InvCDF(0, 1, options.Quantile))
        {
            HasDoubt = isLikely,
        };

        // The learned correction of the upper tail holds for the 90th percentile. Above it, rare peaks dominate.
        var rare = Math.Clamp((options.Quantile - 0.9) / 0.09, 0, 1);
        var lead = Columns.Of(cpu, factors);
        var follow = follower is null ? null : Columns.Of(follower, factors);
        int[][] groups = [.. input.Map.Shards.Select(shard => owned.Of(shard.Id))];
        foreach (var segments in groups)
        {
            foreach (var (k, step) in steps.Index())
            {
                var bucket = BusiestBucket(cpu, step, segments);
                var source = OutlookStep.FrameStepOf(bucket);
                var widening = (float)(step.Widening * (cpu.Risk.Upper.Count > 0 ? rare + ((1 - rare) * cpu.Risk.Upper[source]) : 1));
                var path = cpu.Path.Count > 0 ? cpu.Path[bucket] : lead.Mean[source];
                foreach (var segment in segments)
                {
                    var mean = lead.Mean[source][segment];
                    if (float.IsNaN(mean))
                    {
                        Estimate(field, input.Measured, segment, k, step.Start + (step.Span / 2) - input.Now);
                        continue;
                    }

                    var height = mean > 0 ? path[segment] / mean : 1;
                    var scale = isLikely
                        ? new Scale(height, height * widening, DoubtOfRise * cpu.UnsettledAt(bucket, segment))
                        : new Scale(height, widening, 0);
                    lead.Copy(field, LoadRole.Lead, segment, k, source, scale);
                    follow?.Copy(field, LoadRole.Follow, segment, k, source, scale);
                }
            }
        }

        return field;
    }

    // An hour carries its shard's busiest five minutes, or a short peak would vanish in the mean. The maximum of each segment by itself
    // would add up peaks that never coincide.
    private static int BusiestBucket(ForecastResult forecast, OutlookStep step, int[] segments)
    {
        var (busiest, highest) = (step.First % ForecastSteps.BucketsPerDay, 0f);
        for (var i = 0; i < step.Count && step.Count > 1 && forecast.Path.Count > 0; i++)
        {
            var bucket = (step.First + i) % ForecastSteps.BucketsPerDay;
            var (column, sum) = (forecast.Path[bucket], 0f);
            foreach (var segment in segments)
            {
                sum += column[segment] > 0 ? column[segment] : 0;
            }

            (busiest, highest) = sum > highest ? (bucket, sum) : (busiest, highest);
        }

        return busiest;
    }

    private static void Estimate(LoadField field, MeasuredLoad measured, int segment, int step, TimeSpan ahead)
    {
        foreach (var role in (ReadOnlySpan<LoadRole>)[LoadRole.Lead, LoadRole.Follow])
        {
            var mean = measured.Estimate(role, segment).At(ahead);
            field.SetMean(role, segment, step, mean);
            field.SetSpread(role, segment, step, UnknownSpread * mean, []);
        }
    }

    /// <param name="Doubt">A further error, relative to the load. That of different segments adds up.</param>
    private readonly record struct Scale(float Mean, float Error, float Doubt);

    private sealed record Columns(float[][] Mean, float[][] Deviation, float[][][] Loadings, int Factors)
    {
        private readonly float[] shared = new float[Factors];

        public static Columns Of(ForecastResult forecast, int factors) =>
            new(All(forecast.Frame.Mean), All(forecast.Risk.Sd), [.. forecast.Risk.Loadings.Select(All)], factors);

        public void Copy(LoadField field, LoadRole role, int segment, int step, int source, Scale scale)
        {
            if (float.IsNaN(Mean[source][segment]))
            {
                return;
            }

            for (var factor = 0; factor < Loadings.Length; factor++)
            {
                shared[factor] = scale.Error * Loadings[factor][source][segment];
            }

            var (mean, deviation) = (scale.Mean * Mean[source][segment], scale.Error * Deviation[source][segment]);
            if (Factors > Loadings.Length)
            {
                shared[^1] = scale.Doubt * mean;
                deviation = MathF.Sqrt((deviation * deviation) + (shared[^1] * shared[^1]));
            }

            field.SetMean(role, segment, step, mean);
            field.SetSpread(role, segment, step, deviation, shared);
        }

        // By index, so that a derived forecast caches its columns.
        private static float[][] All(IReadOnlyList<float[]> columns) => [.. Enumerable.Range(0, columns.Count).Select(k => columns[k])];
    }
}
