using System.Globalization;
using System.Text;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Unit.ControlPlane.Core.Planning.Simulation;

namespace ShardConsole.Bench;

/// <summary>One cluster of the benchmark decision: finds how large its nodes have to be, and replays it under each policy. Tells its progress on standard error.</summary>
internal sealed class DecisionReplay
{
    // Perfect foresight finds the size of the nodes in several tries, and needs no better plans for that.
    private const int SizingEvaluations = 3000;

    // The fleet begins as slots are dealt out, with nodes that are full before anybody can act: the first hour is not judged. What is copied in it counts.
    private static readonly TimeSpan RunIn = TimeSpan.FromHours(1);

    // The target of the answers' 99th percentile is what it is at the edge of the comfort zone.
    private static readonly PaperOptions Paper = new() { Queue = new QueueModel { TargetMs = new QueueModel().P99Ms(new PaperOptions().ComfortZone) } };

    private readonly DecisionOptions options;
    private readonly string name;
    private readonly DecisionCluster made;
    private readonly PaperLoads minutes;
    private readonly DateTimeOffset from;
    private readonly PlanningOptions planning;

    // What perfect foresight may leave of the violations of no moves: next to nothing where load has seasons, so that what is left is due to deciding and not to want of room.
    private readonly double mostLeft;

    /// <inheritdoc cref="DecisionCluster.Of"/>
    public DecisionReplay(DecisionOptions options, string[] sets, bool seasonal)
    {
        this.options = options;
        name = $"{string.Join(", ", sets)}, seed {options.Seed}";
        made = DecisionCluster.Of(options, sets, seasonal);
        minutes = made.Loads.Finer(5);
        from = minutes.Start.AddDays(options.Known);
        planning = new PlanningOptions { MaxEvaluations = options.Evaluations, ExactAssignments = 0, Hysteresis = options.Hysteresis };
        mostLeft = seasonal ? 0.001 : 0.05;
    }

    /// <summary>What each policy leaves, and that as a table.</summary>
    public (DecisionOutcome Outcome, string Table) Run()
    {
        var (evenPeak, none, foresight) = Size();
        var cluster = made.Sized(evenPeak).Cluster;
        var scoring = ScoringOf(cluster);
        var reactive = Play(cluster, "reactive", new ControlReplay(scoring, planning, 60, null) { Steers = options.Steers });
        var forecasts = new DecisionForecasts(made, from, TimeSpan.FromMinutes(options.ForecastMinutes));
        var predictive = Play(cluster, "predictive", new ControlReplay(scoring, planning, 60 * options.ForecastMinutes, m => forecasts.Of(m.Now)) { Steers = options.Steers });

        var c = CultureInfo.InvariantCulture;
        var table = new StringBuilder()
            .Append(c, $"\n{name}: {made.Series} series, {options.Segments} segments on {options.Nodes} nodes of {CapacityOf(cluster)} mcore ")
            .AppendLine(c, $"({100 * evenPeak:0} % used when the fleet's 99th percentile is spread evenly), {options.Days} days,")
            .AppendLine(c, $"sharding threshold {scoring.ThresholdMillicores:0} mcore, p99 over {Paper.Queue.TargetMs:0.0} ms above {100 * Paper.Queue.LargestUtilisation:0.0} %")
            .AppendLine("policy         violation min   overload node-min   peak   peak/mean   transfers   moves   reversed        GB   copying h");
        foreach (var (policy, r) in new[] { ("no moves", none), ("reactive", reactive), ("predictive", predictive), ("foresight", foresight) })
        {
            table.Append(c, $"{policy,-12}{r.ViolationMinutes,16:0}{r.OverloadNodeMinutes,20:0}{r.Peak,7:0.00}{r.Peak / r.Mean,12:0.00}")
                .AppendLine(c, $"{r.Transfers,12}{r.Done,8}{r.Reversed,11}{r.BytesMoved / 1e9,10:0.0}{r.CopyingMinutes / 60,12:0.0}");
        }

        return (new DecisionOutcome(none, reactive, predictive, foresight), table.ToString());
    }

    private static int CapacityOf(PaperCluster cluster) => cluster.Members[0].Capacity.CpuMillicores;

    // The smallest nodes, in steps of 5 %, with which perfect foresight leaves little enough.
    private (double EvenPeak, PaperResult NoMoves, PaperResult Foresight) Size()
    {
        var sizing = planning with { MaxEvaluations = Math.Min(SizingEvaluations, planning.MaxEvaluations) };
        for (var evenPeak = options.EvenPeak; ; evenPeak *= 0.95)
        {
            var cluster = made.Sized(evenPeak).Cluster;
            var none = Play(cluster, "no moves", new NoMovesPolicy());
            var tooMany = none.ViolationMinutes > 0 ? mostLeft * none.ViolationMinutes : double.PositiveInfinity;
            var foresight = Play(cluster, "foresight", new ControlReplay(ScoringOf(cluster), sizing, 3600, Foresight.Along(minutes)) { Steers = options.Steers }, tooMany);
            if (foresight.ViolationMinutes < tooMany)
            {
                return (evenPeak, none, foresight);
            }
        }
    }

    private ScoringOptions ScoringOf(PaperCluster cluster) => new()
    {
        ThresholdMillicores = Math.Round(options.Threshold * CapacityOf(cluster)), ComfortZone = Paper.ComfortZone, Quantile = options.Quantile,
        HorizonHours = options.HorizonHours, MostVague = options.MostVague, ForecastMaxAgeMinutes = options.ForecastMinutes + 15,
    };

    /// <param name="tooMany">Violation minutes at which the replay is given up.</param>
    private PaperResult Play(PaperCluster cluster, string policyName, IPaperPolicy policy, double tooMany = double.PositiveInfinity)
    {
        var run = new PaperRun(cluster, minutes, policy, Paper, from, minutes.End, 60);
        var first = Until(RunIn);
        var all = first;
        for (var hour = 1; hour <= 24 * options.Days && all.ViolationMinutes - first.ViolationMinutes < tooMany; hour++)
        {
            all = Until(TimeSpan.FromHours(hour));
            if (hour % 24 == 0 && policy is not NoMovesPolicy)
            {
                Console.Error.WriteLine($"{name}, {CapacityOf(cluster)} mcore a node: {policyName}, day {hour / 24} of {options.Days}");
            }
        }

        return all with { ViolationMinutes = all.ViolationMinutes - first.ViolationMinutes, OverloadNodeMinutes = all.OverloadNodeMinutes - first.OverloadNodeMinutes };

        PaperResult Until(TimeSpan elapsed)
        {
            while (run.Progress < elapsed / (minutes.End - from) && run.Step())
            {
            }

            return run.Result();
        }
    }
}

/// <summary>What each policy made of one cluster.</summary>
internal sealed record DecisionOutcome(PaperResult NoMoves, PaperResult Reactive, PaperResult Predictive, PaperResult Foresight);
