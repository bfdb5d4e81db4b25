using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>
/// The weighted scenarios of each subject: the present, the forecast with its events, and the last seven days. A scenario weighs the same
/// on all subjects, or merely shifting an overload would seem to save harm.
/// </summary>
internal sealed class Demand
{
    /// <summary>Measured load is expected to last this many times its age.</summary>
    private const double Lifetime = 2;

    /// <summary>Work without a key, such as a SCAN or an export, is routine for this many seconds.</summary>
    private const double KeylessGraceSeconds = 300;

    /// <summary>The same for disk and network traffic, such as a snapshot's.</summary>
    private const double TrafficGraceSeconds = 60;

    /// <summary>The share of their length for which predicted steps count. Newer forecasts will show the later ones differently.</summary>
    private const double NearForecast = 0.25, LaterForecast = 0.05;

    /// <summary>The same for the past. An overload that came on a single day counts half.</summary>
    private const double Recurrence = 0.06;

    private readonly Evaluation placement;
    private readonly PlanningInput input;
    private readonly PlanningOptions options;
    private readonly PresentLoad present;
    private readonly Evaluation? foreseen;
    private readonly double patience;
    private readonly double leastBase;
    private readonly double tolerance;
    private readonly double trust;
    private readonly Lazy<double[]> pastWeights;
    private readonly Dictionary<int, LoadField> likelyLoads = [];

    /// <param name="isPlanned">
    /// A plan that exists is being judged. Load just under a limit then still counts, so that noise does not withdraw the plan.
    /// </param>
    public Demand(Evaluation placement, PlanningOptions options, bool isPlanned)
    {
        (this.placement, input, this.options, present) = (placement, placement.Model.Input, options, new PresentLoad(placement));
        var board = input.Scores;
        tolerance = isPlanned ? 1 - options.Hysteresis : 1;
        patience = isPlanned ? 0 : PassingLoad.PatienceSeconds(placement, present.Served);
        leastBase = board.Members.Where(node => node is { Alive: true, TakesLoad: true }).Min(node => (double?)node.BaseMillicores) ?? 0;
        trust = board.Shards.Sum(shard => shard.Confidence * (shard.Peak + 1e-9)) / board.Shards.Sum(shard => shard.Peak + 1e-9);
        pastWeights = new(() => PastWeights(input.History!));
        if (board.Reactive is null && !input.IsUrgent)
        {
            foreseen = board.Foreseen is { } own ? Evaluation.Of(input with { Scores = board with { Outlook = own.Value } }) : placement;
        }
    }

    /// <summary>The first set is what is served now.</summary>
    public List<ScenarioSet> Of(Subject subject)
    {
        if (subject.Resource == NodeResource.Memory)
        {
            // Memory does not fall by itself, so every step counts in full.
            var steps = subject.Field.Starts.Zip(subject.Field.Spans, (start, span) =>
                Within(subject, new(span.TotalSeconds, span.TotalMinutes) { Fixed = subject.Base, IsLater = start >= input.PlannedUntil },
                    1));
            return [ServedOf(subject), new(ScenarioKind.Forecast, subject.Field, [.. steps])];
        }

        return [.. new[] { ServedOf(subject), PresentOf(subject), ForecastOf(subject), HistoryOf(subject) }.OfType<ScenarioSet>()];
    }

    private Scenario Within(Subject subject, Scenario scenario, double trigger, bool isReason = true) =>
        scenario with { Trigger = tolerance * trigger, IsReason = isReason && placement.Model.MayOffload(subject) };

    private ScenarioSet ServedOf(Subject subject)
    {
        var passing = subject is { IsNode: true, Resource: null } ? placement.Model.Members[subject.Owner].PassingMillicores : 0;
        var served = new Scenario(0, 0) { Fixed = subject.Base + passing };
        return new(ScenarioKind.Served, subject.Resource is null ? present.Served : subject.Field, [served]);
    }

    private ScenarioSet PresentOf(Subject subject)
    {
        var assumed = input.Scores.Outlook.MeasuredLasts;
        var age = input.Episodes?.Of(subject.Name, subject.Resource)?.Seconds ?? 0;
        if (input.Episodes is null || subject.Resource is not null)
        {
            var seconds = input.Episodes is null ? assumed.TotalSeconds : Lifetime * Math.Max(0, age - TrafficGraceSeconds);
            var scenario = new Scenario(seconds, assumed.TotalMinutes) { Fixed = subject.Base };
            var field = input.IsUrgent && subject.Resource is null ? present.Layers : subject.Field;
            return new(ScenarioKind.Present, field, [Within(subject, scenario, 1)]);
        }

        // A subject within its limit keeps its present load, however young that is: a move must not count on room that is gone.
        var loads = LoadsOf(subject, present.Layers);
        var isCalm = subject.Base + loads[0] <= tolerance * subject.Limit;
        var countsFrom = patience > 0 && HasImmovableSegment(subject) ? Math.Max(patience, PassingLoad.FewestSeconds) : patience;
        var layers = present.Ages.Select((period, k) =>
        {
            var weight = Lifetime * Math.Max(0, period.To - Math.Max(period.From, countsFrom));
            var lasted = Math.Clamp((age - KeylessGraceSeconds - period.From) / (period.To - period.From), 0, 1);
            var keyless = double.Lerp(StandingBase(subject), subject.Base, lasted);
            var scenario = new Scenario(weight, 0) { Fixed = isCalm ? subject.Base + loads[0] - loads[k] : keyless };
            return Within(subject, scenario, PlanLimits.Hot, isReason: !isCalm);
        }).ToArray();

        // The end of a surprise is unknown, so a plan's benefit counts it as an hour.
        var first = Math.Max(0, Array.FindIndex(layers, layer => layer.Weight > 0));
        layers[first] = layers[first] with { Minutes = assumed.TotalMinutes };
        return new(ScenarioKind.Present, present.Layers, layers);
    }

