using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>Draws the operator's week: a few tasks, each interrupted while its plan waits or is between two moves.</summary>
internal sealed class WeekScript
{
    private const int Tasks = 4;

    /// <summary>The operator leaves a plan alone after this many steps.</summary>
    private const int AttendedSteps = 8;

    private readonly Week week;
    private readonly PlanActions plans;
    private readonly SettingsActions settings;
    private readonly ConstraintActions constraints;
    private readonly ClusterActions cluster;
    private readonly AlertCheck alerts;

    public WeekScript(Week week)
    {
        (this.week, plans, settings, constraints, alerts) = (week, new(week), new(week), new(week), new(week));
        cluster = new ClusterActions(week, constraints);
    }

    private Random Random => week.Random;

    private KnownPlan? Proposed => week.Book.All.LastOrDefault(plan => plan.Summary.State == PlanState.Proposed);

    public async Task RunAsync()
    {
        week.Story.Tell($"{week.Shape}");
        await week.OpenAsync();
        await cluster.SetLimitsAsync();
        await settings.SaveAsync("remove the default policy", week.Rules);
        await MaybeAsync(0.5, settings.AddNightWindowAsync);
        for (var task = 0; task < Tasks; task++)
        {
            await week.RunUntilAsync(week.Shape.Start + ((week.Shape.End - week.Shape.Start) * (task + Random.NextDouble()) / (Tasks + 1)));
            await LiftAsync(probability: 0.7);
            await Random.OneOfAsync(
                (6, MoveByHandAsync), (3, PredictOverloadAsync), (2, OverloadAsync), (2, ExcludeAsync),
                (week.Rules.Mode == Mode.Scaling ? 2 : 0, OutgrowAsync), (week.Shape.Engine == Engine.Nodes ? 1 : 0, AddNodeAsync));
            await AttendAsync();
            await MaybeAsync(0.5, TakeBackAsync);
        }

        await FinishAsync();
    }

    private Task MaybeAsync(double probability, Func<Task> action) => Random.Chance(probability) ? action() : Task.CompletedTask;

    private Task DecideAsync(KnownPlan? plan) => plan is null ? Task.CompletedTask : plans.DecideAsync(plan);

    private async Task MoveByHandAsync()
    {
        var isForWindow = Random.Chance(0.3);
        await MaybeAsync(isForWindow ? 1 : 0, () => settings.AddNearWindowAsync(isFreeze: false));
        if (await plans.MoveAsync() is { } plan)
        {
            await (isForWindow ? plans.ApproveAsync(plan, PlanTiming.Window) : Random.OneOfAsync(
                (2, () => plans.ApproveFreshAsync(plan)), (3, () => plans.PressAsync(plan))));
        }

        await MaybeAsync(week.Rules.Mode == Mode.Watching ? 0.6 : 0, () => cluster.RestartAsync(Mode.Moves));
    }

    private async Task PredictOverloadAsync()
    {
        var isLate = Random.Chance(0.4);
        await MaybeAsync(isLate ? 0 : 0.6, settings.EnablePolicyAsync);
        await MaybeAsync(week.Rules.BalancesLeaders ? 0 : 0.4, settings.ToggleLeaderBalancingAsync);
        var (rise, server) = AddHotSpot(week.Now.AddMinutes(isLate ? Random.Next(100, 400) : Random.Pick(5, 15, 120)), isPredicted: true);
        await week.ForecastAsync();
        await week.TickAsync();
        if (!isLate || Proposed is not { } plan)
        {
            await DecideAsync(Proposed);
            return;
        }

        var late = rise.From.AddMinutes(Random.Next(70, 300));
        if (Random.Chance(0.5))
        {
            await settings.AddAsync(settings.Draw(isFreeze: false, late, TimeSpan.FromHours(1)));
            await plans.ApproveAsync(plan, PlanTiming.Window);
        }
        else
        {
            await plans.ApproveAsync(plan, PlanTiming.At, late);
        }

        await alerts.CheckLatePlanAsync(rise, server);
    }

