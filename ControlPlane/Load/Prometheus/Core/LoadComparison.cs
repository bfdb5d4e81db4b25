using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>Compares an imported history with the load that ShardConsole has measured last.</summary>
internal static class LoadComparison
{
    private const int Day = 86_400, SameMinutes = 15 * 60, SameTimeOfDay = 30 * 60;

    /// <summary>Loads differ widely if one is this many times the other, and they are more than a share of the capacity apart.</summary>
    private const double Factor = 2, MinShare = 0.1;

    /// <param name="measured">The last measured steps, ascending, each with the CPU of every shard.</param>
    public static IEnumerable<HistoryDoubt> Doubts(
        IReadOnlyList<ShardStep> history, IReadOnlyList<ShardStep> measured, WatchedCluster cluster)
    {
        if (measured is not [.., var latest])
        {
            yield break;
        }

        bool Differ(double one, double other) => Math.Max(one, other) > Factor * Math.Min(one, other)
            && Math.Abs(one - other) > MinShare * cluster.CapacityMillicores;

        var same = history.Where(step => step.At >= measured[0].At - SameMinutes && step.At <= latest.At).ToList();
        var earlier = history.Where(step => latest.At - step.At is > Day / 2 and var ago
            && (ago + SameTimeOfDay) % Day <= 2 * SameTimeOfDay).ToList();
        foreach (var (shard, primary) in cluster.Primaries.Index())
        {
            var now = latest.Values[LoadMetric.Cpu][shard];

            // Before a change of layout only the total is known, which is divided as it is today.
            double Of(ShardStep step) => step.Values[LoadMetric.Cpu] is var cpu && cpu.Length == cluster.Primaries.Count ? cpu[shard]
                : cpu.Sum() * now / Math.Max(1e-9, latest.Values[LoadMetric.Cpu].Sum());

            // The two sources average over different windows, so the closest pair has to differ.
            var (imported, own) = same.SelectMany(_ => measured, (step, other) => (Imported: Of(step), Own: Of(other)))
                .DefaultIfEmpty().MinBy(pair => Math.Abs(pair.Imported - pair.Own));
            if (Differ(imported, own))
            {
                yield return new HistoryDoubt(DoubtKind.OtherReading, primary, same.Count, imported, own);
            }
            else if (earlier.Count > 0 && Math.Clamp(now, earlier.Min(Of), earlier.Max(Of)) is var nearest && Differ(nearest, now))
            {
                yield return new HistoryDoubt(DoubtKind.OtherLevel, primary, earlier.Count, nearest, now);
            }
        }
    }
}
