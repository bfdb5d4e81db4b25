using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.Intake;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>The shards as the console shows them.</summary>
internal static class ShardRows
{
    /// <summary>One row per shard, ascending by id.</summary>
    /// <param name="after">The scores with the newest plan that waits or runs; null: there is none.</param>
    public static IReadOnlyList<ShardRow> Of(FleetState state, LiveLoad? live, ScoreBoard? board, double threshold, ScoreBoard? after = null)
    {
        var cpu = live?.Now(LoadMetric.Cpu);
        var reads = live?.Now(LoadMetric.Reads);
        var writes = live?.Now(LoadMetric.Writes);
        var rows = new List<ShardRow>();
        var slots = SegmentSlots.CountByShard(state);
        var owned = state.Map.Shards.ToDictionary(s => s.Id, _ => new List<int>());
        for (var i = 0; i < state.Map.SegmentCount; i++)
        {
            if (owned.TryGetValue(state.Map.Owners[i], out var own))
            {
                own.Add(i);
            }
        }

        var scores = board is { Reactive: null } ? board.Shards.ToDictionary(s => s.Shard) : [];
        var planned = board is { Reactive: null } && after is not null ? after.Shards.ToDictionary(s => s.Shard) : [];
        foreach (var shard in state.Map.Shards)
        {
            var segments = owned[shard.Id];
            var score = scores.GetValueOrDefault(shard.Id);
            var (keys, bytes) = Levels(live, segments);
            rows.Add(new ShardRow(
                shard.Id, state.ClaimedLeaderOf(shard.Id) is null ? default : state.ActingLeaderOf(shard.Id), shard.PreferredLeader, shard.Replicas, segments.Count, keys, bytes,
                Zero(Sum(reads, segments)) + Zero(Sum(writes, segments)), Sum(cpu, segments), score?.Peak ?? double.NaN, score?.PeakAt, threshold, score?.CrossesAt)
            {
                OverUntil = score is null ? null : OverUntil(board!, score),
                Range = score?.Range,
                RiskAt = score?.RiskAt,
                PeakAfterPlan = planned.GetValueOrDefault(shard.Id)?.Peak ?? double.NaN,
                PerStepAfterPlan = planned.GetValueOrDefault(shard.Id)?.PerStep ?? [],
                SlotCount = slots.GetValueOrDefault(shard.Id),
            });
        }

        return rows;
    }

    /// <summary>End of the first time that a shard is over its threshold; null where it never is.</summary>
    internal static DateTimeOffset? OverUntil(ScoreBoard board, ShardScore score)
    {
        var (starts, steps) = (board.Field.Starts, score.PerStep.Count);
        var last = Enumerable.Range(0, steps).SkipWhile(k => starts[k] != score.CrossesAt).TakeWhile(k => score.PerStep[k] > board.ThresholdMillicores).LastOrDefault(-1);
        return last < 0 ? null : starts[last] + board.Field.Spans[last];
    }

    /// <summary>Sum over segments of what is known; NaN where nothing is.</summary>
    public static double Sum(float[]? values, List<int> segments)
    {
        var known = segments.Where(i => values is not null && i < values.Length && !float.IsNaN(values[i])).ToList();
        return known.Count == 0 ? double.NaN : known.Sum(i => (double)values![i]);
    }

    private static double Zero(double value) => double.IsNaN(value) ? 0 : value;

    private static (long Keys, long Bytes) Levels(LiveLoad? live, List<int> segments)
    {
        long keys = 0, bytes = 0;
        foreach (var i in segments)
        {
            if (live is not null && i < live.Segments && live.Levels.TryGet(i, out var k, out var b))
            {
                keys += k;
                bytes += b;
            }
        }

        return (keys, bytes);
    }
}
