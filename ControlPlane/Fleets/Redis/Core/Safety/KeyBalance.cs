using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>
/// Compares the keys that left a source with those on the target. The two counts are taken moments apart, and only what the servers
/// did in between can explain a difference. What is unknown explains none.
/// </summary>
internal static class KeyBalance
{
    /// <param name="report">Has a count of the source.</param>
    /// <param name="target">A count since the handover.</param>
    public static KeyVerification Of(JobReport report, KeyCount target)
    {
        var source = report.Source!;
        var onSource = report.WasHeldThroughout ? null : source.Activity?.Until(report.SourceAfter);
        var onTarget = report.TargetBefore?.Until(target.Activity);

        // The slots' statistics miss the commands of some scripts.
        if (target.AreSlotsIdle && onTarget is { Scripts: 0 })
        {
            onTarget = onTarget with { MostAdded = 0, MostRemoved = 0 };
        }

        var tolerance = new[] { onSource, onTarget }.OfType<KeyActivity>()
            .Sum(changes => target.Keys > source.Keys ? changes.MostAdded : changes.MostRemoved + changes.Expired + changes.Evicted);
        var difference = Math.Abs(target.Keys - source.Keys);
        return new KeyVerification(source.Keys, target.Keys, Math.Min(difference, tolerance))
        {
            HeldMs = report.WasHeldThroughout ? report.HeldMs : null,
        };
    }
}
