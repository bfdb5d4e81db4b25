using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Home;

/// <summary>One thing that a new cluster has to come to before the console can say what will be hot.</summary>
/// <param name="Name">"Forecast".</param>
/// <param name="Detail">What there is, or what it waits for.</param>
internal sealed record FirstStep(string Name, bool Done, string Detail)
{
    /// <summary>All of them, in the order in which they come. A cluster that has come to all needs no list.</summary>
    /// <param name="operations">Of all clients in a second; NaN unknown.</param>
    /// <param name="learnt">Part of the segments whose history is learnt, 0..1.</param>
    /// <param name="looked">The planner has looked: there is a plan, or an entry that says why there is none.</param>
    public static IReadOnlyList<FirstStep> Of(ClusterSummary summary, int nodes, double operations, double learnt, bool looked)
    {
        var (founded, forecast, loaded) = (summary.ClusterId.Length > 0 && nodes > 0, summary.ForecastAt is not null, operations > 0);
        var polled = summary.Capabilities.HasPrimaries;
        loaded |= polled && founded;
        return
        [
            new("Nodes", founded, founded ? $"{Show.Of(nodes, "node")} up" : polled ? "waiting for a server to respond" : "waiting for the first nodes to join"),
            new("Load", loaded || forecast, loaded && polled ? "polled from the servers" : loaded ? $"{Show.Rate(operations, "ops/s")} now" : forecast ? "history available" : "connect a client or import a query log"),
            new("Forecast", forecast, forecast ? "renewed every few minutes" : learnt < 1 ? $"training on the history, {Show.Percent(learnt)} done" : "needs a few minutes of load"),
            new("Planning", looked, looked ? "the planner runs after each forecast" : "uses current load until the first forecast"),
        ];
    }
}
