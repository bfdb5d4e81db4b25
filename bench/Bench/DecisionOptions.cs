using System.CommandLine;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Bench;

/// <summary>Options of the benchmark decision.</summary>
internal sealed record DecisionOptions
{
    public string Data { get; private init; } = "";

    /// <summary>Sets that have seasons.</summary>
    public string[] Seasonal { get; private init; } = ["kpi5m", "energy1h", "people1h"];

    /// <summary>Sets that have none.</summary>
    public string[] Other { get; private init; } = ["tweets5m", "bitbrains5m"];

    public int Nodes { get; private init; } = 8;

    public int Segments { get; private init; } = 128;

    public int Seed { get; init; } = 1;

    /// <summary>Clusters that are built and added up.</summary>
    public int Clusters { get; private init; } = 3;

    /// <summary>Days that are replayed.</summary>
    public int Days { get; private init; } = 14;

    /// <summary>Days before them that are known.</summary>
    public int Known { get; private init; } = 7;

    /// <summary>Minutes between two forecasts, and between two plans that rest on them.</summary>
    public int ForecastMinutes { get; private init; } = 15;

    /// <summary>Data of a node, GB: with the planner's copy rate it takes an hour and a half to send them.</summary>
    public double NodeGigabytes { get; private init; } = 64;

    /// <summary>
    /// Utilisation of every node in the fleet's 99th percentile of load, were it spread evenly: capacities follow from it. Where perfect foresight leaves too much, nodes get larger,
    /// 5 % at a time.
    /// </summary>
    public double EvenPeak { get; private init; } = 0.68;

    /// <summary>The sharding threshold as a ratio of a node's capacity; as a simulated fleet has it.</summary>
    public double Threshold { get; private init; } = ScoringOptions.SuitableThreshold(1000, DecisionCluster.ShardsPerNode, new ScoringOptions().ComfortZone) / 1000;

    /// <summary>Budget of one search of the planner, of all policies alike: moves looked at.</summary>
    public int Evaluations { get; private init; } = new PlanningOptions().MaxEvaluations;

    /// <summary>Quantile that predictions are planned for.</summary>
    public double Quantile { get; private init; } = new ScoringOptions().Quantile;

    /// <summary>How far ahead predictions are planned for, hours: the setting of the scores.</summary>
    public double HorizonHours { get; private init; } = new ScoringOptions().HorizonHours;

    /// <summary>The planner's hysteresis, of all policies alike.</summary>
    public double Hysteresis { get; private init; } = new PlanningOptions().Hysteresis;

    /// <summary>Largest standard deviation of the nodes' loads that is decided on, as a ratio of the loads; 0: any. As the product is set by default.</summary>
    public double MostVague { get; private init; } = new ScoringOptions().MostVague;

    /// <summary>How much segments differ in weight: standard deviation of its logarithm.</summary>
    public double Spread { get; private init; } = 0.5;

    /// <summary>
    /// Series are cut off at so many times their mean. Some have far larger bursts: no move helps against those, and nodes that bear them are so large that nothing is ever
    /// over a limit, under any policy.
    /// </summary>
    public double LargestBurst { get; private init; } = 10;

    /// <summary>Whether leadership is steered, by all policies alike, each on what it knows.</summary>
    public bool Steers { get; private init; } = true;

    /// <summary>The command.</summary>
    /// <param name="run">Runs it; the exit code.</param>
    public static Command Command(Func<DecisionOptions, int> run)
    {
        var usual = new DecisionOptions();
        var data = Given.Data("Folder of the series");
        var sets = Given.Text("--sets", string.Join(',', usual.Seasonal), "Sets that have seasons; empty: without them");
        var others = Given.Text("--other-sets", string.Join(',', usual.Other), "Sets that have none; empty: without them");
        var nodes = Given.Whole("--nodes", usual.Nodes, "Nodes of the cluster", least: 2);
        var segments = Given.Whole("--segments", usual.Segments, "Segments of the cluster");
        var seed = Given.Whole("--seed", usual.Seed, "Which clusters are built from the series", least: 0);
        var clusters = Given.Whole("--clusters", usual.Clusters, "Clusters that are built, and added up");
        var days = Given.Whole("--days", usual.Days, "Days that are replayed");
        var known = Given.Whole("--known", usual.Known, "Days before them that are known");
        var minutes = Given.Whole("--forecast-minutes", usual.ForecastMinutes, "Minutes between two forecasts, and between two plans that rest on them");
        var gigabytes = Given.Number("--node-gb", usual.NodeGigabytes, "Data of a node, GB");
        var peak = Given.Number("--even-peak", usual.EvenPeak, "Utilisation of every node in the fleet's 99th percentile of load, were it spread evenly", least: 0.01, most: 1);
        var threshold = Given.Number("--threshold", usual.Threshold, "Sharding threshold, as a ratio of a node's capacity", least: 0.01, most: 1);
        var evaluations = Given.Whole("--evaluations", usual.Evaluations, "Moves that one search of the planner looks at, of all policies alike");
        var quantile = Given.Number("--quantile", usual.Quantile, "Quantile of the predicted load that is planned for", most: 1);
        var horizon = Given.Number("--horizon-hours", usual.HorizonHours, "Hours that are planned ahead");
        var hysteresis = Given.Number("--hysteresis", usual.Hysteresis, "The planner's hysteresis, of all policies alike");
        var vague = Given.Number("--most-vague", usual.MostVague, "Largest standard deviation of the nodes' loads that is decided on, as a ratio of the loads; 0: any");
        var spread = Given.Number("--spread", usual.Spread, "How much segments differ in weight: standard deviation of its logarithm");
        var burst = Given.Number("--largest-burst", usual.LargestBurst, "Series are cut off at so many times their mean", least: 1);
        var unsteered = new Option<bool>("--no-steering") { Description = "No policy steers leadership: the planner alone" };
        var command = new Command("decision", "What deciding ahead is worth: clusters from real series under four policies.")
        {
            data, sets, others, nodes, segments, seed, clusters, days, known, minutes, gigabytes, peak, threshold, evaluations, quantile, horizon, hysteresis, vague, spread, burst, unsteered,
        };
        command.SetAction(given => run(new DecisionOptions
        {
            Data = given.GetValue(data)!.FullName,
            Seasonal = Names(given.GetValue(sets)!),
            Other = Names(given.GetValue(others)!),
            Nodes = given.GetValue(nodes),
            Segments = given.GetValue(segments),
            Seed = given.GetValue(seed),
            Clusters = given.GetValue(clusters),
            Days = given.GetValue(days),
            Known = given.GetValue(known),
            ForecastMinutes = given.GetValue(minutes),
            NodeGigabytes = given.GetValue(gigabytes),
            EvenPeak = given.GetValue(peak),
            Threshold = given.GetValue(threshold),
            Evaluations = given.GetValue(evaluations),
            Quantile = given.GetValue(quantile),
            HorizonHours = given.GetValue(horizon),
            Hysteresis = given.GetValue(hysteresis),
            MostVague = given.GetValue(vague),
            Spread = given.GetValue(spread),
            LargestBurst = given.GetValue(burst),
            Steers = !given.GetValue(unsteered),
        }));
        return command;
    }

    private static string[] Names(string list) => list.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
