using System.Runtime.CompilerServices;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts.Maps;

/// <summary>
/// Sums the load of segments by shard or node, each column under the map of its time. A change inside a column divides the load by time.
/// The cost is one pass over the values, plus a constant for each change.
/// </summary>
internal sealed class OwnedLoad
{
    private readonly MapPeriod period;
    private readonly Func<ShardPlacement, int> rowOf;
    private readonly (int Offset, int Length) segments;
    private readonly ShardId[] owners;
    private readonly int[] rowOfShard;
    private readonly Tally[] shards;
    private readonly Tally[] rows;
    private int nextVersion;

    private OwnedLoad(MapPeriod period, int rowCount, Func<ShardPlacement, int> rowOf, Range range)
    {
        (this.period, this.rowOf, owners) = (period, rowOf, [.. period.First.Owners]);
        (rowOfShard, shards, rows) = (new int[period.ShardLimit], new Tally[period.ShardLimit], new Tally[rowCount]);
        segments = range.GetOffsetAndLength(owners.Length);
        Array.Fill(rowOfShard, -1);
        foreach (var shard in period.First.Shards)
        {
            rowOfShard[shard.Id.Value] = rowOf(shard);
        }
    }

    /// <summary>Returns [column][row]. A row is NaN if none of its segments was measured, and 0 if it had no segments.</summary>
    /// <param name="load">Its columns ascend without overlap, unless the period is constant.</param>
    /// <param name="rowOf">The row that a shard's load counts for; -1 for none.</param>
    /// <param name="segments">The segments to count.</param>
    public static float[][] Sum(MapPeriod period, SegmentMatrix load, int rowCount, Func<ShardPlacement, int> rowOf, Range segments)
    {
        var sums = new OwnedLoad(period, rowCount, rowOf, segments);
        return [.. load.Values.Select((values, c) => sums.Next(values, load.Starts[c] + load.Spans[c], load.Spans[c]))];
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private float[] Next(float[] values, DateTimeOffset end, TimeSpan span)
    {
        Array.Clear(shards);
        Array.Clear(rows);
        var ownerOf = owners.AsSpan(0, segments.Offset + segments.Length);
        for (var segment = segments.Offset; segment < ownerOf.Length; segment++)
        {
            shards[ownerOf[segment].Value].Add(values[segment]);
        }

        var hasData = false;
        for (var shard = 0; shard < shards.Length; shard++)
        {
            AddToRow(shard, shards[shard], 1);
            hasData |= shards[shard].Measured > 0;
        }

        for (; nextVersion < period.Versions.Length && period.Versions[nextVersion].At < end; nextVersion++)
        {
            var version = period.Versions[nextVersion];
            Apply(version, values, Math.Min(1, (end - version.At) / span));
        }

        return Array.ConvertAll(rows, row => hasData ? row.Value : float.NaN);
    }

    /// <param name="remaining">The share of the column that comes after the version.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void Apply(MapVersion version, float[] values, double remaining)
    {
        foreach (var (shard, _, after) in version.Shards)
        {
            AddToRow(shard.Value, shards[shard.Value], -remaining);
            rowOfShard[shard.Value] = after is null ? -1 : rowOf(after);
            AddToRow(shard.Value, shards[shard.Value], remaining);
        }

        foreach (var (segment, from, to) in version.Owners)
        {
            owners[segment.Value] = to;
            if (segment.Value < segments.Offset || segment.Value >= segments.Offset + segments.Length)
            {
                continue;
            }

            var moved = default(Tally);
            moved.Add(values[segment.Value]);
            shards[from.Value].Add(moved, -1);
            shards[to.Value].Add(moved, 1);
            AddToRow(from.Value, moved, -remaining);
            AddToRow(to.Value, moved, remaining);
        }
    }

    private void AddToRow(int shard, Tally tally, double weight)
    {
        if (rowOfShard[shard] >= 0)
        {
            rows[rowOfShard[shard]].Add(tally, weight);
        }
    }

    /// <summary>A load, with the numbers of measured and unmeasured segments behind it.</summary>
    private record struct Tally(double Load, double Measured, double Unmeasured)
    {
        private const double RoundingError = 1e-9;

        public readonly float Value => (Measured, Unmeasured) switch
        {
            ( > RoundingError, _) => (float)Math.Max(0, Load),
            (_, > RoundingError) => float.NaN,
            _ => 0,
        };

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(float value)
        {
            if (float.IsNaN(value))
            {
                Unmeasured++;
                return;
            }

            Load += value;
            Measured++;
        }

        public void Add(Tally other, double weight)
        {
            Load += weight * other.Load;
            Measured += weight * other.Measured;
            Unmeasured += weight * other.Unmeasured;
        }
    }
}
