using System.Globalization;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Demo;

/// <summary>The second part of the story where the cluster can be resized: a sale during the day's second peak. Pure.</summary>
/// <param name="PeakHour">The hour of the first peak.</param>
internal sealed record DemoSale(DateTimeOffset PeakHour)
{
    public const string Name = "Sale (demo)";

    private const double Factor = 2.5;

    private static readonly TimeSpan Length = TimeSpan.FromHours(3);

    /// <summary>How long after the sale the tour waits for a decision on the scale-in.</summary>
    private static readonly TimeSpan Epilogue = TimeSpan.FromHours(8);

    public DateTimeOffset AnnouncedAt => PeakHour.AddHours(3.5);

    public EventInput Event => new(
        Name, string.Create(CultureInfo.InvariantCulture, $"once {From.UtcDateTime:yyyy-MM-dd HH:mm}"), Length.TotalMinutes, "UTC", "all",
        Factor);

    private DateTimeOffset From => PeakHour.AddHours(11);

    public double FactorAt(DateTimeOffset at) => at >= From && at < From + Length ? Factor : 1;

    public DemoProgress Of(IEnumerable<PlanSummary> plans, DateTimeOffset now)
    {
        // A scale-in before the end of the sale only corrects the size, and is not the story's last step.
        var latest = plans.Where(plan => plan.Resize is not null && plan.MadeAt >= AnnouncedAt)
            .Where(plan => plan.Resize!.Change > 0 || now >= From + Length)
            .Where(plan => plan.State is not (PlanState.Expired or PlanState.Stale)).MaxBy(plan => plan.MadeAt);
        var stage = (latest?.State, Grows: latest?.Resize!.Change > 0) switch
        {
            (PlanState.Approved or PlanState.Running, _) => DemoStage.Resizing,
            _ when now >= From + Length + Epilogue => DemoStage.Ended,
            (null, _) when now < From => DemoStage.SaleAnnounced,
            (PlanState.Scheduled, _) => DemoStage.ResizeScheduled,
            (PlanState.Proposed, true) when now < From => DemoStage.ScaleOutWaiting,
            (PlanState.Proposed, false) => DemoStage.ScaleInWaiting,
            (PlanState.Done, true) => DemoStage.ScaledOut,
            _ => DemoStage.Ended,
        };
        return new DemoProgress(stage, latest?.Id, From);
    }
}
