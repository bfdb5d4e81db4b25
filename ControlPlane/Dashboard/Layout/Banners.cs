using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>A line under the bar. Tone is "err", "warn" or "accent".</summary>
/// <param name="IsImport">Its link leads to the imports instead of the doctor.</param>
internal sealed record Banner(string Tone, string Title, string Text, bool IsImport = false);

/// <summary>What the line under the bar says, worst first.</summary>
internal static class Banners
{
    /// <summary>An election takes about a second, and a new cluster begins with one: that long nobody is alarmed.</summary>
    public static readonly TimeSpan Election = TimeSpan.FromSeconds(5);

    // Real time. Where a day passes in minutes a forecast is hours old before the next one can be ready, and nobody has to look after it.
    private static readonly TimeSpan Making = TimeSpan.FromMinutes(2);

    /// <summary>Whether the newest forecast is older than two intervals, and than it takes to make one.</summary>
    /// <param name="forecastEvery">Model time between two forecasts.</param>
    public static bool IsStale(ClusterSummary summary, TimeSpan forecastEvery) =>
        summary.Now - summary.ForecastAt is { } age && age > 2 * forecastEvery && age > summary.ClockFactor * Making;

    /// <summary>Lasting limits of the cluster. Each has its own line, so that a passing banner does not hide it.</summary>
    public static IEnumerable<Banner> Standing(ClusterSummary summary)
    {
        if (summary.LoadEstimated is { } estimated)
        {
            yield return new Banner("warn", "Load is estimated.", Show.Sentence(estimated));
        }

        if (summary.HistoryEstimated is { } history)
        {
            yield return new Banner("accent", "Estimated history.", history, IsImport: true);
        }

        if (summary.AdviceOnly is { } advice)
        {
            yield return new Banner("accent", "Watch only.", Show.Sentence(advice));
        }
    }

    /// <summary>The banners of this moment; none when all is well.</summary>
    /// <param name="leaderless">How long the meta group has had no leader.</param>
    /// <param name="forecastEvery">Model time between two forecasts.</param>
    public static IReadOnlyList<Banner> Of(ClusterSummary summary, DisplayZone zone, TimeSpan leaderless, TimeSpan forecastEvery)
    {
        var banners = new List<Banner>();
        var hasPrimaries = summary.Capabilities.HasPrimaries;
        if (summary.StartingUntil is { } until)
        {
            var deadline = $"{zone.Clock(until)}{(summary.ClockFactor == 1 ? "" : " real time")}";
            banners.Add(new Banner("accent", "The cluster is starting.", $"It counts as down if it does not serve by {deadline}."));
        }
        else if (summary.ClusterId.Length == 0)
        {
            banners.Add(!hasPrimaries ? new Banner("accent", "Waiting for nodes.", "A new cluster is bootstrapped as soon as enough nodes have joined.")
                : summary.Alerts is [var first, ..] ? new Banner("err", "Not connected to the cluster.", first.Detail)
                : new Banner("warn", "Not connected to the cluster.", "Retrying."));
        }
        else if (summary.Status == ClusterStatus.Down)
        {
            banners.Add(new Banner("err", "The cluster is down.", $"{summary.StatusReason} {(summary.Alerts is [var cause, ..] && hasPrimaries ? cause.Detail : "")}".TrimEnd()));
        }

        if (summary.Halted)
        {
            var paused = summary.Capabilities.RetainsCopies ? summary.MovesRunning : 0;
            var counts = paused + summary.MovesWaiting == 0 ? "" : $" Migrations: {paused} paused, {summary.MovesWaiting} queued.";
            banners.Add(new Banner("err", $"Rebalancing paused{(summary.HaltedBy.Length > 0 ? " by " + summary.HaltedBy : "")}.", $"No plan or migration starts until it is resumed.{counts}"));
        }

        if (!hasPrimaries && summary.Reachable && summary.MetaLeader.Length == 0 && leaderless >= Election)
        {
            banners.Add(new Banner("err", "The meta group has no leader.", "No migration can start, commit or be cancelled until a majority of its replicas is up."));
        }

        if (summary.Status == ClusterStatus.Degraded)
        {
            banners.Add(new Banner("warn", "The cluster is degraded.", summary.StatusReason));
        }

        if (summary.PlanningReactive is { } why)
        {
            // Every new cluster starts without a forecast, so that is no warning.
            banners.Add(summary.ForecastAt is null ? new Banner("accent", "No forecast yet.", "Planning uses current load.")
                : new Banner("warn", "Planning uses current load.", Show.Sentence(why) + "."));
        }
        else if (IsStale(summary, forecastEvery))
        {
            banners.Add(new Banner("warn", $"The forecast is {Show.Duration(summary.Now - summary.ForecastAt!.Value)} old.", $"It should be renewed every {Show.Duration(forecastEvery)}. Plans use it until then."));
        }
        else if (summary.YoungForecast is { } young)
        {
            banners.Add(new Banner("accent", "Little history.", young));
        }

        if (!summary.Capabilities.ServesClients)
        {
            banners.Add(new Banner("accent", "Simulated cluster.", $"No real nodes or data. {Clock(summary, zone)}"));
        }

        return banners;
    }

    private static string Clock(ClusterSummary summary, DisplayZone zone) =>
        $"Model time is {zone.Full(summary.Now)}{(summary.ClockFactor == 1 ? "" : $", running at {Show.Number(summary.ClockFactor)}× speed")}.";
}
