using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

/// <summary>How far a scale-in has come, as the cluster shows it.</summary>
internal enum ScaleInStep
{
    Waiting,
    Draining,
    Emptied,
    Removing,
}

internal enum Interruption
{
    Freeze,
    Window,
    Pause,
    Restart,
}

/// <summary>A scale-in leaves no server behind. <see cref="StartCheck"/> judges when its steps start.</summary>
internal sealed class ScaleInCheck(Week week)
{
    /// <summary>The control plane may need this many polls to take a step.</summary>
    private const int Patience = 4;

    private int unstoppedPolls;

    /// <summary>Each interruption has to meet each step.</summary>
    public static IEnumerable<string> Situations =>
        from step in Enum.GetValues<ScaleInStep>() from cause in Enum.GetValues<Interruption>() select NameOf(step, cause);

    public ScaleInStep StepOf(KnownPlan plan)
    {
        if (plan.Summary.State != PlanState.Running)
        {
            return ScaleInStep.Waiting;
        }

        if (LeaversOf(plan).Any(server => week.Cluster.Provisioner.HasBegun(StartKind.Removal, server)))
        {
            return ScaleInStep.Removing;
        }

        return LeaversOf(plan).Any(OwnsSegments) ? ScaleInStep.Draining : ScaleInStep.Emptied;
    }

    public void Count(Interruption cause)
    {
        foreach (var plan in week.Book.Going.Where(plan => plan.IsScaleIn))
        {
            week.Story.Reached.Add(NameOf(StepOf(plan), cause));
        }
    }

    public void Check()
    {
        foreach (var plan in week.Book.All.Where(plan => plan.IsScaleIn && plan.WasGoing))
        {
            Count(plan);
            var left = LeaversOf(plan).Where(server => !week.Cluster.Provisioner.IsStopped(server)).Select(week.Cluster.NameOf).ToList();
            if (plan.Summary.State == PlanState.Done && left.Count > 0)
            {
                week.Story.Fail("a scale-in is done before its servers are stopped", $"{plan.Name} leaves {string.Join(", ", left)}");
            }
        }

        var unstopped = week.Cluster.Provisioner.Departed.Select(week.Cluster.NameOf).ToList();
        unstoppedPolls = unstopped.Count > 0 && week.Rules.Mode == Mode.Scaling ? unstoppedPolls + 1 : 0;
        if (unstoppedPolls > Patience)
        {
            week.Story.Fail("a server that has left is not stopped at once", string.Join(", ", unstopped));
        }
    }

    /// <summary>After a stop, the servers that own segments stay, and the others are removed.</summary>
    public async Task CheckStoppedAsync(KnownPlan plan)
    {
        week.Story.Reach(Situation.ScaleInStopped);
        var isFree = true;
        for (var poll = 0; poll < Patience; poll++)
        {
            await week.TickAsync();
            isFree &= week.Rules.Obstacles(null, week.Now).Count + week.Cluster.Down.Count + week.Cluster.InFlight == 0;
        }

        var kept = LeaversOf(plan).Where(server => !week.Cluster.Provisioner.HasBegun(StartKind.Removal, server)).ToList();
        if (isFree && kept.Count > 0 && !kept.Exists(OwnsSegments))
        {
            week.Story.Fail("a stopped scale-in keeps an empty server", string.Join(", ", kept.Select(week.Cluster.NameOf)));
        }
    }

    private static string NameOf(ScaleInStep step, Interruption cause) => $"ScaleIn{step}Meets{cause}";

    private IEnumerable<int> LeaversOf(KnownPlan plan) => plan.Summary.Resize!.Remove.Select(week.Cluster.NumberOf);

    private bool OwnsSegments(int server) => week.Cluster.SegmentsOf(server).Any();

    private void Count(KnownPlan plan)
    {
        var (story, state) = (week.Story, plan.Summary.State);
        story.Reach(plan.Approval?.Policy is null ? Situation.ScaleInByPerson : Situation.ScaleInByPolicy, state == PlanState.Running);
        story.Reach(Situation.ScaleInScheduled, state == PlanState.Scheduled);
        story.Reach(week.Shape.Engine == Engine.Valkey ? Situation.ScaledInValkey : Situation.ScaledInNodes, state == PlanState.Done);
        foreach (var obstacle in plan.IsGoing ? week.Rules.Obstacles(plan.Approval, week.Now) : [])
        {
            Interruption? cause = obstacle switch
            {
                Obstacle.Freeze => Interruption.Freeze,
                Obstacle.MaintenanceWindow or Obstacle.PolicyWindow => Interruption.Window,
                Obstacle.Pause => Interruption.Pause,
                _ => null,
            };
            if (cause is not null)
            {
                story.Reached.Add(NameOf(StepOf(plan), cause.Value));
            }
        }
    }
}
