using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Prediction.Scores;

/// <summary>Explains load scores by what operations cost and what is forecast. Safe for concurrent use.</summary>
internal sealed class ScoreExplainer(LoadIntake intake, ScoreKeeper scores, ForecastStore forecasts) : IScoreQueries
{
    /// <inheritdoc/>
    public ScoreBreakdown? Breakdown(SegmentId segment)
    {
        var s = segment.Value;
        if (intake.Live is not { } live || s >= live.Segments || scores.Newest is not { } board || s >= board.Segments.Count)
        {
            return null;
        }

        double Now(LoadMetric metric) => live.Now(metric)[s] is var value && float.IsNaN(value) ? 0 : value;
        var prices = live.PricesOf(segment);
        var reads = Part(Now(LoadMetric.Reads), prices.Read);
        var writes = Part(Now(LoadMetric.Writes), prices.Write);
        var kib = Part((Now(LoadMetric.BytesIn) + Now(LoadMetric.BytesOut)) / 1024, prices.Kib);
        var scans = Part(live.ScannedNow(segment), prices.Scanned);
        double measured = live.Now(LoadMetric.Cpu)[s];
        var score = board.Segments[s];
        var sum = new LoadSum(board.Field);
        sum.Add(LoadRole.Lead, s);
        var bytes = scores.Prices;
        var received = (float)Now(LoadMetric.BytesIn);
        var written = received > 0 ? MeasuredBytes.WrittenOf(received, (float)reads.PerSecond, (float)writes.PerSecond) / received : 1;
        var why = FindingText.Of(board.Reactive);
        return new ScoreBreakdown(
            segment, reads, writes, kib, scans, measured, prices.Factor, measured - reads.Millicores - writes.Millicores - kib.Millicores - scans.Millicores, score.Peak,
            sum.Mean(Scorer.PeakStep(sum.Scores(), board.Field.StepCount)), score.PeakAt, score.Confidence, Largest(s, LoadMetric.Reads, 1, LoadMetric.Writes, 1),
            Largest(s, LoadMetric.BytesIn, 1, LoadMetric.BytesOut, 1), Largest(s, LoadMetric.BytesIn, written * bytes?.Disk ?? double.NaN, LoadMetric.BytesOut, 0),
            Largest(s, LoadMetric.BytesIn, ResourcePrices.Replicas(board.Map) * bytes?.Network ?? double.NaN, LoadMetric.BytesOut, bytes?.Network ?? double.NaN), board.Outlook.Raised.Contains(board.Map.OwnerOf(segment)), why is not null, why)
        {
            Lowered = board.Outlook.Lowered.Contains(board.Map.OwnerOf(segment)),
        };
    }

    // µs a second are a thousandth of a mcore.
    private static ScorePart Part(double perSecond, double price) => new(perSecond, price, perSecond * price / 1000);

    // Of the weighted sum of two metrics, over the steps of their forecasts.
    private double Largest(int segment, LoadMetric one, double ofOne, LoadMetric other, double ofOther)
    {
        if (forecasts.Latest(one) is not { } first || forecasts.Latest(other) is not { } second || first.Mean.Count != second.Mean.Count || first.Models.Count <= segment)
        {
            return double.NaN;
        }

        return Enumerable.Range(0, first.Mean.Count).Max(k => (ofOne * first.Mean[k][segment]) + (ofOther * second.Mean[k][segment]));
    }
}
