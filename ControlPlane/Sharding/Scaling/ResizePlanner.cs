using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>The moves of a resize, and what they make of each node.</summary>
/// <param name="Obstacle">Why they leave a node that is to go with segments, or one that is to come without; null if they do not.</param>
/// <param name="Overload">A primary that they would take over its limit; null if there is none.</param>
internal sealed record ResizeMoves(Plan Plan, PlanFindings Findings, string? Obstacle, string? Overload);

/// <summary>Plans the moves that fill or drain the primaries of a resize: as a trial for its proposal, and again to run them.</summary>
internal sealed class ResizePlanner(IFleet fleet, ScoreKeeper scores, PlanningInputs inputs, SettingsStore settings, ModelClock clock)
{
    /// <summary>Null until the cluster was measured.</summary>
    /// <param name="until">The end of the time for which the size is meant. Later peaks get primaries of their own.</param>
    public async Task<ResizeMoves?> PlanAsync(ResizedCluster cluster, DateTimeOffset until, string reason, CancellationToken cancellation)
    {
        var inForce = settings.Now;
        var scoring = inForce.Scoring with { HorizonHours = Math.Clamp((until - clock.GetUtcNow()).TotalHours, 0.25, 24) };

        // A resize evicts nothing, whatever a plan for load may do.
        var state = cluster.State with { Nodes = [.. cluster.State.Nodes.Select(node => node with { MayEvictBytes = 0 })] };
        if (await inputs.InputAsync(scoring, null, cancellation) is not { } known || scores.Score(state, scoring) is not { } board)
        {
            return null;
        }

        // A fill or a drain may take the segments that waiting plans have reserved.
        var input = known with
        {
            Scores = board,
            Past = [],
            Excluded = new HashSet<Shared.Cluster.NodeId>(),
            Constraints = inputs.ConstraintsOf(null),
        };
        return await ComputeThreads.RunAsync(() => Plan(cluster with { State = state }, input, inForce.Planning, reason), cancellation);
    }

    private ResizeMoves Plan(ResizedCluster cluster, PlanningInput input, PlanningOptions options, string reason)
    {
        var (state, board) = (cluster.State, input.Scores);
        var (found, refusal) = MembershipPlanner.Resize(state, input, options, cluster.Nodes);
        Move[] moves =
        [
            .. found.Select((move, i) => new Move(
                i + 1, move.Segment, move.From, move.To, board.Segments[move.Segment.Value].Peak, input.SegmentBytes[move.Segment.Value],
                move.Reason)),
        ];
        var plan = new Plan(
            PlanKinds.Membership, input.Now, state.Map.Epoch, $"{reason}: {Words.Work(moves.Length, 0, moves.Sum(move => move.Bytes))}.",
            [.. moves], new PlanPreconditions([.. moves.Select(move => move.To).Distinct().Order()], [], 1, []));

        // Servers come and go, so the findings keep their names.
        var result = Planner.Evaluate(input, options, moves, []);
        var drains = state.Draining.Contains(cluster.Nodes[0]);
        var findings = PlanFindings.Of(result, "", input.Now) with
        {
            SuggestedStart = null,
            CrossesAt = null,
            Causes = [],
            Basis = new PlanBasis(board.Field.Starts[^1] - input.Now + board.Field.Spans[^1], IsMeasured: false) { IsDrain = drains },
        };
        var shown = findings.Nodes.Zip(board.Members).Where(node => node.Second.TakesLoad || node.Second.ReadShare > 0.5)
            .Select(node =>
                cluster.Nodes.Contains(node.Second.Member.Id) ? node.First with { Node = node.Second.Member.Name } : node.First);

        var (after, steps) = (Evaluation.Of(input).With(moves, []), board.Field.StepCount);
        var unserved = cluster.Nodes.FirstOrDefault(node => drains == state.Map.Shards.Index()
            .Any(shard => shard.Item.PreferredLeader == node && after.SegmentsOf(shard.Index).Length > 0));
        var obstacle = unserved.IsNone ? null
            : $"{state.Find(unserved)?.Member.Name} {(drains ? "cannot be emptied" : "would get no segment")}"
                + $"{(refusal is null ? "" : $": {refusal}")}.";
        obstacle ??= (drains && moves.Length > 0 ? PlanVerifier.BrokenRules(input, plan, findings.Basis.Value, options) : [])
            .Select(rule => $"The drain fails a safety check: {rule}.").FirstOrDefault();
        var overload = after.HotSpots(steps).FirstOrDefault(spot => after.Peak(spot, steps) > after.Baseline.Peak(spot, steps) + 1e-6);
        return new ResizeMoves(
            plan, (findings with { Nodes = [.. shown] }).In(state, plan),
            obstacle ?? (drains ? MoveGuard.FewerCopiesOf(fleet, plan.Hash, plan)?.Reason : null),
            overload is null ? null : $"{overload.Name} would reach {Words.Figure(overload, after.Peak(overload, steps))}.");
    }
}
