using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>Turns a placement into a plan with its figures and findings.</summary>
/// <param name="steps">The steps that were planned for.</param>
internal sealed class PlanReport(Evaluation after, int steps, PlanningOptions options)
{
    private readonly Evaluation before = after.Baseline;
    private readonly ClusterModel model = after.Model;
    private readonly PlanningInput input = after.Model.Input;

    /// <inheritdoc cref="Diagnosis.Overloads"/>
    public IReadOnlyList<PlanFinding> Overloads { get; } = Diagnosis.Overloads(after, steps);

    /// <param name="revise">Replaces the cause that the outlook gives an action.</param>
    /// <param name="findings">Replace the overloads of the outlook.</param>
    public PlanningResult WithPlan(
        string kind, Schedule schedule, Func<Change, ActionCause, ActionCause>? revise = null, IReadOnlyList<PlanFinding>? findings = null)
    {
        List<Change> transfers = [.. after.Changes.Where(change => change.IsTransfer)];
        List<Change> moves = [.. after.Changes.Where(change => !change.IsTransfer)];

        // A move that makes room goes first. Moves between the same shards are adjacent, because they are copied together.
        var targets = moves.Select(move => move.To).ToHashSet();
        moves = [.. moves.OrderBy(move => (schedule.Starts[move], !targets.Contains(move.From), move.From, move.To, move.Item))];
        var rules = new PlacementRules(model, options);
        var groups = new PlanClumps([.. input.Links, .. Bound(moves, rules)]).Number(moves);
        var plan = new Plan(
            kind, input.Now, model.Map.Epoch, "",
            [
                .. moves.Select((move, i) => new Move(
                    i + 1, new SegmentId((ushort)move.Item), ShardIdOf(move.From), ShardIdOf(move.To),
                    input.Scores.Segments[move.Item].Peak,
                    input.SegmentBytes[move.Item], "", input.Scores.Reactive is null ? schedule.Starts[move] : null,
                    groups[i] > 0 ? groups[i] : null)),
            ],
            Preconditions(moves, transfers),
            [
                .. transfers.Select((transfer, i) => new LeaderTransfer(
                    moves.Count + i + 1, ShardIdOf(transfer.Item), NodeIdOf(transfer.From), NodeIdOf(transfer.To),
                    after.Peak(model.Subjects[transfer.Item], steps), "",
                    schedule.Starts[transfer] > input.Now ? schedule.Starts[transfer] : null)),
            ]);
        List<Change> actions = [.. moves, .. transfers];
        revise ??= (_, cause) => cause;
        var causes = actions.Select(action => revise(action, CauseOf(action, actions, rules)));
        return Result(plan, schedule, findings ?? Overloads) with { Causes = [.. causes] };
    }

    /// <param name="attempt">The best placement that the search found.</param>
    public PlanningResult WithoutPlan(Evaluation attempt)
    {
        var result = Result(null, null, Overloads);
        var isHot = before.HotSpots(steps).Any(subject => Diagnosis.IsAsked(before, subject))
            && result.Findings.Any(finding => finding.Kind != FindingKind.Risk);
        return result with
        {
            Findings = result.Findings.Count > 0 || Diagnosis.Busiest(before, steps) is not { } busiest ? result.Findings : [busiest],
            HasFullCaches = model.Members.Zip(input.Scores.Nodes)
                .Any(node => node is ({ IsPrimary: true, Evicts: true, MayEvictBytes: 0 }, { MemoryHeadroomBytes: <= 0 })),
            NoPlan = isHot ? (attempt.Changes.IsEmpty ? NoPlan.NoMoveHelps : NoPlan.BenefitTooSmall)
                : result.Findings.Count > 0 ? NoPlan.Unlikely : NoPlan.NoOverload,
        };
    }

    /// <summary>Of the hot shards that the plan offloads, weighted by their peaks; of all shards without a plan.</summary>
    public double Confidence(bool trustsMeasured)
    {
        var sources = after.Changes.Select(change => change.IsTransfer ? change.Item : change.From).Distinct().ToList();
        var hot = sources.FindAll(shard => model.SubjectsOf(shard).Any(subject => before.IsHot(subject, steps)));
        var judged = new[] { hot, sources, [.. Enumerable.Range(0, model.ShardCount)] }.FirstOrDefault(shards => shards.Count > 0);

        // An overload that is measured needs no forecast to be believed.
        bool IsMeasured(int shard) => model.SubjectsOf(shard).Any(subject => input.Scores.OverNow.Contains(subject.Name));
        double Of(int shard) => trustsMeasured && IsMeasured(shard) ? 1 : input.Scores.Shards[shard].Confidence;
        double Weight(int shard) => input.Scores.Shards[shard].Peak + 1e-9;
        return judged is null ? 0 : judged.Sum(shard => Of(shard) * Weight(shard)) / judged.Sum(Weight);
    }

