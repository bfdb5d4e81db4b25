using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Why there is no forecast to plan on.</summary>
internal enum ForecastGap
{
    NotYetMade,

    /// <summary>The last forecast is more than a day old.</summary>
    Expired,

    /// <summary>The last forecast is for another number of segments.</summary>
    OtherSegments,
}

/// <summary>
/// The expected demand per segment, resource and step. This is the only place that chooses between forecast and measurement; charts,
/// alerts, the planner and the rollout all read the result.
/// </summary>
/// <remarks>
/// A forecast is never replaced while it reaches beyond now. The previous day and the current load are members of its ensemble, which
/// weights each by its past errors, so neither would do better. A measurement above it raises it at once. One below it lowers a
/// predicted peak that has begun (<see cref="PeakCorrection"/>), and anything else only through the next forecast.
/// </remarks>
/// <param name="Field">CPU, with the other resources that some node is running short of.</param>
/// <param name="Gap">Null if it rests on a forecast; otherwise it is the recent measured peak with its trend.</param>
/// <param name="Raised">The shards whose measured demand has raised their forecast.</param>
/// <param name="Trust">Per segment, 0..1: how far its intervals can be relied on.</param>
/// <param name="Resources">The nodes' memory, disk I/O and network.</param>
internal sealed record Outlook(
    LoadField Field, ForecastGap? Gap, IReadOnlyList<ShardId> Raised, float[] Trust, IReadOnlyList<ResourceCourse> Resources)
{
    private const float TrustWithoutForecast = 0.3f;

    /// <summary>The share of values that the 10 to 90 % interval should cover.</summary>
    private const double NominalCoverage = 0.8;

    /// <summary>A measurement that exceeds the forecast by less than this share of the lowest CPU limit is noise.</summary>
    private const double Noise = 0.05;

    /// <summary>The shards whose predicted peak has begun, and is measured to be clearly lower.</summary>
    public IReadOnlyList<ShardId> Lowered { get; init; } = [];

    /// <summary>How long measured load that no forecast explains is assumed to last.</summary>
    public TimeSpan MeasuredLasts { get; init; }

    public static Outlook Of(ScoreInput input, ScoringOptions options)
    {
        var gap = GapOf(input);
        var owned = OwnedSegments.Of(input.Map);
        var alive = Placement.Alive(input.Members);
        var lasts = TimeSpan.FromMinutes(options.ReactiveHorizonMinutes);
        var field = gap is null
            ? ForecastField.Of(input, owned, options)
            : LoadField.Certain(
                [input.Now], [lasts], input.Map.SegmentCount, (role, s, _) => input.Measured.Estimate(role, s).Within(lasts));
        var sampled = input.Members.Where(member => member.Split == LoadSplit.Sample).Select(member => member.Member.Id).ToHashSet();
        foreach (var shard in input.Map.Shards.Where(shard => sampled.Contains(Placement.LeaderOf(shard, alive))))
        {
            Resplit(field, owned.Of(shard.Id), input.Measured);
        }

        float[] trust = [.. Enumerable.Range(0, field.SegmentCount).Select(s => gap is null ? TrustOf(input, s) : TrustWithoutForecast)];
        var (raised, correction) = (new List<ShardId>(), new PeakCorrection([], input.Measured, new HashSet<int>()));
        if (gap is null)
        {
            foreach (var led in input.Map.Shards.GroupBy(shard => Placement.LeaderOf(shard, alive)))
            {
                CapSpread(field, [.. led.SelectMany(shard => owned.Of(shard.Id))], options.MostVague, input.Now, trust);
            }

            var comfortZones = input.Members.Select(m => options.ComfortZone * m.Member.Capacity.CpuMillicores).Where(limit => limit > 0);
            var noise = Noise * comfortZones.Append(options.ThresholdMillicores).Min();
            correction = PeakCorrection.Apply(field, input, owned, noise);

            // A predicted peak that has not come must not hide a real one on the shard's other segments.
            raised.AddRange(input.Map.Shards.Select(s => s.Id).Where(id => MaybeRaise(
                field, [.. owned.Of(id).GroupBy(correction.Peaking.Contains).Select(part => part.ToArray())], correction.Measured,
                input.Now + lasts, noise)));

            // Clients' reads on a replica rise and fall without its primary's load.
            var read = input.Members.Where(member => member is { IsPrimary: false, ReadShare: > 0 }).Select(m => m.Member.Id).ToHashSet();
            raised.AddRange(input.Map.Shards.Where(shard => shard.Replicas.Any(read.Contains)).Select(shard => shard.Id)
                .Where(id => MaybeRaise(field, [owned.Of(id)], correction.Measured, input.Now + lasts, noise, LoadRole.Follow))
                .Except([.. raised]));
        }

        (var resources, field.Beside) = ResourceOutlook.Of(input, field, alive, options.ComfortZone);
        return new Outlook(field, gap, raised, trust, resources) { Lowered = correction.Lowered, MeasuredLasts = lasts };
    }

    /// <summary>The load that is served now, as if it lasted. Only a segment that was not measured keeps its expected load.</summary>
    public Outlook AsMeasured(ScoreInput input, ScoringOptions options)
    {
        var field = LoadField.Certain(
            [input.Now], [TimeSpan.FromMinutes(options.ReactiveHorizonMinutes)], Field.SegmentCount,
            (role, segment, _) => input.Measured.Unbatched(role, segment) ?? Field.Means(role, segment)[0]);
        (var resources, field.Beside) = ResourceOutlook.Of(input, field, Placement.Alive(input.Members), options.ComfortZone);
        return new Outlook(field, Gap, [.. input.Map.Shards.Select(shard => shard.Id)], Trust, resources) { MeasuredLasts = MeasuredLasts };
    }

    private static ForecastGap? GapOf(ScoreInput input) =>
        input.Cpu?.Frame is not { } frame ? ForecastGap.NotYetMade
        : frame.Starts[^1] + frame.Spans[^1] <= input.Now ? ForecastGap.Expired
        : frame.Mean[0].Length != input.Map.SegmentCount ? ForecastGap.OtherSegments
        : null;

    private static float TrustOf(ScoreInput input, int segment)
    {
        var coverage = input.Cpu!.Coverage[segment];
        var held = float.IsNaN(coverage) ? NominalCoverage : Math.Min(1, coverage / NominalCoverage);
        return (float)(held * Math.Min(1, 0.5 + (0.5 * input.Cpu.HistoryDays)));
    }

    // The history of a server without slot statistics may have been divided by key counts, so only its total is forecast.
    private static void Resplit(LoadField field, int[] segments, MeasuredLoad measured)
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
    private static void CapSpread(LoadField field, int[] segments, double limit, DateTimeOffset now, float[] trust)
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
    private static bool MaybeRaise(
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
