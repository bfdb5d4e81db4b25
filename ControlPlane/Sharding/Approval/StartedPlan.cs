using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Steering;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>A stored plan as the check of its promise reads it. Times are model time.</summary>
/// <param name="Actions">Those that have started or ended.</param>
internal sealed record StartedPlan(StoredPlan Stored, IReadOnlyList<StartedPlan.Action> Actions)
{
    /// <summary>A plan's load has come when its segments carry this share of it. A saturated node's demand is overestimated more.</summary>
    private const double PredictedLoadShare = 0.5, MeasuredLoadShare = 0.4;

    public DateTimeOffset StartedAt => Stored.Log.First(entry => entry.State is PlanState.Running or PlanState.Done).At;

    public DateTimeOffset? EndedAt => Stored.Log.FirstOrDefault(entry => entry.State.IsEnded())?.At;

    /// <summary>Null unless the plan has started and promises a CPU load. Leader balancing promises only the next minutes.</summary>
    public static StartedPlan? Of(StoredPlan stored, ShardMap map)
    {
        var plan = stored.Plan;
        if (plan.Kind == SteeringPlanner.Kind || !stored.Log.Any(entry => entry.State is PlanState.Running or PlanState.Done)
            || !stored.Findings.Nodes.Any(node => node.After is not null) || plan.Moves.Length + plan.Transfers.Length == 0)
        {
            return null;
        }

        NodeId[] Holders(ShardId shard) => [.. map.Find(shard)?.Replicas ?? []];
        Action? ActionOf(int number, NodeId? source, NodeId[] nodes) =>
            stored.Moves.FirstOrDefault(row => row.Number == number) is { } row && (row.StartedAt ?? row.EndedAt) is not null
                ? new Action(source, row.StartedAt is not null || MoveOutcome.HasMoved(row.Outcome) ? nodes : [],
                    row.StartedAt, row.EndedAt)
                : null;

        var actions = plan.Moves.Select(m => ActionOf(m.Number, map.Find(m.From)?.PreferredLeader, [.. Holders(m.From), .. Holders(m.To)]))
            .Concat(plan.Transfers.Select(transfer => ActionOf(transfer.Number, transfer.From, [transfer.From, transfer.To])));
        return new StartedPlan(stored, [.. actions.OfType<Action>()]);
    }

    /// <summary>Whether its promise is being checked. A plan that ended before <paramref name="recent"/> unobserved never is.</summary>
    public bool IsOpen(DateTimeOffset recent) => Stored.Findings.Promise is { } state ? state.Costs is not null : !(EndedAt < recent);

    /// <param name="all">Includes this plan.</param>
    public PromiseState Next(IReadOnlyList<StartedPlan> all, PromiseSample sample)
    {
        var state = Stored.Findings.Promise ?? PromiseCheck.Begin(sample);
        var missed = state.Promise.Nodes.Where(node => node.Miss is not null).Select(node => node.Node).ToList();
        var reviewer = Later(all).Where(later => missed.Count > 0 && missed.TrueForAll(node => later.Actions.Any(a => a.Source == node)))
            .Select(later => later.Stored.ApprovedByPerson).FirstOrDefault(person => person is not null);
        return reviewer is not null ? PromiseCheck.Clear(state, sample.Now, reviewer) : PromiseCheck.Next(state, Terms(all), sample);
    }

    public IEnumerable<Restraint> Restraints(PromiseState state, IReadOnlyList<StartedPlan> all, PromiseSample sample)
    {
        if (state.Promise.Verdict == PromiseVerdict.Missed || state.Costs is null)
        {
            return state.Promise.Nodes.Where(node => state.Promise.HoldsPolicies && node.Miss is not null)
                .Select(node => new Restraint(node.Node, node.Name, Stored.Id, IsMiss: true));
        }

        var disputed = state.DisputedSince is null ? [] : PromiseCheck.Compare(state, Terms(all), sample).FindAll(n => n.Miss is not null);
        return
            from node in sample.Board.Members
            let id = node.Member.Id
            where Actions.Any(action => action.Source == id && action.EndedAt is null) || disputed.Exists(other => other.Node == id)
            select new Restraint(id, node.Member.Name, Stored.Id, IsMiss: false);
    }

    private IEnumerable<StartedPlan> Later(IReadOnlyList<StartedPlan> all) => all.Where(other => other.StartedAt > StartedAt);

    private PromiseTerms Terms(IReadOnlyList<StartedPlan> all)
    {
        var (findings, involved) = (Stored.Findings, Actions.SelectMany(action => action.Nodes).ToHashSet());
        var pledges = findings.Nodes.Select(node =>
            NodeId.TryParse(node.Node, out var id) && node is { Before: { } before, After: { } after }
                ? new Pledge(id, before, after, involved.Contains(id))
                : (Pledge?)null);
        var (due, ended) = (findings.CrossesAt ?? StartedAt, EndedAt ?? StartedAt);
        var until = findings.PlannedUntil > ended.AddHours(1) ? findings.PlannedUntil.Value : ended + PlanAftermath.Length;
        var isSuperseded = Later(all).Any(later => later.Actions.Any(action => involved.Overlaps(action.Nodes)));
        var terms = new PromiseTerms([.. pledges.OfType<Pledge>()], EndedAt, due, until, isSuperseded);
        if (Stored.Plan.Kind is not (Planner.Predictive or Planner.Reactive) || findings.Causes is not [var main, ..]
            || main.Resource != FindingResource.Cpu)
        {
            return terms;
        }

        var moves = Stored.Plan.Moves;
        var share = Stored.IsForMeasuredLoad ? MeasuredLoadShare : PredictedLoadShare;
        return terms with
        {
            DueAt = Stored.IsForMeasuredLoad || due <= StartedAt ? due : main.PeakAt,
            Load = ([.. moves.Select(move => (int)move.Segment.Value)], share * moves.Sum(move => move.PeakMillicores)),
        };
    }

    /// <param name="Source">The node that it offloads.</param>
    /// <param name="Nodes">All nodes whose load it changes; none if it was skipped.</param>
    internal sealed record Action(NodeId? Source, NodeId[] Nodes, DateTimeOffset? StartedAt, DateTimeOffset? EndedAt);
}