    private PlanningResult Result(Plan? plan, Schedule? schedule, IReadOnlyList<PlanFinding> findings)
    {
        // Only the load scores show a risk. All other figures are of the likely load.
        var with = findings is [{ Kind: FindingKind.Risk }, ..] ? after : after.WithoutMargin;
        var without = with.Baseline;
        var end = steps < model.Field.StepCount ? model.Field.Starts[steps] : (DateTimeOffset?)null;
        var figures = new PlanFigures(
            plan?.Moves.Length ?? 0, plan?.Moves.Sum(move => move.Bytes) ?? 0, Benefit.Imbalance(without, steps),
            Benefit.Imbalance(with, steps),
            Benefit.MinutesOver(without, steps), Benefit.MinutesOver(with, steps), Benefit.Minutes(after, steps),
            Confidence(trustsMeasured: true),
            schedule is null ? findings.Min(finding => (DateTimeOffset?)finding.At) : schedule.Deadline, schedule?.LatestStart,
            schedule?.Starts.Values.Min());
        var shards = model.Subjects.Take(model.ShardCount)
            .Select(s => new ShardEffect(ShardIdOf(s.Owner), without.Peak(s, steps), with.Peak(s, steps)));
        var nodes = model.Resources.Select(resources => EffectOn(resources, with));
        var ahead = end ?? (input.Scores.Reactive is null ? input.Now + Planner.Near : input.Now + model.Field.Spans[0]);
        return new PlanningResult(plan, input.Scores.Reactive, figures, [.. shards], [.. nodes])
        {
            Findings = findings,
            PlannedUntil = end,
            Basis = new PlanBasis(ahead - input.Now, input.AnswersMeasuredLoad)
            {
                IsUrgent = input.IsUrgent, IsRequested = input.Episodes is null, IsNear = input.PlannedUntil < DateTimeOffset.MaxValue,
            },
        };
    }

    private NodeRatioEffect EffectOn(Subject[] resources, Evaluation shown)
    {
        (double, double) Ratios(Subject subject) => subject.Capacity > 0
            ? (shown.Baseline.Peak(subject, steps) / subject.Capacity, shown.Peak(subject, steps) / subject.Capacity)
            : (double.NaN, double.NaN);

        var (without, with) = Ratios(resources[0]);
        return new NodeRatioEffect(NodeIdOf(resources[0].Owner), without, with)
        {
            Memory = Array.Find(resources, subject => subject.Resource == NodeResource.Memory) is { } memory ? Ratios(memory) : null,
            Capacity = resources[0].Capacity,
        };
    }

    private ActionCause CauseOf(Change action, List<Change> actions, PlacementRules rules)
    {
        // A follower of both shards keeps its load. Of a shard and its node that are equally urgent, the node says more.
        LoadRole RoleOf(Subject subject) => action.IsTransfer ? LoadRole.Lead : before.RoleOf(subject, action.From);
        bool IsOffloaded(Subject subject) => RoleOf(subject) == LoadRole.Lead || !model.Holders[action.To].Contains(subject.Owner);
        var source = model.SourcesOf(action).Where(s => s.IsLimited && IsOffloaded(s)).DefaultIfEmpty(model.SourcesOf(action).First())
            .MaxBy(s => (after.Peak(s, steps) < before.Peak(s, steps), before.Peak(s, steps) / s.Limit, s.IsNode))!;
        var step = before.PeakStep(source, steps);
        var load = (action.IsTransfer ? after.SegmentsOf(action.Item) : [action.Item])
            .Sum(segment => source.Field.Means(RoleOf(source), segment)[step]);
        var leader = action.IsTransfer ? action.To : after.LeaderOf(action.To);
        var target = source.IsNode && leader >= 0
            ? Array.Find(model.Resources[leader], s => s.Resource == source.Resource)!
            : model.Subjects[action.To];
        var other = before.Peak(source, steps) > source.Limit
            ? -1
            : actions.FindIndex(a => a.IsTransfer == action.IsTransfer && a.To == action.From);
        return new ActionCause(
            Diagnosis.Of(after, source, steps), before.SumOf(source).Mean(step) is > 0 and var total ? load / total : 0,
            Diagnosis.Of(after, target, steps), other >= 0 ? other + 1 : null,
            action.IsTransfer ? null : rules.BundleOf(action.Item)?.Constraint)
        {
            Choice = after.Choices.GetValueOrDefault(action),
        };
    }

    // The peaks are those of the whole horizon, because later checks compare them with the newest ones.
    private PlanPreconditions Preconditions(List<Change> moves, List<Change> transfers)
    {
        int[] shards =
            [.. moves.SelectMany(m => new[] { m.From, m.To }).Concat(transfers.Select(t => t.Item)).Distinct().OrderBy(ShardIdOf)];
        var nodes = moves.SelectMany(move => model.Holders[move.To].Append(before.LeaderOf(move.From)))
            .Concat(transfers.SelectMany(transfer => new[] { transfer.From, transfer.To }));
        return new PlanPreconditions(
            [.. shards.Select(ShardIdOf)],
            [.. nodes.Where(node => node >= 0).Select(NodeIdOf).Where(model.Alive.Contains).Distinct().Order()],
            options.ForecastTolerance, [.. shards.Select(shard => before.Scores(model.Subjects[shard]).Max())],
            input.Scores.ThresholdMillicores);
    }

    private static IEnumerable<SegmentLink> Bound(List<Change> moves, PlacementRules rules) =>
        moves.Select(move => (move.Item, First: rules.UnitOf(move.Item)[0])).Where(pair => pair.Item != pair.First)
            .Select(pair => new SegmentLink(new SegmentId((ushort)pair.First), new SegmentId((ushort)pair.Item), double.MaxValue));

    private ShardId ShardIdOf(int shard) => model.Map.Shards[shard].Id;

    private NodeId NodeIdOf(int node) => model.Members[node].Member.Id;
}
