using System.Globalization;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Members.Core;

/// <summary>
/// Fills a new primary or empties one, by predicted load and memory. Each move is the one that most evens out the primaries: the sum of
/// the squares of their load in every step of the forecast, of their bytes and, with less weight, of their slots.
/// </summary>
internal sealed class LoadPlanner
{
    /// <summary>Slots count a little, because future keys hash evenly, and an idle cluster has nothing else to go by.</summary>
    private const double SlotWeight = 0.1;

    /// <summary>Load below this part of the threshold, and data below this size, are noise and are not balanced.</summary>
    private const double LeastLoadRatio = 0.05;

    private const double LeastBytes = 1e6;

    private readonly FleetState state;
    private readonly ScoreBoard board;
    private readonly Func<SegmentId, long> bytesOf;
    private readonly MemoryBook memory;
    private readonly double[][] weights;
    private readonly Dictionary<ShardId, double[]> sums;
    private readonly List<SegmentId> movable;

    /// <param name="left">Null: memory is not limited.</param>
    public LoadPlanner(FleetState state, ScoreBoard board, Func<SegmentId, long> bytesOf, MemoryLeft? left)
    {
        (this.state, this.board, this.bytesOf, memory) = (state, board, bytesOf, new MemoryBook(state.Map, left));
        SegmentId[] segments = [.. Enumerable.Range(0, state.Map.SegmentCount).Select(s => new SegmentId((ushort)s))];
        var (field, shards) = (board.Field, Math.Max(1, state.Map.Shards.Length));
        var peak = Enumerable.Range(0, field.StepCount).Max(step => segments.Sum(s => (double)field.Means(LoadRole.Lead, s.Value)[step]));
        var load = Math.Sqrt(field.StepCount) * Math.Max(peak / shards, LeastLoadRatio * board.ThresholdMillicores);
        var bytes = Math.Max(segments.Sum(bytesOf) / (double)shards, LeastBytes);
        var slots = Slot.Count / (shards * Math.Sqrt(SlotWeight));
        weights =
        [
            .. segments.Select(s => field.Means(LoadRole.Lead, s.Value).ToArray().Select(mean => mean / load)
                .Append(bytesOf(s) / bytes).Append(state.Layout.SlotsOf(s).Count / slots).ToArray()),
        ];

        var moving = state.Migrations.Where(m => !Shared.Plans.MigrationPhases.IsEnded(m.Phase)).ToLookup(m => m.Segment, m => m.To);
        sums = state.Map.Shards.ToDictionary(s => s.Id, _ => new double[weights[0].Length]);
        foreach (var segment in segments)
        {
            Add(moving[segment].DefaultIfEmpty(state.Map.OwnerOf(segment)).Last(), segment, 1);
        }

        movable = [.. segments.Where(s => !moving.Contains(s) && sums.ContainsKey(state.Map.OwnerOf(s)))];
    }

    /// <summary>Moves to a primary until no further one makes the cluster more even. Every other primary keeps a segment.</summary>
    public IReadOnlyList<RingMove> Fill(NodeId node)
    {
        var moves = new List<RingMove>();
        if (state.Map.Shards.FirstOrDefault(s => s.PreferredLeader == node && !state.Retiring.Contains(s.Id)) is not { Id: var target })
        {
            return moves;
        }

        var owned = state.Map.Owners.CountBy(owner => owner).ToDictionary();
        var candidates = movable.FindAll(s => state.Map.OwnerOf(s) != target);
        while (candidates.Count > 0 && candidates.MaxBy(s => Gain(s, target)) is var best && Gain(best, target) > 0)
        {
            candidates.Remove(best);
            if (owned[state.Map.OwnerOf(best)] > 1 && memory.TryTake(best, target))
            {
                owned[state.Map.OwnerOf(best)]--;
                moves.Add(Move(best, target, "takes it to even out the primaries"));
            }
        }

        return Ordered(moves);
    }

    /// <summary>Moves for all segments of a primary that is to go, the heaviest first. One that fits nowhere stays.</summary>
    public IReadOnlyList<RingMove> Empty(NodeId node)
    {
        var leaving = RingPlanner.Leaving(state, node);
        var targets = state.Map.Shards.Where(s =>
            !state.Retiring.Contains(s.Id) && state.Find(s.PreferredLeader) is { IsServing: true }).ToList();
        var moves = new List<RingMove>();
        foreach (var segment in movable.Where(s => leaving.Contains(state.Map.OwnerOf(s))).OrderByDescending(s =>
            weights[s.Value].Sum(w => w * w)))
        {
            if (targets.OrderByDescending(t => Gain(segment, t.Id)).FirstOrDefault(t => memory.TryTake(segment, t.Id)) is { } target)
            {
                moves.Add(Move(segment, target.Id, "has the most room for it"));
            }
        }

        return Ordered(moves);
    }

    private static List<RingMove> Ordered(List<RingMove> moves) => [.. moves.OrderBy(m => m.From).ThenBy(m => m.To).ThenBy(m => m.Segment)];

    /// <summary>Half of what the sum of squares falls by.</summary>
    private double Gain(SegmentId segment, ShardId to)
    {
        var (weight, source, target, gain) = (weights[segment.Value], sums[state.Map.OwnerOf(segment)], sums[to], 0.0);
        for (var i = 0; i < weight.Length; i++)
        {
            gain += weight[i] * (source[i] - target[i] - weight[i]);
        }

        return gain;
    }

    private RingMove Move(SegmentId segment, ShardId to, string why)
    {
        var from = state.Map.OwnerOf(segment);
        Add(from, segment, -1);
        Add(to, segment, 1);
        var name = state.Find(state.LeaderOf(to))?.Member.Name ?? to.ToString();
        return new RingMove(segment, from, to, string.Create(
            CultureInfo.InvariantCulture,
            $"Peak load {Words.Millicores(board.Segments[segment.Value].Peak)}, {Words.Bytes(bytesOf(segment))} of data; {name} {why}."));
    }

    private void Add(ShardId shard, SegmentId segment, int sign)
    {
        for (var i = 0; sums.TryGetValue(shard, out var sum) && i < sum.Length; i++)
        {
            sum[i] += sign * weights[segment.Value][i];
        }
    }
}
