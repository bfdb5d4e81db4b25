using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>The Overview of a past moment: what had been measured until then, what had been forecast for the day after it, and what came.</summary>
internal static class PastOverview
{
    /// <summary>How far it looks to either side.</summary>
    public static readonly TimeSpan Side = TimeSpan.FromDays(1);

    /// <summary>The overview. Balance, node peaks and latency are not kept: they are NaN. Nothing of the past needs anybody.</summary>
    /// <param name="owners">The shard map of that moment.</param>
    /// <param name="cpu">The leader's CPU from a day before <paramref name="at"/> to a day after it, columns of 5 min.</param>
    /// <param name="told">What had been forecast a day ahead for the day after <paramref name="at"/>.</param>
    /// <param name="traffic">Reads, writes and bytes out of the five minutes before it, each a second; NaN where nothing was measured.</param>
    public static Overview Of(ShardMap owners, DateTimeOffset at, double threshold, SegmentMatrix cpu, SegmentMatrix told, (double Reads, double Writes, double BytesOut) traffic)
    {
        var operations = traffic.Reads + traffic.Writes;
        double[] median = [.. told.Values.Select(OverviewBuilder.Known)];
        var fleet = new LoadSeries("mcore", cpu.Starts, [.. cpu.Values.Select(OverviewBuilder.Known)], told.Starts, median, median, median);
        var before = cpu.Starts.TakeWhile(s => s < at).Count();
        var past = new SegmentMatrix([.. cpu.Starts.Take(before)], [.. cpu.Spans.Take(before)], [.. cpu.Values.Take(before)]);
        return new Overview(
            double.NaN, double.NaN, "", double.NaN, null, operations, operations > 0 ? traffic.Reads / operations : double.NaN, traffic.BytesOut, double.NaN, double.NaN,
            fleet, OverviewBuilder.Strips(owners, threshold, past, told.Starts, (shard, shards) => told.Values.Select(column => OverviewBuilder.ByShard(owners, shards, [column])[shard])), []);
    }

    /// <summary>The map as it was: what has moved since goes back to the shard that it came from, as far as the cluster remembers its migrations.</summary>
    public static ShardMap MapAt(FleetState state, DateTimeOffset at, ModelClock clock)
    {
        var owners = state.Map.Owners.ToBuilder();
        foreach (var move in state.Migrations.OrderByDescending(m => m.Id))
        {
            var committed = move.Log.FirstOrDefault(e => e.Phase.IsCommitted());
            if (committed is not null && clock.ToModel(DateTimeOffset.FromUnixTimeMilliseconds(committed.UnixMs)) > at && move.Segment.Value < owners.Count)
            {
                owners[move.Segment.Value] = move.From;
            }
        }

        return state.Map with { Owners = owners.ToImmutable() };
    }
}
