using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The sentences about capacity that the console, the command line and webhooks share.</summary>
internal static class CapacityText
{
    public static string Primaries(int count) => count == 1 ? "1 primary" : $"{count} primaries";

    public static string Of(CapacityLimit limit) => limit switch
    {
        CapacityLimit.Cpu => "CPU",
        CapacityLimit.ReplicaCpu => "the replicas' CPU",
        CapacityLimit.PastBurst => "a burst at that time a day or a week earlier",
        CapacityLimit.Disk => "disk I/O",
        CapacityLimit.HotSlot => "one hot slot",
        CapacityLimit.MissingEvidence => "missing evidence",
        CapacityLimit.Minimum => "the minimum size",
        _ => Show.Word(limit),
    };

    public static string Summary(CapacityReport report)
    {
        var (peak, most, fewest) = (report.Peak, report.PeakNeed, report.Needed.Min(report.NeedOf));
        var when = !report.HasForecast ? "at its measured load"
            : fewest == most ? "all day"
            : peak.At <= report.At ? "now" : $"at {Words.Time(peak.At, report.At)}";
        var trough = fewest < most ? $" The quietest hour needs {fewest}." : "";
        var placed = report.Needed.Max(hour => hour.Primaries) is var byLoad && byLoad < most
            ? $" That is for slots split by count; placed by load, {byLoad} would do." : "";
        var hot = !report.Needed.Any(hour => hour.LimitedBy == CapacityLimit.HotSlot) ? ""
            : $" One slot is too hot for any {report.Nouns.Primary}, and more {report.Nouns.Primaries} do not relieve it. "
                + (report.HotTenant is { } tenant ? $"The cause is {tenant}." : "Open a MONITOR window to name its tenant.");
        var needs = report.IsRisk ? ", enough for its likely load, but may need" : " and needs";
        return $"The cluster has {report.Nouns.Size(report.Present)}{needs} {most} {when}, limited by {Of(peak.LimitedBy)}."
            + placed + trough + hot;
    }

    public static string? UntilRebalanced(CapacityReport report) => report.UntilRebalanced is not { } spot ? null
        : $"The present size suffices only after slots have moved. Without that, {spot.Primary} reaches "
            + $"{Words.Percent(spot.Utilisation)} of its CPU {(spot.At > report.At ? $"at {Words.Time(spot.At, report.At)}" : "now")}.";

    public static string Of(PrimaryLoss loss, DateTimeOffset now) => loss.Outcome == LossOutcome.Unavailable
        ? $"No. If {loss.Primary} fails, its keys are unavailable, because no replica can take over."
        : !double.IsFinite(loss.Utilisation) ? "Yes. Every shard has a replica that can take over."
        : $"{(loss.Outcome == LossOutcome.Survives ? "Yes" : "No")}. If {loss.Primary} fails, its successor reaches "
            + $"{Words.Percent(loss.Utilisation)} of its CPU at {Words.Time(loss.At, now)}.";

    /// <param name="kind">"host" or "zone".</param>
    public static string Of(DomainLoss loss, string kind, DateTimeOffset now) => loss.Outcome == LossOutcome.Unavailable
        ? $"No. If {kind} {loss.Name} fails, keys are unavailable: it holds all copies of a shard, or too many to elect successors."
        : !double.IsFinite(loss.Utilisation) ? $"Yes. Every shard has a copy on another {kind}."
        : $"{(loss.Outcome == LossOutcome.Survives ? "Yes" : "No")}. If {kind} {loss.Name} fails, the busiest successor reaches "
            + $"{Words.Percent(loss.Utilisation)} of its CPU at {Words.Time(loss.At, now)}.";

    public static string Of(CapacitySavings savings, NodeNouns nouns) =>
        Show.Of((long)Math.Round(savings.ServerHours), $"{nouns.Server}-hour")
        + $"{(savings.Money is { } money ? $" ({Show.Ratio(money)})" : "")} in the last {Show.Of((savings.Hours + 12) / 24, "day")}: "
        + $"{Show.Number(savings.MeanPrimaries)} {nouns.Primaries} on average instead of {savings.FixedPrimaries}";

    /// <summary>"scale-out from 3 to 5".</summary>
    public static string Of(PlanResize resize) => $"scale-{(resize.Change > 0 ? "out" : "in")} from {resize.From} to {resize.To}";
}