    // What every node has, or this one has had for long. Only that says something about the coming hours.
    private double StandingBase(Subject subject) => subject is { IsNode: true, Resource: null }
        ? Math.Max(Math.Min(leastBase, subject.Base), subject.Base - placement.Model.Members[subject.Owner].RecentMillicores)
        : subject.Base;

    // A segment that would fill any other node is like work without a key: moving all else away pays only if it is no passing hot key.
    private bool HasImmovableSegment(Subject subject)
    {
        if (placement.Model.NodeOf(subject) is not { IsSaturated: true } saturated)
        {
            return false;
        }

        var mostRoom = placement.Model.Resources.Select(node => node[0])
            .Where(cpu => cpu.IsLimited && placement.Model.Members[cpu.Owner] is { TakesLoad: true } other && other != saturated)
            .Max(cpu => (double?)(PlanLimits.Full * cpu.Capacity) - cpu.Base - LoadsOf(cpu, present.Served)[0]);
        var largest = placement.CarriedBy(subject).Max(held => (double?)present.Layers.Means(held.Role, held.Segment)[0]);
        return largest > mostRoom && largest > saturated.Member.Capacity.CpuMillicores / 2;
    }

    private ScenarioSet? ForecastOf(Subject subject)
    {
        var own = subject.IsNode
            ? foreseen?.Model.Resources[subject.Owner].FirstOrDefault(other => other.Resource == subject.Resource)
            : foreseen?.Model.Subjects[subject.Index];
        if (foreseen is null || own is null)
        {
            return null;
        }

        var confidence = subject.IsNode ? input.Scores.Nodes[subject.Owner].Confidence : input.Scores.Shards[subject.Owner].Confidence;

        // The less a forecast is trusted, the further over the limit it has to be.
        var doubt = 1 + (PlanLimits.Far * (1 - trust));
        var steps = own.Field.Starts.Take(own.Field.StepsBefore(input.Until)).Select((start, k) =>
        {
            var (mean, span) = (foreseen.SumOf(own).Mean(k), own.Field.Spans[k]);
            var share = options.SoonFirst && start >= input.Now + Planner.Near ? LaterForecast : NearForecast;
            var scenario = new Scenario(share * trust * span.TotalSeconds, span.TotalMinutes)
            {
                Fixed = StandingBase(subject),
                IsLater = start >= input.PlannedUntil,
            };
            return Within(subject, scenario, Math.Max(doubt, mean > subject.Limit ? 1 : PlanLimits.Hot), confidence >= input.MinConfidence);
        });
        var resource = own.IsNode ? Array.IndexOf(foreseen.Model.Resources[own.Owner], own) : 0;
        if (!likelyLoads.TryGetValue(resource, out var likely))
        {
            likelyLoads[resource] = likely = LikelyLoad.Of(foreseen, resource);
        }

        return new(ScenarioKind.Forecast, likely, [.. steps]);
    }

    private ScenarioSet? HistoryOf(Subject subject)
    {
        if (subject.Resource is not null || input.IsUrgent || input.History is not { } history)
        {
            return null;
        }

        // Without slot statistics, the history was divided among the slots by their key counts.
        var isReason = input.HasEnoughHistory(options) && input.Until == DateTimeOffset.MaxValue
            && placement.Model.NodeOf(subject)?.Split == LoadSplit.Counters;
        var keyless = Math.Min(leastBase, subject.Base);
        var periods = history.Starts.Select((start, k) => Within(
            subject, new Scenario(pastWeights.Value[k], history.SpanMinutes[k]) { Fixed = keyless }, PlanLimits.Hot,
            isReason && start >= input.DismissedAt));
        return new(ScenarioKind.History, history, [.. periods]);
    }

    private double[] PastWeights(LoadField history)
    {
        var (once, again) = (new HashSet<int>(), new HashSet<int>());
        foreach (var subject in placement.Model.Subjects.Where(subject => subject is { IsLimited: true, Resource: null }))
        {
            var (loads, limit) = (LoadsOf(subject, history), (PlanLimits.Hot * subject.Limit) - Math.Min(leastBase, subject.Base));
            var over = Enumerable.Range(0, loads.Length).Where(k => loads[k] > limit).ToList();
            (over.DistinctBy(k => (input.Now - history.Starts[k]).Days).Count() > 1 ? again : once).UnionWith(over);
        }

        once.ExceptWith(again);
        return [.. history.Spans.Select((span, k) => span.TotalSeconds * (once.Contains(k) ? Recurrence / 2 : Recurrence))];
    }

    private float[] LoadsOf(Subject subject, LoadField field)
    {
        var loads = new float[field.StepCount];
        foreach (var (segment, role) in placement.CarriedBy(subject))
        {
            Exposure.Add(loads, field.Means(role, segment), 1);
        }

        return loads;
    }
}
