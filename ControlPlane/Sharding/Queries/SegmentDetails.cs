using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>One segment as its drawer shows it.</summary>
internal static class SegmentDetails
{
    /// <summary>Hot keys that are told with a segment.</summary>
    public const int ShownKeys = 10;

    /// <summary>The detail of a segment of the map.</summary>
    /// <param name="past">The leader's CPU of the last day.</param>
    public static SegmentDetail Of(SegmentId segment, FleetState state, LiveLoad? live, ScoreBoard? board, ForecastFrame? forecast, SegmentMatrix past, IReadOnlyList<HotKeyView> hotKeys)
    {
        var i = segment.Value;
        var shard = state.Map.OwnerOf(segment);
        long keys = 0, bytes = 0;
        live?.Levels.TryGet(i, out keys, out bytes);
        var score = board is not null && i < board.Segments.Count ? board.Segments[i] : null;
        var known = forecast is not null && i < forecast.Models.Count ? forecast : null;
        var (first, last, slots) = SegmentSlots.Of(state, segment);
        return new SegmentDetail(
            segment, first, last, shard, state.ActingLeaderOf(shard), keys, bytes, Now(LoadMetric.Reads), Now(LoadMetric.Writes),
            Now(LoadMetric.Cpu), board?.Reactive is null ? score?.Peak ?? double.NaN : double.NaN, board?.Reactive is null ? score?.PeakAt : null,
            known?.Models[i] ?? "", known?.Errors[i] ?? double.NaN, LoadSeries.Of("mcore", i, known, past), hotKeys,
            state.Map.Exceptions.FirstOrDefault(e => e.Segment == segment)?.Reason)
        {
            Slots = slots,
            Likely = score is null || board!.Reactive is not null ? null : board.Likely().Segments[i],
        };

        double Now(LoadMetric metric) => live?.Now(metric)[i] ?? double.NaN;
    }
}
