namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The arithmetic of the stages of <see cref="DemandEstimator"/>.</summary>
internal static class FieldEdits
{
    // The history of a server without slot statistics may have been divided by key counts, so only its total is forecast.
    public static void Resplit(LoadField field, int[] segments, MeasuredLoad measured)
    {
        var (forecast, now) = (LoadSum.Of(field, LoadRole.Lead, segments), segments.Sum(s => measured.Of(LoadRole.Lead, s) ?? 0));
        for (var step = 0; step < field.StepCount && now > 0; step++)
        {
            foreach (var segment in segments)
            {
                field.SetMean(LoadRole.Lead, segment, step, forecast.Mean(step) * (measured.Of(LoadRole.Lead, segment) ?? 0) / now);
            }
        }
    }

    // The margin for bursty load would exceed any limit, and plans for it would copy data for nothing. The mean is left as it is.
    public static void CapSpread(LoadField field, int[] segments, double limit, DateTimeOffset now, float[] trust)
    {
        var sum = LoadSum.Of(field, LoadRole.Lead, segments);
        var hourAhead = field.StepsBefore(now.AddHours(1)) - 1;
        for (var step = 0; step < field.StepCount && limit > 0; step++)
        {
            var factor = (float)(limit * sum.Mean(step) / sum.Sd(step));
            foreach (var segment in factor < 1 ? segments : [])
            {
                field.ScaleSpread(segment, step, factor);
                trust[segment] *= step == hourAhead ? factor : 1;
            }
        }
    }

    // Noise is allowed once for the whole shard. An allowance for each part would show room on a target that is not there.
    public static bool MaybeRaise(
        LoadField field, int[][] parts, MeasuredLoad measured, DateTimeOffset until, double noise, LoadRole of = LoadRole.Lead)
    {
        double Surplus(int[] part) => part.Sum(segment => (double?)measured.Demand(of, segment) - field.Means(of, segment)[0] ?? 0);

        var higher = Array.FindAll(parts, part => Surplus(part) > 0);
        if (higher.Sum(Surplus) <= noise)
        {
            return false;
        }

        Array.ForEach(higher, part => Raise(field, part, measured, until, of));
        return true;
    }

    // Holds segments at their measured demand in the steps that forecast less. It takes the maximum and not the sum, because the surplus
    // may be the predicted peak arriving early.
    private static void Raise(LoadField field, int[] segments, MeasuredLoad measured, DateTimeOffset until, LoadRole of)
    {
        double Demand(LoadRole role, int segment, int step) => measured.Demand(role, segment) ?? field.Means(role, segment)[step];

        var forecast = LoadSum.Of(field, of, segments);
        foreach (var step in Enumerable.Range(0, field.StepsBefore(until)))
        {
            var (demand, mean, score) = (segments.Sum(s => Demand(of, s, step)), forecast.Mean(step), forecast.Score(step));

            // The margin shrinks as the mean rises, so that the score is the larger of the demand and the forecast's score.
            var margin = score > demand ? (float)((score - demand) / (score - mean)) : 0;
            foreach (var segment in demand > mean ? segments : [])
            {
                field.SetMean(LoadRole.Follow, segment, step, Demand(LoadRole.Follow, segment, step));
                if (of == LoadRole.Lead)
                {
                    field.SetMean(LoadRole.Lead, segment, step, Demand(LoadRole.Lead, segment, step));
                    field.ScaleSpread(segment, step, margin);
                }
            }
        }
    }
}
