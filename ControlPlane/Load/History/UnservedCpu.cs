using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// The CPU demand that a saturated leader is assumed not to have served. Its frames exist only for saturated time, and cover no
/// seconds of their own: added to the CPU frame of the same time, they turn measured load into demand.
/// </summary>
internal static class UnservedCpu
{
    /// <summary>Persisted. Not a named member, because REST and the pages offer every member as a metric.</summary>
    public const LoadMetric Metric = (LoadMetric)9;

    /// <summary>Marks the segments that the slice's node leads as saturated.</summary>
    public static void AddTo(LoadSlice slice)
    {
        foreach (var (segment, cpu) in (slice.Metrics.GetValueOrDefault(LoadMetric.Cpu) ?? []).Where(s => s.Value.Covers))
        {
            slice.Add(Metric, segment, cpu.Rate * (Saturation.DemandFactor - 1), covers: false);
        }
    }
}
