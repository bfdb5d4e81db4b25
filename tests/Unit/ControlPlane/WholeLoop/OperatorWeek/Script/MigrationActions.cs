using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>Pauses, resumes and cancels single migrations, as the manual's table "While a plan runs" allows.</summary>
internal sealed class MigrationActions(Week week, ClusterActions cluster)
{
    private Random Random => week.Random;

    /// <summary>Some time passes, and then the operator resumes or cancels it.</summary>
    public async Task PauseAsync()
    {
        if (Pick() is not var (plan, move) || !await ChangeAsync(plan, move, MoveChange.Pause))
        {
            return;
        }

        await week.TickAsync();
        await Random.OneOfAsync(
            (2, () => week.RunUntilAsync(week.Now.AddMinutes(Random.Pick(1, 3, 45)))), (1, () => cluster.RestartAsync(week.Rules.Mode)),
            (1, ToggleRebalancingTwiceAsync));
        await week.TickAsync();
        if (Find(move.Id) is { } held && !held.Phase.IsEnded())
        {
            await ChangeAsync(plan, held, Random.Pick(MoveChange.Resume, MoveChange.Resume, MoveChange.Cancel));
        }

        plan.PausedSegments.Clear();
    }

    public Task CancelAsync() => Pick() is var (plan, move) ? ChangeAsync(plan, move, MoveChange.Cancel) : Task.CompletedTask;

    // Resuming all rebalancing must not resume a migration that was paused by itself.
    private async Task ToggleRebalancingTwiceAsync()
    {
        await cluster.SetPauseAsync(!week.Rules.IsPaused);
        await week.TickAsync();
        await cluster.SetPauseAsync(!week.Rules.IsPaused);
    }

    private (KnownPlan Plan, MigrationStatus Move)? Pick()
    {
        var open = (
            from row in week.Plane.Queries.Migrations()
            let plan = week.Book.Find(row.Status.PlanHash)
            where plan?.IsGoing == true && row.Status is { Base: 0, Phase: <= MigrationPhase.CuttingOver }
            orderby row.Status.Id
            select (plan, row.Status)).ToList();
        return open.Count == 0 ? null : Random.Pick(open[^1], Random.Pick(open));
    }

    private MigrationStatus? Find(ulong id) => week.Plane.Queries.Migrations().FirstOrDefault(row => row.Status.Id == id)?.Status;

    private async Task<bool> ChangeAsync(KnownPlan plan, MigrationStatus move, MoveChange change)
    {
        var (segment, wasUndisturbed) = (move.Segment.Value, plan.IsUndisturbed);
        var outcome = await week.Plane.Get<IRolloutDesk>().ChangeAsync(move.Id, change, "ann", "", default);
        var action = $"{change} migration {move.Id} of segment {segment}";
        if (outcome.Done)
        {
            Note(plan, segment, change);
        }
        else if (IsPossible(change, Find(move.Id)?.Phase))
        {
            week.Story.Fail($"a timely {change} of a migration is refused", $"{action}: {outcome.Detail}");
        }

        await week.RecordAsync(outcome.Done ? action : $"{action}: refused ({outcome.Code}) {outcome.Detail}");

        // None of these fails a plan, unless a constraint ties its other moves to this one.
        plan.IsUndisturbed = wasUndisturbed && week.Rules.Constraints.Count == 0;
        return outcome.Done;
    }

    private bool IsPossible(MoveChange change, MigrationPhase? phase)
    {
        if (change == MoveChange.Cancel)
        {
            return phase <= MigrationPhase.CuttingOver;
        }

        return week.Shape.Engine == Engine.Valkey ? phase == MigrationPhase.Preparing : phase < MigrationPhase.CuttingOver;
    }

    private void Note(KnownPlan plan, int segment, MoveChange change)
    {
        plan.PausedSegments.Remove(segment);
        switch (change)
        {
            case MoveChange.Pause:
                plan.PausedSegments.Add(segment);
                week.Story.Reach(week.Shape.Engine == Engine.Valkey ? Situation.MigrationPausedOnValkey : Situation.MigrationPausedOnNodes);
                break;
            case MoveChange.Cancel:
                plan.CancelledSegments.Add(segment);
                week.Story.Reach(Situation.MigrationCancelled);
                break;
            default:
                week.Story.Reach(Situation.MigrationResumed);
                break;
        }
    }
}
