using System.CommandLine;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>"status": the cluster's health, also as the exit code.</summary>
internal static class StatusCommand
{
    private const int MaxHotSpots = 5;

    public static Command Create(Func<CommandHost> host)
    {
        var verb = new Verb(
            "status", $"Shows the cluster's health. Exit code 0: ok; {ExitCodes.Degraded}: degraded; {ExitCodes.Down}: down.", host);
        var wait = new WaitOptions("the control plane responds and the status is ok");
        wait.AddTo(verb.Command);
        return verb.Runs(run => wait.IsRequested(run.Parsed) ? run.WaitAsync(wait, () => PollAsync(run)) : ShowAsync(run));
    }

    private static async Task<int> ShowAsync(Invocation run)
    {
        var json = await run.GetAsync("cluster");
        var cluster = json.Read<ClusterSummary>();
        var (exitCode, color) = cluster.Status switch
        {
            ClusterStatus.Ok => (ExitCodes.Ok, Color.Green),
            ClusterStatus.Degraded => (ExitCodes.Degraded, Color.Yellow),
            _ => (ExitCodes.Down, Color.Red),
        };
        var hot = run.Print.IsJson ? [] : await HotSpotsAsync(run, cluster.Now);
        run.Print.Result(json, () => run.Print.Fields(
        [
            ("Cluster", cluster.Name + (cluster.Simulated ? " (simulated)" : "")),
            ("Status", new Cell(Show.Word(cluster.Status), color)),
            ("Cause", cluster.StatusReason),
            ("Nodes down", cluster.NodesDown),
            ("Shards unavailable", cluster.ShardsUnavailable),
            ("Shards under-replicated", cluster.ShardsUnderReplicated),
            ("Client p99", double.IsFinite(cluster.ClientP99Ms) ? $"{Show.Number(cluster.ClientP99Ms)} ms" : null),
            ("Skew", BalanceText.Of(cluster.Skew)),
            ("Rebalancing", cluster.Halted ? new Cell($"paused by {cluster.HaltedBy}", Color.Yellow)
                : cluster.AdviceOnly is { } why ? $"advice only. {why}" : "enabled"),
            ("Migrations", $"{cluster.MovesRunning} running, {cluster.MovesWaiting} queued"),
            ("Plans to approve", cluster.PlansWaiting),
            ("Planning", cluster.PlanningReactive is { } cause
                ? $"from current load: {cause}"
                : $"from the forecast{(cluster.YoungForecast is { } young ? $". {young}" : "")}"),
            ("History", cluster.HistoryEstimated),
            ("Time", cluster.Now),
            .. hot.Select(text => ("Hot spot", new Cell(text, Color.Yellow))),
            .. cluster.OpenIncidents.Select(title => ("Incident", new Cell(title, Color.Yellow))),
            .. cluster.Alerts.Select(alert => ("Alert", new Cell($"{alert.Title}. {alert.Detail}", Color.Yellow))),
        ]));
        return exitCode;
    }

    private static async Task<List<string>> HotSpotsAsync(Invocation run, DateTimeOffset now)
    {
        try
        {
            var heat = new HotSpots((await run.GetAsync("nodes")).Read<NodeRow[]>(), (await run.GetAsync("shards")).Read<ShardRow[]>());
            return [.. heat.Hot.Take(MaxHotSpots).Select(new HotSpotText(now, at => $"{(Cell)at}").Overload)];
        }
        catch (RemoteException e)
        {
            // The status and its exit code must not depend on the key's other scopes.
            run.Print.Note($"The hot spots are left out. {e.Message}");
            return [];
        }
    }

    private static async Task<WaitState> PollAsync(Invocation run)
    {
        var json = await run.GetAsync("cluster");
        var cluster = json.Read<ClusterSummary>();
        var isOk = cluster.Status == ClusterStatus.Ok;
        var item = new WaitItem("Status", $"{Show.Word(cluster.Status)}. {cluster.StatusReason}".TrimEnd(' ', '.'), isOk ? 1 : 0);
        return new WaitState([item], json, isOk ? ExitCodes.Ok : null, $"Cluster {cluster.Name} is ok.");
    }
}
