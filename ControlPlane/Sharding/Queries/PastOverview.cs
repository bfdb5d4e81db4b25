using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Contracts.Maps;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>The Overview of a past moment: what had been measured until then, what had been forecast for the day after it, and what came.</summary>
internal static class PastOverview
{
    /// <summary>How far it looks to either side.</summary>
    public static readonly TimeSpan Side = TimeSpan.FromDays(1);

    /// <summary>The overview from the load of the segments. Balance and latency are NaN, and nothing requires action.</summary>
    /// <param name="cpu">The leader's CPU from a day before <paramref name="at"/> to a day after it, columns of 5 min.</param>
    /// <param name="told">What had been forecast a day ahead for the day after <paramref name="at"/>.</param>
    /// <param name="traffic">Reads, writes and bytes out of the five minutes before it, each a second; NaN where nothing was measured.</param>
    public static Overview Of(
        MapTimeline maps, DateTimeOffset at, double threshold, SegmentMatrix cpu, SegmentMatrix told,
        (double Reads, double Writes, double BytesOut) traffic)
    {
        var operations = traffic.Reads + traffic.Writes;
        double[] median = [.. told.Values.Select(OverviewBuilder.Known)];
        var fleet = new LoadSeries("mcore", cpu.Starts, [.. cpu.Values.Select(OverviewBuilder.Known)], told.Starts, median, median, median);
        var before = cpu.Starts.TakeWhile(s => s < at).Count();
        var past = new SegmentMatrix([.. cpu.Starts.Take(before)], [.. cpu.Spans.Take(before)], [.. cpu.Values.Take(before)]);
        var then = MapPeriod.Constant(maps.At(at));
        var forecast = OwnedLoad.Sum(then, told, then.ShardLimit, shard => shard.Id.Value, ..);
        var strips = OverviewBuilder.Strips(
            maps, then.First, threshold, past, told.Starts, shard => forecast.Select(step => (double)step.ElementAtOrDefault(shard.Value)));
        return new Overview(
            double.NaN, double.NaN, "", double.NaN, null, operations, operations > 0 ? traffic.Reads / operations : double.NaN, traffic.BytesOut, double.NaN, double.NaN,
            fleet, strips, []);
    }

    /// <summary>Adds what was recorded of the servers. The peak is that of the busiest one at that time.</summary>
    public static Overview WithRecord(Overview past, IReadOnlyList<PastServer> servers, IReadOnlyList<Incident> incidents)
    {
        past = past with { Servers = servers, Incidents = incidents };
        return servers is [{ Figures.Cpu: { } cpu } busiest, ..]
            ? past with { PeakNode = busiest.Figures.Server, PeakRatio = cpu, PeakAt = busiest.From } : past;
    }
}
