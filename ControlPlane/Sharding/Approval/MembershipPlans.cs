using System.Collections.Immutable;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Goals;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Proposes plans of kind "membership": the segments that the placement ring gives to the shards of a member that joined, or takes from those that go with one. They are approved,
/// scheduled, carried out and looked at as plans for load are; the cluster itself never moves a segment. The replicas of a member that is dead, or that somebody wants empty, get such a
/// plan too.
/// </summary>
internal sealed class MembershipPlans(IFleet fleet, LoadIntake intake, ScoreKeeper scores, ReplacementPlans replacements, PlanStore plans, SettingsStore settings, ModelClock clock,
    IScalingStatus scaling, IAccessPatterns patterns, DrainPlans drainPlans, PlanCheck check)
{
    /// <summary>A single snapshot may come from a node that has not heard of the drain yet.</summary>
    private const int CertainLooks = 3;

    /// <summary>The reasons that a refused revert or edit names.</summary>
    private const int MaxFailures = 3;

    private readonly SemaphoreSlim one = new(1, 1);
    private readonly Dictionary<string, int> looksOver = [];

    /// <summary>The version of the plans at which a node's fill had to wait for another plan.</summary>
    private readonly Dictionary<NodeId, int> fillDeferredAt = [];

    /// <summary>The version of the plans at which no membership plan was open.</summary>
    private int? noneOpenAt;

    /// <summary>Proposes the plan of a member that waits to be filled, or is to be emptied. Id of the outcome is the plan's.</summary>
    /// <param name="replicas">Its replicas go to others; so they do where it is dead.</param>
    public async Task<Outcome> MakeAsync(NodeId node, bool replicas, Actor by, CancellationToken cancellation)
    {
        // An operator's request and the job can come at the same moment, and each would propose a plan.
        await one.WaitAsync(cancellation);
        try
        {
            return await MakeAloneAsync(node, replicas, by, cancellation);
        }
        finally
        {
            one.Release();
        }
    }

    private async Task<Outcome> MakeAloneAsync(NodeId node, bool replicas, Actor by, CancellationToken cancellation)
    {
        var state = fleet.State;
        if (fleet.Capabilities.HasPrimaries && (replicas || state.Find(node) is not { IsServing: true } || scores.Newest is null))
        {
            return replicas ? new Outcome("unsupported", "ShardConsole does not move replicas in this cluster. Use the cluster's own tools.")
                : new Outcome("unavailable", "The primary is not responding, or its load has not been measured yet. Try again later.");
        }

        if (replicas || state.Find(node) is not { IsServing: true })
        {
            return await ReplaceAsync(state, node, by, cancellation);
        }

        var (name, empties) = (state.Find(node)?.Member.Name ?? node.ToString(), state.Draining.Contains(node));
        var input = InputOf(state);
        var (moves, whyNot) = await ComputeThreads.RunAsync(() => MembershipPlanner.Run(state, input, settings.Now.Planning, node), cancellation);
        if (moves.Count == 0 && empties && RingPlanner.Leaving(state, node).Count > 0)
        {
            return new Outcome("nothing-to-do", $"No segment can leave {name} now ({whyNot ?? "no other shard can take one"}).", name);
        }

        var sizes = intake.Live?.Now(LoadMetric.DataBytes);
        var share = empties || fleet.Capabilities.HasPrimaries ? []
            : replacements.Fill(state, node, moves.Sum(move => BytesOf(sizes, move.Segment)), settings.Now.Scoring.ComfortZone);
        if (moves.Count + share.Count == 0)
        {
            return new Outcome("nothing-to-do", $"No segment needs to move to or from {name}: {whyNot ?? "its shards already have their share, or none of them is being removed"}.", name);
        }

        var kept = whyNot is null ? "" : $", as far as the rules allow ({whyNot})";
        var plan = fleet.Capabilities.HasPrimaries
            ? PlanOf(state, moves, empties ? $"Empties {name}{kept}" : $"Fills {name} by predicted load and memory{kept}", emptied: empties ? node : default)
            : empties ? PlanOf(state, moves, $"Empties the shards that are removed with {name}{kept}", emptied: node)
            : PlanOf(state, moves, $"Fills the shards of new node {name}{kept}", share);
        var open = await OpenAsync(cancellation);
        if (open.FirstOrDefault(p => SameMoves(p.Plan, plan)) is { } same)
        {
            return new Outcome(null, $"Plan {same.Id[..4]} has the same moves and is {same.State}.", same.Id);
        }

        // A resize keeps its moves while it waits for --allow-scaling.
        var rivals = open.Where(p => PlanSuccession.Replaces(plan, p.Plan, isSpared: false)).ToList();
        if (rivals.Find(p => p.Findings.PartOf is not null) is { Findings.PartOf: { } resize })
        {
            return new Outcome("conflict", $"Resize {resize[..4]} already moves segments of {name}. Let it finish, or stop it.", resize);
        }

        // Two fills that share a segment would replace each other at every look.
        if (by == PlanJob.By && !empties && rivals is [var first, ..])
        {
            return new Outcome("conflict", $"The fill of {name} waits for plan {first.Id[..4]}.", first.Id);
        }

        await plans.ProposeAsync(plan, FindingsOf(plan), by, cancellation);
        return new Outcome(null, plan.Reason, plan.Hash);
    }

    /// <summary>The plan of the same member as an older one was for, from what is known now.</summary>
    public Task<Outcome> RefreshAsync(StoredPlan old, Actor by, CancellationToken cancellation)
    {
        var plan = old.Plan;
        if (plan.Replacements is [{ Cause: ReplacementCause.Fill } share, ..])
        {
            return MakeAsync(share.To, false, by, cancellation);
        }

        // The new plan would drain a healthy node.
        if (ReturnedNode(fleet.State, plan) is { } returned)
        {
            return Task.FromResult(new Outcome("nothing-to-do", $"Node {returned} is up again, so it keeps its replicas.", returned));
        }

        var member = !plan.Preconditions.Emptied.IsNone ? plan.Preconditions.Emptied
            : plan.Replacements.Length > 0 ? plan.Replacements[0].From
            : fleet.State.Map.Find(plan.Moves[0].To)?.PreferredLeader ?? default;
        return MakeAsync(member, plan.Replacements.Length > 0, by, cancellation);
    }

    /// <summary>
    /// Proposes by itself what a look shows to be due: for a member whose shards own nothing yet, and for a drained one whose shards still own something. What a person rejected is not
    /// proposed again by itself; one who wants it after all asks.
    /// </summary>
    public async Task LookAsync(CancellationToken cancellation)
    {
        var state = fleet.State;
        await EndAsync(state, cancellation);
        var drains = new Dictionary<NodeId, DrainPlan>();
        foreach (var node in state.Nodes.Where(n => n.IsServing).Select(n => n.Id))
        {
            if (!state.Draining.Contains(node))
            {
                await MaybeProposeFillAsync(state, node, cancellation);
            }
            else if (RingPlanner.Leaving(state, node).Count > 0 && await MaybeProposeDrainAsync(state, node, cancellation) is { } plan)
            {
                drains[node] = plan;
            }
        }

        drainPlans.ByNode = drains;
        foreach (var dead in fleet.Capabilities.HasPrimaries ? [] : replacements.Due(state))
        {
            if (!await IsReplacedAsync(state, dead, cancellation))
            {
                await ReplaceAsync(state, dead, PlanJob.By, cancellation);
            }
        }
    }

    /// <summary>The segments, leaders and replicas that a plan moved go back to where they came from, as a plan of its own. Id of the outcome is that plan's.</summary>
    /// <param name="earlier">The revert that is recomputed, which may have been edited. The new one has no action that it lacks.</param>
    public async Task<Outcome> UndoAsync(StoredPlan done, Actor by, CancellationToken cancellation, Plan? earlier = null)
    {
        var state = fleet.State;
        var all = RevertActions.Of(done, state, replacements.Back(state, done));
        var (back, leaders, replicas) = earlier is null ? all : all.Within(earlier);
        if (done.State is not (PlanState.Done or PlanState.Failed or PlanState.Halted))
        {
            return new Outcome("conflict", $"Plan {done.Id[..4]} is {done.State}; only a plan that has run can be reverted.", done.Id);
        }

        if (done.Moves.Any(m => m.Outcome is null))
        {
            return new Outcome("conflict", $"Plan {done.Id[..4]} still has moves in flight. Revert it when they have ended.", done.Id);
        }

        if (back.Count + leaders.Count + replicas.Count == 0)
        {
            return new Outcome("conflict", $"Plan {done.Id[..4]} has nothing to revert: it moved nothing, what it moved has moved again, or the former nodes are down or being removed.", done.Id);
        }

        var plan = PlanOf(state, back, $"Reverts plan {done.Id[..4]}", replicas, transfers: leaders);
        return await ProposeIfValidAsync(plan, FindingsOf(plan) with { Reverts = done.Id, MadeFrom = done.Id }, "reverted", by, cancellation);
    }

    /// <summary>Proposes the moves that bring segments together in one shard. Id of the outcome is the plan's.</summary>
    public async Task<Outcome> GatherAsync(PlanningInput input, IReadOnlyList<SegmentId> segments, Actor by, CancellationToken cancellation)
    {
        var search = new LocalSearch(Evaluation.Of(input), settings.Now.Planning);
        var refusals = CoAccessGoal.Gather(search, [.. segments.Select(s => (int)s.Value).Distinct()]);
        if (search.Current.Changes is not [var first, ..] moves)
        {
            return new Outcome("nothing-to-do", refusals.Count == 0 ? "These segments are already on one shard."
                : $"No shard of these segments can take them all: {string.Join("; ", refusals)}.");
        }

        var (shards, to) = (search.Model.Map.Shards, search.Model.Map.Shards[first.To].Id);
        var plan = PlanOf(fleet.State, [.. moves.Select(m => new RingMove(new SegmentId((ushort)m.Item), shards[m.From].Id, to, $"Segments {string.Join(", ", segments.Order())} are to share one shard, {to}."))],
            $"Brings segments {string.Join(", ", segments.Order())} together in {to}");
        if ((await OpenAsync(cancellation)).FirstOrDefault(p => SameMoves(p.Plan, plan)) is { } same)
        {
            return new Outcome(null, $"Plan {same.Id[..4]} has the same moves and is {same.State}.", same.Id);
        }

        await plans.ProposeAsync(plan, FindingsOf(plan) with { Only = [.. segments.Select(s => (int)s.Value)] }, by, cancellation);
        return new Outcome(null, plan.Reason, plan.Hash);
    }

    /// <summary>The plan without some of its moves and replacements, in its place. Id of the outcome is the new plan's.</summary>
    public async Task<Outcome> EditAsync(StoredPlan from, IReadOnlyList<Move> kept, IReadOnlyList<LeaderTransfer> transfers, IReadOnlyList<ReplicaReplacement> replicas, string reason, Actor by, CancellationToken cancellation)
    {
        var plan = new Plan(
            PlanKinds.Membership, clock.GetUtcNow(), fleet.State.Map.Epoch, reason, [.. kept.Select((m, i) => m with { Number = i + 1 })], from.Plan.Preconditions,
            [.. transfers.Select((t, i) => t with { Number = kept.Count + i + 1 })], [.. replicas.Select((r, i) => r with { Number = kept.Count + transfers.Count + i + 1 })]);
        var findings = plan.Moves.Length + plan.Transfers.Length > 0 ? FindingsOf(plan) with { Only = from.Findings.Only }
            : from.Findings with { Bytes = BytesOf(plan) };
        return await ProposeIfValidAsync(plan, findings with { Reverts = from.Reverts, MadeFrom = from.Id, CutFrom = from.Largest }, "edited", by, cancellation);
    }

    // No search has checked a plan that is derived from another, so it could be stale from the start.
    private async Task<Outcome> ProposeIfValidAsync(Plan plan, PlanFindings findings, string verb, Actor by, CancellationToken cancellation)
    {
        var failures = await check.FailuresAsync(new StoredPlan(plan.Hash, PlanState.Proposed, 0, plan, findings, null, [], []), cancellation);
        if (failures.Count > 0)
        {
            return new Outcome("conflict", $"Plan {findings.MadeFrom![..4]} cannot be {verb} now: {string.Join("; ", failures.Take(MaxFailures))}.", findings.MadeFrom);
        }

        await plans.ProposeAsync(plan, findings, by, cancellation);
        return new Outcome(null, plan.Reason, plan.Hash);
    }

    /// <summary>Ends plans for drains that are over, and those that fill shards which are to go: what they would still move is to stay.</summary>
    private async Task EndAsync(FleetState state, CancellationToken cancellation)
    {
        var version = plans.Version;
        var open = version == noneOpenAt ? [] : await OpenAsync(cancellation);
        noneOpenAt = open.Count == 0 ? version : null;
        var over = open.Where(p => WhyOver(state, p) is not null).ToList();
        foreach (var id in looksOver.Keys.Except(over.Select(p => p.Id)).ToList())
        {
            looksOver.Remove(id);
        }

        foreach (var plan in over.Where(p => (looksOver[p.Id] = looksOver.GetValueOrDefault(p.Id) + 1) >= CertainLooks))
        {
            await plans.ChangeAsync(plan, plan.State == PlanState.Running ? PlanState.Halted : PlanState.Stale, clock.GetUtcNow(), PlanJob.By, WhyOver(state, plan)!, null, cancellation);
        }
    }

    /// <summary>The name of the node that a plan replaces as dead, if that node serves again.</summary>
    private static string? ReturnedNode(FleetState state, Plan plan) =>
        plan.Replacements is [{ Cause: ReplacementCause.Dead } first, ..] && state.Find(first.From) is { IsServing: true } node
            ? node.Member.Name : null;

    /// <summary>Why a plan has lost what it was for; null: it goes on.</summary>
    private static string? WhyOver(FleetState state, StoredPlan plan)
    {
        if (plan.State == PlanState.Proposed && ReturnedNode(state, plan.Plan) is { } returned)
        {
            return $"node {returned} is up again";
        }

        // What a running plan has moved is done, also where the rollout has not looked yet: a member that is to leave may be quicker.
        var left = plan.Moves.Where(m => m.Outcome is null && m.Number <= plan.Plan.Moves.Length).Select(m => plan.Plan.Moves[m.Number - 1])
            .Where(m => plan.State != PlanState.Running || state.Map.OwnerOf(m.Segment) != m.To).ToList();
        var (node, open) = (plan.Plan.Preconditions.Emptied, left.Select(m => m.From).ToHashSet());
        return left.Count == 0 ? null
            : left.TrueForAll(m => state.Map.Find(m.To) is null || state.Retiring.Contains(m.To)) ? "its target shards are being removed with their node"
            : node.IsNone ? null
            : state.Find(node) is not { Member.Name: var name } ? "the node has left the cluster"
            : !state.Draining.Contains(node) ? $"the drain of {name} has ended"
            : open.Overlaps(state.Retiring) ? null : $"the shards of {name} stay, because other nodes now hold their replicas";
    }

    private async Task<Outcome> ReplaceAsync(FleetState state, NodeId node, Actor by, CancellationToken cancellation)
    {
        var name = state.Find(node)?.Member.Name ?? node.ToString();
        var found = replacements.Search(state, node);
        if (found.Replacements.Count == 0)
        {
            var why = found.Refusals.Count > 0 ? $": {found.Refusals[0].Shard}: {found.Refusals[0].Reason}" : ": the node holds none";
            return new Outcome("nothing-to-do", $"No replica of {name} can move to another node{why}.", name);
        }

        var targets = found.Replacements.Select(r => r.To).Distinct().Count();
        var plan = new Plan(
            PlanKinds.Membership, clock.GetUtcNow(), state.Map.Epoch, $"{(found.Replacements[0].Cause == ReplacementCause.Dead ? "Replaces the replicas of" : "Empties")} {name}: {Words.Actions(0, 0, found.Replacements.Count)} on {targets} other {(targets == 1 ? "node" : "nodes")}.",
            [], ReplacementPlans.Preconditions(state, found.Replacements), Replacements: [.. found.Replacements]);
        if ((await OpenAsync(cancellation)).FirstOrDefault(p => SameMoves(p.Plan, plan)) is { } same)
        {
            return new Outcome(null, $"Plan {same.Id[..4]} has the same moves and is {same.State}.", same.Id);
        }

        await plans.ProposeAsync(plan, PlanFindings.Of(found), by, cancellation);
        return new Outcome(null, plan.Reason, plan.Hash);
    }

    private Plan PlanOf(FleetState state, IReadOnlyList<RingMove> moves, string reason, IReadOnlyList<ReplicaReplacement>? replicas = null, NodeId emptied = default, IReadOnlyList<LeaderTransfer>? transfers = null)
    {
        var (back, leaders) = (replicas ?? [], transfers ?? []);
        var peaks = (scores.Newest?.Segments ?? []).ToDictionary(s => s.Segment, s => s.Peak);
        var bytes = intake.Live?.Now(LoadMetric.DataBytes);
        var shards = moves.SelectMany(m => new[] { m.From, m.To }).Concat(leaders.Select(t => t.Shard)).Distinct().Order().ToImmutableArray();
        ImmutableArray<NodeId> members = [.. shards.Select(s => state.Map.Find(s)!.PreferredLeader).Concat(leaders.Select(t => t.To)).Distinct().Order()];

        // What a member brings or takes away does not hang on a forecast: no peak is a precondition.
        var (givers, takers) = (moves.Select(m => m.From).Distinct().Count(), moves.Select(m => m.To).Distinct().Count());
        var segments = $"{moves.Count} {(moves.Count == 1 ? "segment" : "segments")} from {givers} {(givers == 1 ? "shard" : "shards")} to {takers} {(takers == 1 ? "shard" : "shards")}";
        string[] parts = [.. moves.Count > 0 ? new[] { segments } : [], .. back.Count + leaders.Count > 0 ? new[] { Words.Actions(0, leaders.Count, back.Count) } : []];
        return new Plan(
            PlanKinds.Membership, clock.GetUtcNow(), state.Map.Epoch, $"{reason}: {string.Join("; ", parts)}.",
            [.. moves.Select((m, i) => new Move(i + 1, m.Segment, m.From, m.To, Known(peaks.GetValueOrDefault(m.Segment)), BytesOf(bytes, m.Segment), m.Reason))],
            ReplacementPlans.Preconditions(state, back, new PlanPreconditions(shards, members, 1, [])) with { Emptied = emptied },
            [.. leaders.Select((t, i) => t with { Number = moves.Count + i + 1 })], [.. back.Select((r, i) => r with { Number = moves.Count + leaders.Count + i + 1 })]);
    }

    // Such a plan is not made for load, but the operator has to see what it does to each node.
    private PlanFindings FindingsOf(Plan plan)
    {
        var findings = scores.Score() is { } board && plan.Moves.Length + plan.Transfers.Length > 0
            ? PlanEffects.Of(plan, board.Likely(), settings.Now.Planning, [.. ClusterMoves.UnderWay(fleet.State.Migrations, null)], null)
            : new PlanFindings(0, null, null, 0, 0, 1, null, null, [], [], "");
        return findings with { Bytes = BytesOf(plan), Confidence = 1, CrossesAt = null, SuggestedStart = null };
    }

    private static long BytesOf(Plan plan) => plan.Moves.Sum(m => m.Bytes) + plan.Replacements.Sum(r => r.Bytes);

    // No cooldown applies: a node that is to leave cannot wait for one.
    private PlanningInput InputOf(FleetState state)
    {
        var bytes = intake.Live?.Now(LoadMetric.DataBytes) is { } live && live.Length == state.Map.SegmentCount ? live : null;
        var input = new PlanningInput(
            clock.GetUtcNow(), scores.ScoreOrIdle(state),
            [.. Enumerable.Range(0, state.Map.SegmentCount).Select(s => BytesOf(bytes, new SegmentId((ushort)s)))])
        {
            UnderWay = [.. ClusterMoves.UnderWay(state.Migrations, null)],
            Constraints = replacements.Constraints,
            Links = patterns.Links(),
        };
        return PlanningInputs.WithEngineChecks(input, fleet);
    }

    // A plan by load needs a first report of every segment.
    private bool IsMeasured(FleetState state) =>
        !fleet.Capabilities.HasPrimaries || (scores.Newest is { } board && board.Map.Epoch == state.Map.Epoch && board.Segments.All(s => !double.IsNaN(s.Now)));

    // A new node's shards get their other replicas within seconds, and its share of the rest depends on where those go.
    private bool HaveReplicas(FleetState state, IReadOnlyList<ShardId> born)
    {
        var usual = state.Map.Shards.Where(shard => state.Map.Owners.Contains(shard.Id)).Min(shard => shard.Replicas.Length);
        var wanted = Math.Min(usual, state.Nodes.Count(node => node.IsServing && !state.Draining.Contains(node.Id)));
        var changing = DrainBook.Open(state).Select(change => change.Group.Shard);
        return fleet.Capabilities.HasPrimaries || born.Except(changing).All(shard => state.Map.Find(shard)!.Replicas.Length >= wanted);
    }

    private static double Known(double value) => double.IsFinite(value) ? value : 0;

    private static long BytesOf(float[]? bytes, SegmentId segment) => bytes is null || float.IsNaN(bytes[segment.Value]) ? 0 : (long)bytes[segment.Value];

    private static bool OwnsNothing(FleetState state, NodeId node) => !state.Map.Owners.Any(o => state.Map.Find(o)?.PreferredLeader == node);

    private async Task<IReadOnlyList<StoredPlan>> OpenAsync(CancellationToken cancellation) =>
        [.. (await plans.InAsync([PlanState.Proposed, .. PlanStates.Going], cancellation)).Where(p => p.Plan.Kind == PlanKinds.Membership)];

    private async Task MaybeProposeFillAsync(FleetState state, NodeId node, CancellationToken cancellation)
    {
        var version = plans.Version;
        if (fillDeferredAt.GetValueOrDefault(node, -1) == version)
        {
            return;
        }

        fillDeferredAt.Remove(node);
        if (!scaling.IsResizing && OwnsNothing(state, node) && RingPlanner.Waiting(state, node) is [_, ..] shards
            && IsMeasured(state) && HaveReplicas(state, shards) && await KnownAsync(plan => plan.Moves.Any(move => shards.Contains(move.To)), cancellation) is null
            && await MakeAsync(node, false, PlanJob.By, cancellation) is { Code: "conflict" })
        {
            fillDeferredAt[node] = version;
        }
    }

    private async Task<DrainPlan?> MaybeProposeDrainAsync(FleetState state, NodeId node, CancellationToken cancellation)
    {
        if (scaling.IsResizing)
        {
            return new DrainPlan.Resizing();
        }

        var shards = RingPlanner.Leaving(state, node);
        bool Drains(Plan plan) => plan.Preconditions.Emptied == node && plan.Moves.Any(move => shards.Contains(move.From));

        var known = await KnownAsync(Drains, cancellation);
        if (known is null && IsMeasured(state))
        {
            if (await MakeAsync(node, false, PlanJob.By, cancellation) is { Done: false } refusal)
            {
                return new DrainPlan.Refused(refusal.Detail);
            }

            known = await KnownAsync(Drains, cancellation);
        }

        return known is null ? null : new DrainPlan.Stored(known.Id, known.State, known.Plan.Moves.Length);
    }

    // An open or rejected plan is not proposed again, also after a restart. An open one comes first.
    private async Task<StoredPlan?> KnownAsync(Func<Plan, bool> matches, CancellationToken cancellation) =>
        (await plans.InAsync([PlanState.Proposed, PlanState.Rejected, .. PlanStates.Going], cancellation))
            .Where(p => p.Plan.Kind == PlanKinds.Membership && matches(p.Plan)).MaxBy(p => (p.State != PlanState.Rejected, p.Plan.MadeAt));

    // What somebody rejected since the member was last heard stays rejected; a later death is another matter.
    private async Task<bool> IsReplacedAsync(FleetState state, NodeId dead, CancellationToken cancellation)
    {
        var died = state.Find(dead) is { } node && ReplacementPlans.DeadFor(state, node) is { } time ? clock.GetUtcNow() - clock.ToModel(time) : DateTimeOffset.MinValue;
        return (await plans.InAsync([PlanState.Proposed, PlanState.Rejected, .. PlanStates.Going], cancellation))
            .Any(p => p.Plan.Replacements.Any(r => r.From == dead && r.Cause != ReplacementCause.Fill) && (p.State != PlanState.Rejected || p.Plan.MadeAt >= died));
    }

    private static bool SameMoves(Plan one, Plan other) => one.Moves.Select(m => (m.Segment, m.From, m.To)).SequenceEqual(other.Moves.Select(m => (m.Segment, m.From, m.To)))
        && one.Replacements.Select(r => (r.Shard, r.From, r.To)).SequenceEqual(other.Replacements.Select(r => (r.Shard, r.From, r.To)));
}
