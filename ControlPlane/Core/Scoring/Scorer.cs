using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Sums the <see cref="Outlook"/> into the load scores of segments, shards and nodes.</summary>
internal static class Scorer
{
    /// <summary>The mean absolute error of a normal variable, in standard deviations.</summary>
    private const double MeanAbsoluteError = 0.8;

    public static ScoreBoard Run(ScoreInput input, ScoringOptions options)
    {
        var estimator = new DemandEstimator(input, options);
        var outlook = estimator.Expected();
        ScoreBoard Sustained()
        {
            var (sustained, measured) = estimator.Sustained();
            return Board(input with { Measured = measured }, options, sustained);
        }

        return Board(input, options, outlook) with
        {
            Foreseen = outlook.Raised.Count > 0 ? new(estimator.Foreseen) : null,
            SustainedView = input.Measured.Window is null && !input.Measured.Saturated.Contains(true) ? null : new(Sustained),
        };
    }

    /// <summary>The scores of the same outlook under another map, so that the two differ by the map alone.</summary>
    /// <param name="input">Has the other map.</param>
    public static ScoreBoard Under(ScoreBoard board, ScoreInput input, ScoringOptions options) => Board(input, options, board.Outlook);

    /// <summary>1 − the expected relative error of a sum in a step, times the trust in its intervals.</summary>
    public static double Confidence(LoadSum sum, int step, double trust) =>
        sum.Mean(step) is > 0 and var mean ? Math.Clamp(1 - (MeanAbsoluteError * sum.Sd(step) / mean), 0, 1) * trust : trust;

    /// <summary>The first step with the highest score.</summary>
    public static int PeakStep(double[] scores, int steps) => Array.IndexOf(scores, scores[..Math.Max(1, steps)].Max());

    /// <summary>The start of the first step over a limit, and the minutes over it. A limit of NaN is never exceeded.</summary>
    public static (DateTimeOffset? CrossesAt, double Minutes) Over(LoadField field, double[] scores, double limit)
    {
        var over = Enumerable.Range(0, scores.Length).Where(step => scores[step] > limit).ToList();
        return (over.Count > 0 ? field.Starts[over[0]] : null, over.Sum(step => field.SpanMinutes[step]));
    }

    private static ScoreBoard Board(ScoreInput input, ScoringOptions options, Outlook outlook)
    {
        var owned = OwnedSegments.Of(input.Map);
        var hosted = Placement.Hosted(input.Map, Placement.Alive(input.Members));
        var load = new ClusterLoad(input.Map, input.Members, input.Measured, options.ComfortZone, options.ThresholdMillicores);
        var board = new ScoreBoard(
            input.Now,
            input.Map,
            input.Members,
            outlook,
            options.ThresholdMillicores,
            options.ComfortZone,
            new(() => [.. Enumerable.Range(0, input.Map.SegmentCount).Select(segment => ScoreSegment(input, outlook, segment))]),
            [.. input.Map.Shards.Select(shard => ScoreShard(input, options, outlook, shard.Id, owned.Of(shard.Id)))],
            [.. input.Members.Select(m => NodeScoring.Score(input, options, outlook.Field, outlook.Trust, m, hosted[m.Member.Id]))])
        {
            ForecastAt = outlook.Gap is null ? input.Cpu!.Frame.MadeAt : null,
            Quantile = options.Quantile,
            Measured = input.Measured,
            OverNow = load.OverLimit(),
        };
        return outlook.Likely is not { } likely ? board
            : board with { LikelyView = new(() => LikelyScores.Of(Board(input, options, likely.Value), board)) };
    }

    private static SegmentScore ScoreSegment(ScoreInput input, Outlook outlook, int segment)
    {
        var lead = LoadSum.Of(outlook.Field, LoadRole.Lead, [segment]);
        var peak = PeakStep(lead.Scores(), outlook.Field.StepCount);
        return new SegmentScore(
            new SegmentId((ushort)segment),
            segment < input.Measured.Cpu.Length ? input.Measured.Cpu[segment] : double.NaN,
            lead.Score(peak),
            outlook.Field.Starts[peak],
            Confidence(lead, peak, outlook.Trust[segment]));
    }

    private static ShardScore ScoreShard(ScoreInput input, ScoringOptions options, Outlook outlook, ShardId shard, int[] segments)
    {
        double Weight(int segment) => outlook.Field.Means(LoadRole.Lead, segment)[0] + 1e-9;

        var sum = LoadSum.Of(outlook.Field, LoadRole.Lead, segments);
        var scores = sum.Scores();
        var peak = PeakStep(scores, scores.Length);
        var (crossesAt, minutes) = Over(outlook.Field, scores, options.ThresholdMillicores);
        var trust = segments.Length > 0 ? segments.Sum(s => Weight(s) * outlook.Trust[s]) / segments.Sum(Weight) : 0;
        return new ShardScore(
            shard, segments.Sum(s => (double)(input.Measured.Of(LoadRole.Lead, s) ?? 0)), scores, scores[peak], outlook.Field.Starts[peak],
            crossesAt, minutes, Confidence(sum, peak, trust));
    }
}
