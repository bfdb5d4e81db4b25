using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>What the button of a step does.</summary>
internal enum TourAction
{
    Open,
    Approve,
    Finish,
}

/// <summary>One step of the demo's guided tour.</summary>
/// <param name="Targets">The <c>data-tour</c> values of the elements to highlight, separated by spaces.</param>
/// <param name="Url">The page that <see cref="TourAction.Open"/> opens.</param>
internal sealed record TourStep(int Number, string Title, string Text, string Targets, string Button, string? Url = null)
{
    public const int Count = 5;

    public TourAction Action { get; init; }

    /// <summary>The step to show; null when the tour is over.</summary>
    /// <param name="path">The current page, relative to the console's base.</param>
    /// <param name="opening">The time at which the sale opens, formatted for the viewer.</param>
    public static TourStep? Of(DemoProgress progress, string path, string opening)
    {
        var plan = Urls.Plan(progress.Plan ?? "");

        // A plan's page also answers to a prefix of its id.
        var onPlan = path.StartsWith(Urls.Plans + "/", StringComparison.Ordinal) && plan.StartsWith(path, StringComparison.Ordinal);
        var (label, url) = onPlan ? ("See the migrations", Urls.Migrations) : ("Watch the plan", plan);
        return progress.Stage switch
        {
            DemoStage.Preparing => new(
                1, "Learning eight days of load", "The first forecast takes a few seconds.", "",
                path == Urls.Fleet ? "Open the overview" : "Meet the nodes", path == Urls.Fleet ? Urls.Overview : Urls.Fleet),
            DemoStage.PlanWaiting when !onPlan => new(
                1, $"A ticket sale opens at {opening}", "It fills one node from its first minute, when it is too late to move data.",
                "hot-spot", "Review the plan", plan),
            DemoStage.PlanWaiting => new(
                2, "The plan spreads the ticket shops", "The chart shows the forecast without and with it.", "reason", "Approve now")
            {
                Action = TourAction.Approve,
            },
            DemoStage.Scheduled => new(3, "The plan is scheduled", "Its moves start at the time that you chose.", "", "Start it now")
            {
                Action = TourAction.Approve,
            },
            DemoStage.Migrating => new(3, "Data is moving", "Clients keep reading and writing.", "migrations", label, url),
            DemoStage.AwaitingSale => new(3, "The data has moved", $"The clock runs ahead to {opening}.", "reason", label, url),
            DemoStage.SaleOpen => new(3, "The sale is open", "The nodes report their load.", "reason", label, url),
            DemoStage.Measured when path == Urls.Heatmap => new(
                5, "The same sale, before and after the plan", "Yesterday it fell on one row. Today the rows share it.", "", "End the tour")
            {
                Action = TourAction.Finish,
            },
            DemoStage.Measured => new(
                4, "The result is in", "The plan's chart compares the measured load with what it would have been.", "outcome",
                onPlan ? "See it on the heatmap" : "See the result", onPlan ? HeatmapAround(progress.OpensAt!.Value) : plan),
            _ => null,
        };
    }

    private static string HeatmapAround(DateTimeOffset opening) =>
        $"{Urls.Heatmap}?t0={opening.AddHours(-28).ToUnixTimeMilliseconds()}&t1={opening.AddHours(6).ToUnixTimeMilliseconds()}";
}
