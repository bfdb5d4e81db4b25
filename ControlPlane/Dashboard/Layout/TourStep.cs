using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>One step of the demo's guided tour.</summary>
/// <param name="Targets">The <c>data-tour</c> values of the elements to highlight, separated by spaces.</param>
/// <param name="Link">The page that shows the step, if it is not the current one.</param>
internal sealed record TourStep(int Number, string Title, string Text, string Targets, (string Label, string Url)? Link = null)
{
    /// <summary>The number of steps. Only the demo on Valkey goes on to a resize.</summary>
    public static int CountOf(bool resizes) => resizes ? 9 : 6;

    /// <summary>The step to show; null when the tour is over.</summary>
    /// <param name="path">The current page, relative to the console's base.</param>
    /// <param name="peak">The time of the first peak, formatted for the viewer.</param>
    /// <param name="canRollBack">Whether the cluster has a rollback window.</param>
    public static TourStep? Of(DemoProgress progress, string path, string peak, bool canRollBack)
    {
        var plan = Urls.Plan(progress.Plan ?? "");

        // A plan's page also answers to a prefix of its id.
        var onPlan = path.StartsWith(Urls.Plans + "/", StringComparison.Ordinal) && plan.StartsWith(path, StringComparison.Ordinal);
        (string, string)? ToPlan(string label) => onPlan ? null : (label, plan);
        var rollback = canRollBack ? " Each move can be rolled back for up to a minute." : "";
        return progress.Stage switch
        {
            DemoStage.Preparing => new(1, "Learning the load", "The first forecast follows in under a minute.", ""),
            DemoStage.PlanWaiting when !onPlan => new(
                1, "An overload is predicted",
                $"Ticket shops peak in the hour from {peak}, and pizza shops later. The clock is slowed until you decide.",
                "hot-spot plan", ToPlan("Review the plan")),
            DemoStage.PlanWaiting => new(
                2, "Approve the plan", "The chart shows the predicted load without and with it.", "reason approve"),
            DemoStage.Scheduled => new(
                3, "The plan is scheduled", "Its moves start at the time that you chose.", "", ToPlan("Open the plan")),
            DemoStage.Migrating => new(
                3, "Data is moving", "Clients keep reading and writing." + rollback, "migrations",
                path == Urls.Migrations ? null : ("Watch the migrations", Urls.Migrations)),
            DemoStage.AwaitingPeak => new(
                4, "The peak is coming", $"The clock is at full speed, and load peaks in the hour from {peak}.", "reason outcome",
                ToPlan("Watch the peak")),
            DemoStage.AtPeak => new(
                4, "The peak is here", "The ticket shops are busy, and the plan has spread their load.", "reason outcome",
                ToPlan("Watch the peak")),
            DemoStage.PeakPassed => new(
                5, "The peak has passed", "Compare the measured load with what it would have been without the plan.", "outcome",
                ToPlan("See the result")),
            DemoStage.Comparing => new(
                6, "Compare with reacting", "Replay the past week with predictive planning, reactive planning and no moves.", "",
                path == Urls.WhatIf ? null : ("Open What if", Urls.WhatIf)),
            DemoStage.SaleAnnounced => new(
                6, "A sale is announced", $"It starts at {peak}. The next forecast includes it.", "",
                path == Urls.Capacity ? null : ("See the capacity", Urls.Capacity)),
            DemoStage.ScaleOutWaiting => new(
                7, "A scale-out is proposed", $"It adds primaries for the sale at {peak}. The clock is slowed until you decide.",
                "plan reason approve", ToPlan("Review the plan")),
            DemoStage.ResizeScheduled => new(
                8, "The resize is scheduled", "Its servers start no earlier than they have to.", "", ToPlan("Open the plan")),
            DemoStage.Resizing => new(
                8, "The cluster is being resized", "Clients keep reading and writing.", "", ToPlan("Follow its steps")),
            DemoStage.ScaledOut => new(
                8, "The new primaries carry load", $"The sale is at {peak}. After it, a plan removes them again.", "",
                path == Urls.Capacity ? null : ("See the capacity", Urls.Capacity)),
            DemoStage.ScaleInWaiting => new(
                9, "A scale-in is proposed", "It drains the added primaries, and stops them.", "plan reason approve",
                ToPlan("Review the plan")),
            _ => null,
        };
    }
}
