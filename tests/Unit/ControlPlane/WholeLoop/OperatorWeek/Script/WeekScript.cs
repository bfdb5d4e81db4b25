using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>Draws the operator's week: a few tasks, each interrupted while its plan waits or is between two moves.</summary>
internal sealed class WeekScript
{
    private const int TaskCount = 4;

    private const int SecondsPerTask = 36 * 3600;

    /// <summary>The operator leaves a plan alone after this many steps.</summary>
    private const int AttendedSteps = 8;

    private readonly Week week;
    private readonly PlanActions plans;
    private readonly SettingsActions settings;
    private readonly ConstraintActions constraints;
    private readonly ClusterActions cluster;
    private readonly MigrationActions migrations;
    private readonly WeekTasks tasks;
    private readonly ScaleInTask scaleIn;

    public WeekScript(Week week)
    {
        (this.week, plans, settings, constraints) = (week, new(week), new(week), new(week));
        cluster = new ClusterActions(week, constraints);
        migrations = new MigrationActions(week, cluster);
        tasks = new WeekTasks(week, plans, settings, constraints, cluster, migrations);
        scaleIn = new ScaleInTask(week, plans, settings, cluster);
    }

    private Random Random => week.Random;

    public async Task RunAsync()
    {
        week.Story.Tell($"{week.Shape}");
        await week.OpenAsync();
        await cluster.SetLimitsAsync();
        await settings.SaveAsync("remove the default policy", week.Rules);
        await Random.MaybeAsync(0.4, () => settings.AddNightWindowAsync(isFreeze: Random.Chance(0.4)));
        for (var task = 0; task < TaskCount; task++)
        {
            await BeginTaskAsync(week.Shape.Start.AddSeconds(task * SecondsPerTask));
            await AttendAsync();
            await Random.MaybeAsync(0.5, TakeBackAsync);
        }

        await FinishAsync();
    }

    private async Task BeginTaskAsync(DateTimeOffset earliest)
    {
        if (SettingsActions.ClockChange(earliest, TimeSpan.FromSeconds(SecondsPerTask)) is var (at, zone) && Random.Chance(0.3))
        {
            await week.RunUntilAsync(at.AddMinutes(-Random.Next(60)));
            await tasks.CrossClockChangeAsync(zone);
            return;
        }

        await week.RunUntilAsync(earliest.AddSeconds(Random.Next(SecondsPerTask)));
        await LiftAsync(probability: 0.7);
        await Random.OneOfAsync(
            (3, tasks.MoveByHandAsync), (3, tasks.PredictOverloadAsync), (2, tasks.OverloadAsync), (2, tasks.ExcludeAsync),
            (2, tasks.OutgrowAsync), week.Shape.Engine == Engine.Nodes ? (1, tasks.AddNodeAsync) : (2, tasks.AdviseAsync),
            (5, scaleIn.RunAsync), (5, tasks.MeddleAsync), (3, tasks.DelayAsync));
    }

    // Skips the time in which the plans only wait, so that most interruptions meet a plan between two moves.
    private async Task AttendAsync()
    {
        for (var step = 0; step < AttendedSteps && week.Book.Going.Any(); step++)
        {
            await Random.MaybeAsync(0.3, InterruptAsync);
            if (week.Cluster.InFlight == 0 && !week.Waits.IsAnyPlanFree)
            {
                await week.RunUntilAsync(week.Now.AddHours(Random.Pick(0.05, 1, 12)), () => week.Waits.IsAnyPlanFree);
                await Random.MaybeAsync(0.3, () => LiftAsync(probability: 0.7));
            }

            await week.TickAsync();
        }
    }

    private Task InterruptAsync()
    {
        var isByPolicy = week.Book.Going.Any(plan => plan.Approval?.Policy is not null);
        var isBalancing = week.Book.Going.Any(plan => plan.Summary.Kind == Approval.LeaderBalancing);
        var open = week.Book.All.Where(plan => plan.IsOpen).ToList();
        return Random.OneOfAsync(
            (4, () => settings.AddNearWindowAsync(isFreeze: true)), (2, settings.ChangeWindowAsync),
            (isByPolicy ? 14 : 0, settings.RestrictPolicyAsync), (2, settings.ToggleTwoPersonRuleAsync),
            (isBalancing ? 20 : 1, settings.ToggleLeaderBalancingAsync), (3, () => cluster.SetPauseAsync(!week.Rules.IsPaused)),
            (3, constraints.ForbidAsync), (1, constraints.ExcludeUnknownAsync), (4, () => plans.PressAsync(Random.Pick(open))),
            (1, tasks.MoveByHandAsync), (1, cluster.RollBackAsync), (1, cluster.TransferLeaderAsync), (2, cluster.FailOrRecoverAsync),
            (1, cluster.FailOverAsync), (1, () => cluster.ReaddressAsync()), (2, cluster.RestartAsync),
            (2, migrations.PauseAsync), (2, migrations.CancelAsync));
    }

    private async Task TakeBackAsync()
    {
        await Random.MaybeAsync(0.25, () => week.RunUntilAsync(week.Now.AddMinutes(Random.Pick(9, 10, 30))));
        await Random.MaybeAsync(0.3, () => Random.OneOfAsync(
            (2, () => settings.AddNearWindowAsync(isFreeze: true)), (1, () => cluster.SetPauseAsync(true)), (1, constraints.ForbidAsync)));
        if (week.Book.All.LastOrDefault(plan => plan.Summary.MayBeUndone) is { } ended)
        {
            await Random.OneOfAsync((4, () => plans.RevertAsync(ended)), (1, cluster.RollBackAsync), (1, cluster.TransferLeaderAsync));
            await week.TickAsync();
            await Random.MaybeAsync(0.5, AttendAsync);
        }
    }

    /// <summary>Lifts each obstacle with a probability.</summary>
    private async Task LiftAsync(double probability)
    {
        double If(bool condition) => condition ? probability : 0;

        await Random.MaybeAsync(If(week.Cluster.Down.Count > 0), cluster.FailOrRecoverAsync);
        await Random.MaybeAsync(If(week.Rules.IsPaused), () => cluster.SetPauseAsync(false));
        await Random.MaybeAsync(If(week.Rules.Constraints.Count > 0), constraints.RemoveAllAsync);
        await Random.MaybeAsync(If(week.Rules.NeedsTwoPeople) / 2, settings.ToggleTwoPersonRuleAsync);
        await Random.MaybeAsync(If(week.Rules.Mode == Mode.Watching) / 2, () => cluster.RestartAsync(Mode.Moves));
    }

    // With every obstacle lifted and a window open all day, each approved plan has to end.
    private async Task FinishAsync()
    {
        await week.RunUntilAsync(week.Shape.End, () => !week.Book.Going.Any());
        week.Load.Rises.Clear();
        await LiftAsync(probability: 1);
        await (week.Book.Going.Any() ? cluster.EnterAsync(Mode.Scaling) : Task.CompletedTask);
        await settings.SaveAsync("replace all windows by a maintenance window that is always open", week.Rules with
        {
            Windows = [new Window("always", IsFreeze: false, [], TimeOnly.MinValue, TimeOnly.MinValue, TimeZoneInfo.Utc)],
            Policies = [.. week.Rules.Policies.Select(policy => policy with { Window = "" })],
        });
        var lastStart = week.Book.Going.Select(plan => plan.Summary.StartAt).Append(week.Now).Max()!.Value;
        await week.RunUntilAsync(lastStart.AddHours(25), () => !week.Book.Going.Any());
        foreach (var plan in week.Book.Going)
        {
            week.Story.Fail("a plan never ends", plan.Status);
        }
    }
}
