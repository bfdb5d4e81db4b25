using System.Globalization;
using MathNet.Numerics.Distributions;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Turns forecasts and present use into load scores.</summary>
internal static class Scorer
{
    /// <summary>Confidence in a <see cref="ReactiveEstimate"/>.</summary>
    private const double ReactiveConfidence = 0.3;

    // The forecasts of a fleet are given up as a whole only where they are worse by more than chance: its segments are judged one by one in any case.
    private const double FleetMargin = 0.05;

    // As far ahead as anybody asks how well a forecast fits.
    private static readonly ScoringOptions Soon = new() { HorizonHours = 1.1 };

    /// <summary>Scores everything. Falls back to the recent peak of what was measured with its trend (<see cref="ReactiveEstimate"/>), and says why, when the forecast is missing, old, of another size, too vague, or worse than repeating yesterday.</summary>
    public static ScoreBoard Run(ScoreInput input, ScoringOptions options) => Run(input, options, options.ForecastMaxAgeMinutes);

    /// <summary>The same with another largest age of the forecast, model minutes; null: only to be shown, so the forecast may be of any age and skill as long as it reaches beyond now.</summary>
    public static ScoreBoard Run(ScoreInput input, ScoringOptions options, double? maxAgeMinutes)
    {
        var reactive = WhyReactive(input, maxAgeMinutes);
        var weak = reactive is null && maxAgeMinutes is not null ? Weak(input.Cpu!.Frame) : [];
        var field = reactive is null
            ? LoadField.FromForecast(input.Now, input.Cpu!, SameSize(input.FollowerCpu, input.Map), input.Measured, weak, options)
            : LoadField.FromRecent(input.Now, TimeSpan.FromMinutes(options.ReactiveHorizonMinutes), input.Map.SegmentCount, input.Measured);
        var alive = Placement.Alive(input.Members);

        // Whether measured load is within what was forecast, and how vague that is, are matters of the whole spread.
        var whole = reactive is null && maxAgeMinutes is not null
            ? LoadField.FromForecast(input.Now, Whole(input.Cpu)!, Whole(SameSize(input.FollowerCpu, input.Map)), input.Measured, weak, Soon)
            : field;
        var uncertainty = reactive is null && maxAgeMinutes is not null ? Vagueness.Of(input, whole, field, alive, options.MostVague) : default;
        field.Deviations *= uncertainty.MarginFactor;
        if (uncertainty.Refusal is { } vague)
        {
            (reactive, weak, field) = (vague, [], LoadField.FromRecent(input.Now, TimeSpan.FromMinutes(options.ReactiveHorizonMinutes), input.Map.SegmentCount, input.Measured));
        }

        // Both judge the forecast as it was made; only then is it changed.
        var trusted = reactive is null && maxAgeMinutes is not null;
        var (isOver, surprises) = trusted ? Surprise.Of(input, options, field, alive) : (false, []);
        var surprised = trusted ? OutOfInterval.Shards(input, whole, options) : [];
        OutOfInterval.Follow(input, field, surprised);
        foreach (var surprise in surprises)
        {
            field.Hold(surprise.Carried, input.Measured, input.Now.AddMinutes(options.ReactiveHorizonMinutes));
        }

        var present = isOver ? LoadField.FromMeasured(input.Now, TimeSpan.FromMinutes(options.ReactiveHorizonMinutes), input.Map.SegmentCount, input.Measured) : null;
        (var resources, field.Beside) = ResourceOutlook.Of(input, field, alive, options.ComfortZone);
        if (present is not null)
        {
            present.Beside = ResourceOutlook.Of(input, present, alive, options.ComfortZone).Near;
        }

        return Board(input, options, field, reactive, weak, alive) with
        {
            Unforeseen = surprises.MaxBy(s => s.Ratio)?.Words,
            Present = present,
            Uncertainty = uncertainty,

            // The verifier recomputes every score from the quantile, so it has to include the wider margin.
            Quantile = reactive is null && uncertainty.MarginFactor > 1 ? Normal.CDF(0, 1, field.Deviations) : options.Quantile,
            Nowcast = maxAgeMinutes is { } age ? Nowcast.Of(input, age) : null,
            SurprisedShards = surprised,
            Resources = resources,
        };
    }

