using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>The moving mean and the baseline of a slot's load. Both stay with the slot through failovers and moves.</summary>
internal class SlotMean
{
    public SlotLoad Load { get; set; }

    public Baseline? Usual { get; set; }
}

/// <summary>Updates the means of one primary's slots, and sums them. Not safe for concurrent use.</summary>
/// <param name="meanSeconds">The time constant of the means.</param>
internal sealed class SlotMeans(double meanSeconds)
{
    /// <summary>After a longer gap, as on a primary that has been a replica, one reading must not replace the baselines.</summary>
    private const double MaxSeconds = 60;

    private long? countedUntil;

    /// <summary>The usual load of all its slots, as a ratio of their present load; null while they have none.</summary>
    public Baseline? Relative { get; private set; }

    /// <param name="hasCounters">The server counts the load of each slot.</param>
    public void Take(LoadReport report, List<(SlotMean Mean, SlotLoad Reading)> slots, bool hasCounters)
    {
        var end = report.BucketUnixMs + report.BucketMs;
        var seconds = Math.Clamp((end - countedUntil ?? report.BucketMs) / 1000.0, 0.001, MaxSeconds);
        var (whole, now) = (report.Status.Use.CpuMillicores, DateTimeOffset.FromUnixTimeMilliseconds(end));
        var weight = 1 - Math.Exp(-seconds / meanSeconds);
        if (Baseline.HasJumped(slots.Select(slot => (slot.Mean.Load.Millicores, slot.Reading.Millicores)), whole))
        {
            weight = Math.Max(weight, Baseline.JumpWeight);
        }

        // A better division of the load does not change how much of it is usual.
        var (usual, read) = (UsualOf(slots), slots.Sum(slot => slot.Reading.Millicores));
        var usualRatio = hasCounters && usual > 0 && read > 0 ? usual / read : 1;
        foreach (var (mean, reading) in slots)
        {
            // The first division is its own baseline. A slot that appears later had no load before.
            if (report.Polled!.IsResplit || (countedUntil is null && mean.Usual is null))
            {
                (mean.Load, mean.Usual) = (reading, new Baseline(usualRatio * reading.Millicores));
                continue;
            }

            mean.Load = reading with { Millicores = double.Lerp(mean.Load.Millicores, reading.Millicores, weight) };
            var present = Present(mean.Load.Millicores, reading.Millicores, whole);
            mean.Usual = mean.Usual.GetValueOrDefault().After(present, whole, seconds, now, isPartOfRise: Relative?.Since is not null);
        }

        var load = slots.Sum(slot => slot.Mean.Load.Millicores);
        var total = new Baseline(UsualOf(slots), Relative?.Since).After(load, whole, seconds: 0, now);
        Relative = load > 0 ? total with { Usual = total.Usual / load } : null;
        countedUntil = end;
    }

    private static double UsualOf(List<(SlotMean Mean, SlotLoad Reading)> slots) => slots.Sum(slot => slot.Mean.Usual?.Usual ?? 0);

    // The mean takes a minute to forget a load that has ended, which must not outrank one that has just begun.
    // A light slot often has no request in a reading, which is no end.
    private static double Present(double mean, double reading, double whole) =>
        mean > Baseline.LeastShare * whole && reading < mean / 4 ? reading : mean;
}
