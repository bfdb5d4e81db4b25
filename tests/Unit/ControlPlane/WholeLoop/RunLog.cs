using System.Text;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>What an operator could have observed in a run. Utilisation is offered load over capacity, so it can exceed 100 %.</summary>
internal sealed partial class RunLog(int nodes)
{
    private readonly Dictionary<string, PlanSummary> plans = [];
    private readonly Dictionary<string, double> startedAt = [];
    private readonly Dictionary<string, (double Minute, string Text)> alerts = [];
    private readonly SortedDictionary<int, MinuteRow> minutes = [];
    private readonly Dictionary<int, List<ShardId>> visits = [];
    private readonly double[] waitSeconds = new double[nodes];

    /// <summary>Seconds in which any node was offered more than its capacity.</summary>
    public double SaturatedSeconds { get; private set; }

    public double[] SaturatedSecondsByNode { get; } = new double[nodes];

    /// <summary>The longest time that one node stayed saturated, less the time in which data were being copied.</summary>
    public double LongestWaitSeconds { get; private set; }

    /// <summary>The highest peak that was ever predicted for each node.</summary>
    public double[] PredictedPeaks { get; } = new double[nodes];

    /// <summary>The busiest node's utilisation without noise, at the start of the run.</summary>
    public double WorstAtStart { get; set; }

    /// <summary>The same at the end.</summary>
    public double WorstAtEnd { get; set; }

    public IEnumerable<int> MovedSegments => visits.Where(visit => visit.Value.Count > 1).Select(visit => visit.Key);

    /// <summary>The segments that came back to a shard which they had left.</summary>
    public IEnumerable<int> ReturnedSegments => visits.Where(v => v.Value.Distinct().Count() < v.Value.Count).Select(v => v.Key);

    /// <summary>Every result of the planner in its last state, oldest first, including those that the store has since dropped.</summary>
    public IEnumerable<PlanSummary> Results => plans.Values.OrderBy(p => p.MadeAt);

    /// <summary>The results that have actions, whether or not they ran.</summary>
    public IEnumerable<PlanSummary> Proposed => Results.Where(p => p.Moves + p.Transfers + p.Replacements > 0);

    /// <summary>The most results without a plan that were ever listed at once.</summary>
    public int MostNothingToDo { get; private set; }

    public int Executed => startedAt.Count;

    /// <summary>Each alert when it first appeared.</summary>
    public IEnumerable<(double Minute, string Text)> Alerts => alerts.Values;

    public string Figures =>
        $"{SaturatedSeconds:0.#} s saturated, {Executed} plans executed of {Proposed.Count()} proposed, {alerts.Count} alerts, "
        + $"predicted peak {PredictedPeaks.Max():0%}, worst node {WorstAtStart:0%} -> {WorstAtEnd:0%}";

    public void AddLoad(double minute, double seconds, double[] utilisation, bool isCopying)
    {
        var row = RowOf((int)Math.Floor(minute));
        for (var node = 0; node < utilisation.Length; node++)
        {
            row.Offered[node] += utilisation[node] * seconds / 60;
            SaturatedSecondsByNode[node] += utilisation[node] > 1 ? seconds : 0;
            waitSeconds[node] = utilisation[node] > 1 ? waitSeconds[node] + (isCopying ? 0 : seconds) : 0;
            LongestWaitSeconds = Math.Max(LongestWaitSeconds, waitSeconds[node]);
        }

        var saturated = utilisation.Max() > 1 ? seconds : 0;
        row.SaturatedSeconds += saturated;
        SaturatedSeconds += saturated;
    }

    public void AddOwners(IEnumerable<ShardId> owners)
    {
        foreach (var (segment, owner) in owners.Index())
        {
            var shards = visits.GetValueOrDefault(segment) ?? (visits[segment] = [owner]);
            if (shards[^1] != owner)
            {
                shards.Add(owner);
            }
        }
    }

    public void AddPlans(double minute, IReadOnlyList<PlanSummary> listed)
    {
        MostNothingToDo = Math.Max(MostNothingToDo, listed.Count(plan => plan.State == PlanState.NothingToDo));
        foreach (var plan in listed)
        {
            plans[plan.Id] = plan;
            if (plan.State is PlanState.Running or PlanState.Done or PlanState.Halted or PlanState.Failed)
            {
                startedAt.TryAdd(plan.Id, minute);
            }
        }
    }

    public void AddView(double minute, double[] predictedPeaks, IEnumerable<NeedsYou> shown)
    {
        RowOf((int)Math.Ceiling(minute) - 1).Predicted = predictedPeaks;
        for (var node = 0; node < predictedPeaks.Length; node++)
        {
            PredictedPeaks[node] = double.MaxNumber(PredictedPeaks[node], predictedPeaks[node]);
        }

        // A title or a detail may contain a figure that changes with every report.
        foreach (var alert in shown)
        {
            var text = $"{alert.Title}. {alert.Detail}";
            alerts.TryAdd(Number().Replace(text, ""), (minute, text));
        }
    }

    public override string ToString()
    {
        var text = new StringBuilder().AppendLine($"Plans (minute 0 is {Scenario.Zero:HH:mm}):");
        string? previous = null;
        foreach (var plan in Results)
        {
            var started = startedAt.TryGetValue(plan.Id, out var at) ? $" started {at:0.00}," : "";
            var line = plan.State == PlanState.NothingToDo
                ? $"NothingToDo: {plan.Reason} {plan.Sizing}"
                : $"{plan.State} ({plan.Kind}),{started} {plan.MovesDone}/{plan.Moves} moves, {plan.Transfers} transfers: {plan.Reason} "
                    + $"{plan.Sizing} [{plan.Drift ?? plan.Held ?? plan.PolicyVerdict}] {plan.Promise?.Verdict}";
            if (line != previous)
            {
                text.AppendLine($"{Scenario.MinuteOf(plan.MadeAt),8:0.00}  {line}");
            }

            previous = line;
        }

        text.AppendLine("Alerts:");
        foreach (var (minute, alert) in Alerts)
        {
            text.AppendLine($"{minute,8:0.00}  {alert}");
        }

        text.AppendLine("  minute  offered % per node | predicted peak %  | seconds saturated");
        foreach (var (minute, row) in minutes)
        {
            text.AppendLine($"{minute,8}  {Percents(row.Offered)} |{Percents(row.Predicted)} | {row.SaturatedSeconds:0.#}");
        }

        return text.ToString();
    }

    [GeneratedRegex(@"\b\d+\b")]
    private static partial Regex Number();

    private static string Percents(double[] ratios) => string.Concat(ratios.Select(ratio => $"{100 * ratio,6:0}"));

    private MinuteRow RowOf(int minute) => minutes.GetValueOrDefault(minute) ?? (minutes[minute] = new MinuteRow(nodes));

    private sealed class MinuteRow(int nodes)
    {
        public double[] Offered { get; } = new double[nodes];

        public double[] Predicted { get; set; } = [];

        public double SaturatedSeconds { get; set; }
    }
}