    /// <summary>
    /// What another map would make of the load that <paramref name="board"/> has judged: whether a segment is taken as forecast or as measured stays as it was
    /// there, so that both differ by the map alone.
    /// </summary>
    /// <param name="input">With the other map; its forecasts are those of the board.</param>
    public static ScoreBoard Under(ScoreBoard board, ScoreInput input, ScoringOptions options) =>
        Board(input, options, board.Field, board.Reactive, [.. board.ReactiveSegments.Select(s => (int)s.Value)], Placement.Alive(input.Members));

    private static ScoreBoard Board(ScoreInput input, ScoringOptions options, LoadField field, string? reactive, SortedSet<int> weak, IReadOnlySet<NodeId> alive)
    {
        var trust = new float[input.Map.SegmentCount];
        for (var s = 0; s < trust.Length; s++)
        {
            trust[s] = reactive is null && !weak.Contains(s) ? Trust(input.Cpu!, s) : (float)ReactiveConfidence;
        }

        var owned = OwnedSegments.Of(input.Map);
        var segments = Enumerable.Range(0, input.Map.SegmentCount).Select(s => ScoreSegment(input, field, trust, s)).ToArray();
        var shards = input.Map.Shards.Select(s => ScoreShard(input, options, field, trust, s.Id, owned.Of(s.Id))).ToArray();
        var hosted = Placement.Hosted(input.Map, alive);
        var nodes = input.Members.Select(m => NodeScoring.Score(input, options, field, trust, m, hosted[m.Member.Id])).ToArray();
        return new ScoreBoard(
            input.Now, input.Map, input.Members, field, reactive, options.ThresholdMillicores, options.ComfortZone, segments, shards, nodes)
        {
            ForecastAt = reactive is null ? input.Cpu!.Frame.MadeAt : null,
            Quantile = options.Quantile,
            ReactiveSegments = [.. weak.Select(s => new SegmentId((ushort)s))],
        };
    }

    /// <summary>1 − expected relative error of a sum in a step (mean absolute error of a normal error is 0.8 standard deviations), times the trust in its intervals.</summary>
    public static double Confidence(LoadSum sum, int step, double trust)
    {
        var mean = sum.Mean(step);
        return mean <= 0 ? trust : Math.Clamp(1 - (0.8 * sum.Sd(step) / mean), 0, 1) * trust;
    }

    // Segments that were forecast no better than by repeating yesterday over the last day.
    private static SortedSet<int> Weak(ForecastFrame frame) => [.. Enumerable.Range(0, frame.Errors.Length).Where(s => IsWeak(frame.Errors[s]))];

    /// <summary>Whether a segment whose forecast erred so much, relative to repeating yesterday, is scored by what is measured: its skill is 0 or below. NaN (not judged yet): no.</summary>
    public static bool IsWeak(float error) => error >= 1;

    private static string? WhyReactive(ScoreInput input, double? maxAgeMinutes)
    {
        var c = CultureInfo.InvariantCulture;
        if (input.Cpu is null)
        {
            return input.HasKeptForecast ? "the first forecast since the restart is still being computed" : "there is no forecast yet";
        }

        var forecast = input.Cpu;
        var age = (input.Now - forecast.Frame.MadeAt).TotalMinutes;
        if (maxAgeMinutes is { } limit ? age > limit : forecast.Frame.Starts[^1] + forecast.Frame.Spans[^1] <= input.Now)
        {
            return maxAgeMinutes is { } most
                ? string.Create(c, $"the forecast is {age:0} minutes old (limit {most:0})")
                : string.Create(c, $"the forecast is {age:0} minutes old and has expired");
        }

        if (forecast.Frame.Mean[0].Length != input.Map.SegmentCount)
        {
            return string.Create(c, $"the forecast has {forecast.Frame.Mean[0].Length} segments, but the shard map has {input.Map.SegmentCount}");
        }

        // NaN (too young to be measured) goes on: the intervals of a young forecast are wide already.
        return maxAgeMinutes is not null && forecast.Skill.HourAhead < -FleetMargin
            ? string.Create(c, $"the forecast is worse than the previous-day baseline (skill {forecast.Skill.HourAhead:0.00})")
            : null;
    }