    private async Task OverloadAsync()
    {
        await MaybeAsync(0.7, settings.EnablePolicyAsync);
        var known = week.Book.All.Count();
        AddHotSpot(week.Now, isPredicted: false);
        for (var step = 0; step < 5 && week.Book.All.Count() == known; step++)
        {
            await week.TickAsync();
        }

        await DecideAsync(week.Book.All.Count() == known ? await plans.CreateAsync() : Proposed);
    }

    private (Rise Rise, int Server) AddHotSpot(DateTimeOffset from, bool isPredicted)
    {
        var server = week.Cluster.LeaderOf(Random.Next(WeekShape.Segments));
        var segments = Random.Some(week.Cluster.SegmentsOf(server), 8);
        var rise = new Rise(from, from.AddMinutes(Random.Next(60, 180)), segments, Random.Next(620, 720), isPredicted);
        week.Load.Rises.Add(rise);
        week.Book.Disturb();
        week.Story.Tell(FormattableString.Invariant(
            $"{(isPredicted ? "predicted" : "unforeseen")} overload of {week.Cluster.NameOf(server)}, {rise.From:HH:mm} to {rise.To:HH:mm}"));
        return (rise, server);
    }

    private async Task OutgrowAsync()
    {
        await MaybeAsync(0.4, settings.EnablePolicyAsync);
        var from = week.Now.AddMinutes(Random.Pick(15, 90));
        var millicores = week.Load.Usual * (week.Shape.Engine == Engine.Valkey ? 2.2 : 1.6);
        week.Load.Rises.Add(new Rise(from, from.AddHours(3), [.. Enumerable.Range(0, WeekShape.Segments)], millicores, IsPredicted: true));
        await week.ForecastAsync();
        await cluster.HappenAsync(FormattableString.Invariant($"the load is predicted to outgrow the cluster at {from:HH:mm}"));
        await week.Plane.ProposeResizeAsync();
        await week.Book.ReadAsync();
        await DecideAsync(Proposed);
    }

    private async Task AddNodeAsync()
    {
        await cluster.HappenAsync($"{week.Cluster.NameOf(week.Cluster.Provision())} joins");
        var node = week.Cluster.IdOf(week.Cluster.Servers[^1]);
        await week.RunUntilAsync(week.Now.AddMinutes(2));
        await week.RecordAsync($"fill it: {(await week.Plane.Bench.ForMemberAsync(node, Random.Chance(0.5), "ann", default)).Detail}");
        await DecideAsync(Proposed);
    }

    private async Task ExcludeAsync()
    {
        await constraints.ExcludeUnknownAsync();
        if (week.Cluster is ValkeyCluster valkey && Random.Chance(0.3))
        {
            var replica = Random.Pick([.. valkey.Replicas]);
            var constraint = await constraints.AddAsync([], [replica]);
            valkey.Replace(replica);
            await cluster.HappenAsync($"another tool replaces {valkey.NameOf(replica)} by a new server");
            await alerts.CheckLostServerAsync(constraint);
            return;
        }

        var server = week.Cluster.LeaderOf(Random.Next(WeekShape.Segments));
        var earlier = Random.Chance(0.5) ? await plans.MoveAsync(server) : null;
        await constraints.AddAsync([], [server]);
        await MaybeAsync(0.3, () => cluster.RestartAsync(week.Rules.Mode));
        await cluster.ReaddressAsync(server);
        await MaybeAsync(0.3, () => cluster.RestartAsync(week.Rules.Mode));
        await DecideAsync(earlier ?? await plans.MoveAsync(server));
    }

    // Skips the time in which the plans only wait, so that most interruptions meet a plan between two moves.
    private async Task AttendAsync()
    {
        for (var step = 0; step < AttendedSteps && week.Book.Going.Any(); step++)
        {
            await MaybeAsync(0.3, InterruptAsync);
            if (week.Cluster.InFlight.Count == 0 && !week.Waits.IsAnyPlanFree)
            {
                await week.RunUntilAsync(week.Now.AddHours(Random.Pick(0.05, 1, 12)), () => week.Waits.IsAnyPlanFree);
                await MaybeAsync(0.3, () => LiftAsync(probability: 0.7));
            }

            await week.TickAsync();
        }
    }

