using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Sharding.Capacity.Core;

namespace ShardConsole.ControlPlane.Sharding.Capacity;

/// <summary>Reads the <see cref="LoadEvidence"/>, and alerts while load stays below its history. Safe for concurrent use.</summary>
internal sealed class EvidenceReader(
    IFleet fleet, LoadIntake intake, HistoryStore history, DailyTotals totals, EventLearner calendar, ModelClock clock)
{
    private const double NoiseShare = 0.1, UnlimitedMillicores = 1000;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1), AlertAfter = TimeSpan.FromMinutes(5);

    private volatile UsualLoad? usual;
    private volatile LowLoad? low;

    public FleetAlert? Alert => low is { } known && clock.GetUtcNow() - known.Since >= AlertAfter
        ? new("Load is far below its history", $"{known.Evidence.Doubt}. Check the clients. The size is not reduced while this lasts.")
        : null;

    public async Task<LoadEvidence> ReadAsync(CancellationToken cancellation)
    {
        var (state, live, now) = (fleet.State, intake.Live, clock.GetUtcNow());
        if (live is null || live.Segments != state.Map.SegmentCount)
        {
            return new LoadEvidence(0, double.NaN, 0) { Unmeasured = "The cluster", Unreported = "The cluster" };
        }

        var (cpu, bytes) = (live.Now(LoadMetric.Cpu), live.Now(LoadMetric.DataBytes));
        var primaries = state.Map.Owners.Index().GroupBy(owner => state.LeaderOf(owner.Item), owner => owner.Index)
            .Select(led => (Node: state.Find(led.Key), HasGaps: led.Any(segment => float.IsNaN(cpu[segment] + bytes[segment]))))
            .Where(primary => primary.Node is not null).ToList();
        var capacity = state.Nodes.Select(node => (double)node.Member.Capacity.CpuMillicores).Where(limit => limit > 0)
            .DefaultIfEmpty(UnlimitedMillicores).Min();
        var past = await UsualAsync(now, cancellation);
        var evidence = new LoadEvidence(Total(cpu), past.Millicores, NoiseShare * capacity)
        {
            LookBack = past.LookBack,
            Unmeasured = primaries.Find(p => p.HasGaps || p.Node is not { IsServing: true, RefusesPolls: false }).Node?.Member.Name,
            Unreported = primaries.Find(p => p is { HasGaps: true, Node.IsServing: true } && live.UseOf(p.Node.Id) is null)
                .Node?.Member.Name,
        };
        if (evidence.IsFarBelowHistory)
        {
            evidence = evidence.During(await calendar.EventsAsync(cancellation), now);
        }

        low = evidence is { IsFarBelowHistory: true, IsHoliday: false } ? new LowLoad(low?.Since ?? now, evidence) : null;
        return evidence;
    }

    private static double Total(float[] column) => column.Where(float.IsFinite).Sum(value => (double)value);

    // The lowest load of the two hours around this one counts, so that a peak that is late is no outage.
    private async Task<UsualLoad> UsualAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        var key = (Hour: now.AddTicks(-(now.UtcTicks % Hour.Ticks)), Sources: history.ReadSourcesVersion());
        if (usual is { } known && known.Key == key)
        {
            return known;
        }

        var baseline = await totals.BaselineAsync(now, await calendar.EventsAsync(cancellation), cancellation);
        var from = key.Hour - (Hour / 2);
        var lowest = baseline?.LowestIn(from, from + (2 * Hour)) ?? double.NaN;
        return usual = new UsualLoad(key, lowest, new LookBack(baseline?.LongBursts() ?? []));
    }

    private sealed record UsualLoad((DateTimeOffset Hour, long Sources) Key, double Millicores, LookBack LookBack);

    private sealed record LowLoad(DateTimeOffset Since, LoadEvidence Evidence);
}
