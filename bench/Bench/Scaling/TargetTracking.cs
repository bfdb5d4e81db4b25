using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Bench;

/// <summary>What a policy cost on one series.</summary>
/// <param name="Servers">The mean of the servers that were paid for.</param>
/// <param name="OverloadMinutes">Minutes in which a primary was offered more than 90 % of its capacity.</param>
internal readonly record struct ScaleResult(double Servers, double OverloadMinutes, double ResizesPerDay)
{
    public static ScaleResult Of(IReadOnlyList<ScalingMinute> minutes, int resizes) => new(
        minutes.Average(minute => minute.Servers), minutes.Count(minute => minute.IsOverloaded), resizes * 1440.0 / minutes.Count);

    public static ScaleResult Mean(IReadOnlyList<ScaleResult> all) =>
        new(all.Average(r => r.Servers), all.Average(r => r.OverloadMinutes), all.Average(r => r.ResizesPerDay));
}

/// <summary>
/// The policies without a forecast. In their favour, slots are always balanced by load, and new primaries carry all their load halfway
/// through the copy.
/// </summary>
internal sealed class TargetTracking(ScaleSeries series)
{
    // ElastiCache's rule: the alarms of target tracking, its smallest scale-out, and its default cooldown.
    private const int HighMinutes = 3, LowMinutes = 15, CooldownMinutes = 10;
    private const double LowRatio = 0.75, MinGrowth = 1.2;
    private const int MinPrimaries = 3, MaxPrimaries = 32;
    private const int EarlyMinutes = 30;

    private readonly double[][] loads =
        [.. Enumerable.Range(0, series.Days * 288).Select(step => series.Setup.Load(series.Setup.Start.AddMinutes((5 * step) + 1)))];

    private readonly Dictionary<int, int[]> placements = [];

    public ScaleResult Fixed() => ScaleResult.Of(
        [.. Enumerable.Range(0, series.Days * 1440).Select(
            minute => new ScalingMinute(default, ScaleSeries.FixedPrimaries, Utilisation(minute, ScaleSeries.FixedPrimaries).Max()))], 0);

    /// <param name="target">The average CPU to track, as a ratio.</param>
    /// <param name="looksBack">It also sizes for the load of a day and of a week ago, half an hour early.</param>
    public ScaleResult Track(double target, bool looksBack)
    {
        var (minutes, averages, resizes) = (new List<ScalingMinute>(), new List<double>(), 0);
        var (serving, wanted, paid) = (series.Setup.Primaries, series.Setup.Primaries, series.Setup.Primaries);
        var (switchAt, doneAt, shrinksFrom) = (0.0, 0.0, 0.0);
        for (var minute = 0; minute < series.Days * 1440; minute++)
        {
            (serving, paid) = (minute >= switchAt ? wanted : serving, minute >= doneAt ? wanted : paid);
            var use = Utilisation(minute, serving);
            minutes.Add(new ScalingMinute(default, paid, use.Max()));
            averages.Add(use.Average(ratio => Math.Min(1, ratio)));

            bool Lasts(int length, Func<double, bool> alarm) => averages.Count >= length && averages.TakeLast(length).All(alarm);
            var tracking = (int)Math.Ceiling(serving * averages[^1] / target);
            var size = Math.Clamp(
                Lasts(HighMinutes, cpu => cpu > target) ? Math.Max(tracking, (int)Math.Ceiling(MinGrowth * serving))
                : minute >= shrinksFrom && Lasts(LowMinutes, cpu => cpu < LowRatio * target) ? tracking : serving,
                looksBack ? Math.Clamp(SizeOfThePast(minute, target), MinPrimaries, MaxPrimaries) : MinPrimaries, MaxPrimaries);
            if (minute >= doneAt && size != serving)
            {
                var (start, copy) =
                    (minute + 1 + (size > serving ? series.Setup.Provisioning.TotalMinutes : 0), CopyMinutes(serving, size));
                (wanted, paid, resizes) = (size, Math.Max(size, serving), resizes + 1);
                (switchAt, doneAt, shrinksFrom) = (start + (copy / 2), start + copy, start + copy + CooldownMinutes);
            }
        }

        return ScaleResult.Of(minutes, resizes);
    }

    private int SizeOfThePast(int minute, double target)
    {
        var load = Enumerable.Range(minute / 5, (EarlyMinutes / 5) + 1)
            .Max(step => Math.Max(series.TotalAt(step - 288), series.TotalAt(step - (7 * 288))));
        return (int)Math.Ceiling(load / ((target * ScalingSetup.Millicores) - SimulatedLoad.BaseMillicores));
    }

    // At the rate limits that the product's own moves have.
    private double CopyMinutes(int from, int to)
    {
        var (limits, change) = (MigrationLimits.Default, Math.Abs(to - from));
        var bytes = series.Setup.Gigabytes * 1e9 * change / Math.Max(from, to);
        return bytes / Math.Min(limits.ClusterBytesPerSecond, change * limits.NodeBytesPerSecond) / 60;
    }

    private double[] Utilisation(int minute, int primaries)
    {
        var owners = placements.GetValueOrDefault(primaries) ?? (placements[primaries] = ScalingSetup.Balance(series.Shares, primaries));
        var use = Enumerable.Repeat(SimulatedLoad.BaseMillicores / ScalingSetup.Millicores, primaries).ToArray();
        foreach (var (segment, load) in loads[minute / 5].Index())
        {
            use[owners[segment]] += load / ScalingSetup.Millicores;
        }

        return use;
    }
}