    private static ForecastResult? Whole(ForecastResult? forecast) => forecast is null ? null : forecast with { Risk = forecast.Risk with { Upper = [] } };

    private static ForecastResult? SameSize(ForecastResult? follower, ShardMap map) =>
        follower is not null && follower.Frame.Mean[0].Length == map.SegmentCount ? follower : null;

    private static float Trust(ForecastResult forecast, int segment)
    {
        var coverage = forecast.Coverage[segment];
        var held = float.IsNaN(coverage) ? 0.8 : Math.Min(1, coverage / 0.8);
        var age = Math.Min(1, 0.5 + (0.5 * forecast.HistoryDays));
        return (float)(held * age);
    }

    private static SegmentScore ScoreSegment(ScoreInput input, LoadField field, float[] trust, int segment)
    {
        var sum = new LoadSum(field);
        sum.Add(LoadRole.Lead, segment);
        var peak = PeakStep(sum, field.StepCount);
        var follow = new LoadSum(field);
        follow.Add(LoadRole.Follow, segment);
        var now = segment < input.Measured.Cpu.Length ? input.Measured.Cpu[segment] : double.NaN;
        return new SegmentScore(
            new SegmentId((ushort)segment), now, sum.Score(peak), field.Starts[peak], follow.Score(PeakStep(follow, field.StepCount)),
            Confidence(sum, peak, trust[segment]));
    }

    private static ShardScore ScoreShard(ScoreInput input, ScoringOptions options, LoadField field, float[] trust, ShardId shard, int[] owned)
    {
        var sum = new LoadSum(field);
        double now = 0, trustedLoad = 0, load = 0;
        foreach (var s in owned)
        {
            sum.Add(LoadRole.Lead, s);
            now += s < input.Measured.Cpu.Length && input.Measured.Cpu[s] > 0 ? input.Measured.Cpu[s] : 0;
            var weight = field.Means(LoadRole.Lead, s)[0] + 1e-9;
            trustedLoad += weight * trust[s];
            load += weight;
        }

        var scores = sum.Scores();
        var peak = PeakStep(sum, field.StepCount);
        var (crosses, minutes) = Over(field, scores, options.ThresholdMillicores);
        return new ShardScore(
            shard, now, scores, scores[peak], field.Starts[peak], crosses, minutes, options.ThresholdMillicores - scores[peak],
            Confidence(sum, peak, load > 0 ? trustedLoad / load : 0));
    }

    /// <summary>The step with the largest score, the first of equals.</summary>
    internal static int PeakStep(LoadSum sum, int steps)
    {
        var (peak, highest) = (0, sum.Score(0));
        for (var k = 1; k < steps; k++)
        {
            if (sum.Score(k) is var score && score > highest)
            {
                (peak, highest) = (k, score);
            }
        }

        return peak;
    }

    /// <summary>Start of the first step above a limit, and the minutes above it. A limit of NaN is never passed.</summary>
    internal static (DateTimeOffset? CrossesAt, double Minutes) Over(LoadField field, double[] scores, double limit)
    {
        DateTimeOffset? first = null;
        double minutes = 0;
        for (var k = 0; k < scores.Length; k++)
        {
            if (scores[k] > limit)
            {
                first ??= field.Starts[k];
                minutes += field.Spans[k].TotalMinutes;
            }
        }

        return (first, minutes);
    }
}
