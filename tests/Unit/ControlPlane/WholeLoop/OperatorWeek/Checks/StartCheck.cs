using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

/// <summary>Nothing starts that the manual forbids.</summary>
internal sealed class StartCheck(Week week)
{
    /// <summary>Judges what has started since the previous call, and returns its number.</summary>
    /// <param name="isDirect">It started within an operator's request.</param>
    public async Task<int> CheckAsync(bool isDirect)
    {
        var starts = week.Cluster.Starts.ToList();
        week.Cluster.Starts.Clear();
        foreach (var start in starts)
        {
            var owners = isDirect ? [] : await OwnersAsync(start);
            var text = $"{start.Text} starts{(owners.Count > 0 ? $" for {owners[0].Name}" : "")}";
            week.Story.Tell($"  {text}");
            week.Story.Reach(start.Kind);
            foreach (var other in week.Book.All.Except(owners))
            {
                other.IsUndisturbed = false;
            }

            // Only a rollback that was requested directly can start later without a plan.
            if (!isDirect && owners.Count == 0 && start.Plan is not "")
            {
                week.Story.Fail("work starts without a plan", text);
            }

            var objections = new List<string?>();
            foreach (var plan in owners.DefaultIfEmpty())
            {
                objections.Add(Objection(start, plan, await OpenMovesAsync(start, plan)));
            }

            week.Story.Reach(Situation.GroupMoves, week.Rules.Constraints.Any(constraint =>
                constraint.Kind == Restriction.Together && constraint.Members.Intersect(start.Segments).Any()));
            if (!objections.Contains(null))
            {
                week.Story.Fail($"work starts despite {objections[0]}", text);
            }
        }

        return starts.Count;
    }

    /// <summary>A migration that the operator has paused does not cut over.</summary>
    public void CheckPausedMigrations()
    {
        foreach (var plan in week.Book.All.Where(plan => plan.PausedSegments.Count > 0))
        {
            var moved = week.Plane.Queries.Migrations().Select(row => row.Status).FirstOrDefault(move =>
                week.Book.Find(move.PlanHash) == plan && plan.PausedSegments.Contains(move.Segment.Value) && move.Phase.IsCommitted());
            if (moved is not null)
            {
                week.Story.Fail("a paused migration commits", $"migration {moved.Id} of {plan.Name}");
            }
        }
    }

    private static bool Explains(PlanDetail plan, Start start) => start.Kind switch
    {
        StartKind.Rollback => plan.Moves.Any(move => move.Move.Segment.Value == start.Segments[0]),
        StartKind.LeaderTransfer => plan.Transfers.Any(one => one.Transfer.Shard.Value == start.Shard),
        StartKind.ReplicaChange => plan.Replacements.Any(one => one.Replacement.Shard.Value == start.Shard),
        _ => false,
    };

    // Where the cluster is not told the plan, any plan that contains the action may be its owner.
    private async Task<List<KnownPlan>> OwnersAsync(Start start)
    {
        if (week.Book.All.LastOrDefault(plan => plan == week.Book.Find(start.Plan) || Removes(plan, start.Server)) is { } named)
        {
            return [named];
        }

        var owners = new List<KnownPlan>();
        foreach (var plan in week.Book.All.Where(plan => plan.WasGoing))
        {
            owners.AddRange(Explains((await week.Plane.Plans.FindAsync(plan.Id, default))!, start) ? [plan] : []);
        }

        return owners;
    }

    private bool Removes(KnownPlan plan, int? server) =>
        server is not null && plan.Summary.State is PlanState.Running or PlanState.Halted or PlanState.Failed
        && plan.Summary.Resize?.Remove.Contains(week.Cluster.IdOf(server.Value)) == true;

    private async Task<OpenMoves> OpenMovesAsync(Start start, KnownPlan? plan)
    {
        if (plan is null || start.Route is null || week.Rules.Constraints.Count == 0)
        {
            return OpenMoves.None;
        }

        var moves = (await week.Plane.Plans.FindAsync(plan.Id, default))!.Moves;
        var target = moves.First(move => move.Move.Segment.Value == start.Segments[0]).Move.To;
        var open = moves.Where(move => move.Outcome is null).ToLookup(move => move.Move.To == target, move => (int)move.Move.Segment.Value);
        return new OpenMoves([.. open[true]], [.. open[false]]);
    }

    private string? Objection(Start start, KnownPlan? plan, OpenMoves open)
    {
        if (week.Rules.Forbidding(start, open) is { } constraint)
        {
            return $"a constraint of the kind {constraint.Kind}";
        }

        if (plan is not null && start.Kind != StartKind.Rollback
            && (plan.PausedSegments.Overlaps(start.Segments) || plan.CancelledSegments.Overlaps(start.Segments)))
        {
            return "a pause or a cancellation of its migration";
        }

        // A resize that has ended still removes its empty servers, but not in a pause or a freeze.
        var isCleanUp = start.Kind == StartKind.Removal && plan?.IsGoing != true;
        var approval = plan is null || isCleanUp ? null : week.Book.ApprovalOf(plan);
        if (plan is not null && !isCleanUp && (approval is null || plan.IsWithdrawn))
        {
            return "a missing or withdrawn approval";
        }

        if (start.Kind is StartKind.Provision or StartKind.Join or StartKind.Drain && week.Rules.Mode != Mode.Scaling)
        {
            return "the lack of --allow-scaling";
        }

        return week.Rules.Obstacles(approval, week.Now).Select(obstacle => $"{obstacle}").FirstOrDefault();
    }
}