    private Task InterruptAsync()
    {
        var isByPolicy = week.Book.Going.Any(plan => plan.Approval?.Policy is not null);
        var open = week.Book.All.Where(plan => plan.IsOpen).ToList();
        return Random.OneOfAsync(
            (4, () => settings.AddNearWindowAsync(isFreeze: true)), (2, settings.ChangeWindowAsync),
            (isByPolicy ? 14 : 0, settings.RestrictPolicyAsync), (2, settings.ToggleTwoPersonRuleAsync),
            (1, settings.ToggleLeaderBalancingAsync), (3, () => cluster.SetPauseAsync(!week.Rules.IsPaused)), (2, cluster.RestartAsync),
            (3, constraints.ForbidAsync), (1, constraints.ExcludeUnknownAsync), (4, () => plans.PressAsync(Random.Pick(open))),
            (1, MoveByHandAsync), (1, cluster.RollBackAsync), (1, cluster.TransferLeaderAsync), (2, cluster.FailOrRecoverAsync),
            (1, cluster.FailOverAsync), (1, () => cluster.ReaddressAsync()));
    }

    private async Task TakeBackAsync()
    {
        await MaybeAsync(0.25, () => week.RunUntilAsync(week.Now.AddMinutes(Random.Pick(9, 10, 30))));
        await MaybeAsync(0.3, () => Random.OneOfAsync(
            (2, () => settings.AddNearWindowAsync(isFreeze: true)), (1, () => cluster.SetPauseAsync(true)), (1, constraints.ForbidAsync)));
        if (week.Book.All.LastOrDefault(plan => plan.Summary.MayBeUndone) is { } ended)
        {
            await Random.OneOfAsync((4, () => plans.RevertAsync(ended)), (1, cluster.RollBackAsync), (1, cluster.TransferLeaderAsync));
            await week.TickAsync();
            await MaybeAsync(0.5, AttendAsync);
        }
    }

    /// <summary>Lifts each obstacle with a probability.</summary>
    private async Task LiftAsync(double probability)
    {
        double If(bool condition) => condition ? probability : 0;

        await MaybeAsync(If(week.Cluster.Down.Count > 0), cluster.FailOrRecoverAsync);
        await MaybeAsync(If(week.Rules.IsPaused), () => cluster.SetPauseAsync(false));
        await MaybeAsync(If(week.Rules.Constraints.Count > 0), constraints.RemoveAllAsync);
        await MaybeAsync(If(week.Rules.NeedsTwoPeople) / 2, settings.ToggleTwoPersonRuleAsync);
        await MaybeAsync(If(week.Rules.Mode == Mode.Watching) / 2, () => cluster.RestartAsync(Mode.Moves));
    }

    // With every obstacle lifted and a window open all day, each approved plan has to end.
    private async Task FinishAsync()
    {
        await week.RunUntilAsync(week.Shape.End, () => !week.Book.Going.Any());
        week.Load.Rises.Clear();
        await LiftAsync(probability: 1);
        await MaybeAsync(week.Book.Going.Any() && week.Rules.Mode != Mode.Scaling ? 1 : 0, () => cluster.RestartAsync(Mode.Scaling));
        await settings.SaveAsync("replace all windows by a maintenance window that is always open", week.Rules with
        {
            Windows = [new Window("always", IsFreeze: false, [], TimeOnly.MinValue, TimeOnly.MinValue, TimeZoneInfo.Utc)],
            Policies = [.. week.Rules.Policies.Select(policy => policy with { Window = "" })],
        });
        var lastStart = week.Book.Going.Select(plan => plan.Summary.StartAt).Append(week.Now).Max()!.Value;
        await week.RunUntilAsync(lastStart.AddHours(25), () => !week.Book.Going.Any());
        foreach (var plan in week.Book.Going)
        {
            week.Story.Fail("a plan never ends", $"{plan.Name} is {plan.Summary.State}, and its wait is {plan.Summary.Wait?.Detail ?? "null"}");
        }
    }
}
