using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>What the operator sets out to do. Most tasks leave a plan approved.</summary>
internal sealed class WeekTasks(
    Week week, PlanActions plans, SettingsActions settings, ConstraintActions constraints, ClusterActions cluster,
    MigrationActions migrations)
{
    private readonly AlertCheck alerts = new(week);

    private Random Random => week.Random;

    private KnownPlan? Proposed => week.Book.All.LastOrDefault(plan => plan.Summary.State == PlanState.Proposed);

    public async Task MoveByHandAsync()
    {
        var isForWindow = Random.Chance(0.3);
        await (isForWindow ? settings.AddNearWindowAsync(isFreeze: false) : Task.CompletedTask);
        if (await plans.MoveAsync() is { } plan)
        {
            await (isForWindow ? plans.ApproveAsync(plan, PlanTiming.Window) : Random.OneOfAsync(
                (2, () => plans.ApproveFreshAsync(plan)), (3, () => plans.PressAsync(plan))));
        }
    }

    public async Task CrossClockChangeAsync(TimeZoneInfo zone)
    {
        var isFreeze = Random.Chance(0.5);
        await (isFreeze ? settings.AddNightWindowAsync(isFreeze, zone) : settings.AddMorningWindowAsync(zone));
        if (await plans.MoveAsync() is { } plan)
        {
            await plans.ApproveAsync(plan, isFreeze ? PlanTiming.Now : PlanTiming.Window);
        }
    }

    public async Task AdviseAsync()
    {
        await cluster.EnterAsync(Mode.Watching);
        await Random.OneOfAsync((2, MoveByHandAsync), (1, OverloadAsync));
        await week.RunUntilAsync(week.Now.AddMinutes(Random.Pick(0, 1, 200)));
        await cluster.RestartAsync(Random.Pick(Mode.Moves, Mode.Scaling));
        await Random.MaybeAsync(0.5, () => DecideAsync(Proposed));
    }

    public async Task PredictOverloadAsync()
    {
        var isLate = Random.Chance(0.4);
        await Random.MaybeAsync(isLate ? 0 : 0.6, settings.EnablePolicyAsync);
        await Random.MaybeAsync(week.Rules.BalancesLeaders ? 0 : 0.4, settings.ToggleLeaderBalancingAsync);
        var (rise, server) = AddHotSpot(week.Now.AddMinutes(isLate ? Random.Next(100, 400) : Random.Pick(5, 15, 120)), isPredicted: true);
        await week.ForecastAsync();
        await week.TickAsync();
        if (!isLate || Proposed is not { } plan)
        {
            await DecideAsync(Proposed);
            return;
        }

        // A second plan for the same overload would rightly be credited.
        await settings.SetPlanningAsync(isOn: Random.Chance(0.3));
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

        await alerts.CheckLatePlanAsync(rise, server, Situation.LatePlan);
        await settings.SetPlanningAsync(isOn: true);
    }

    /// <summary>A plan is approved in time, and only then held until after its overload has begun.</summary>
    public async Task DelayAsync()
    {
        var cause = Random.Pick(Situation.LateByFreeze, Situation.LateByPause, Situation.LateByPolicyWindow);
        var isByPolicy = cause == Situation.LateByPolicyWindow;
        await (isByPolicy ? settings.EnablePolicyAsync() : Task.CompletedTask);
        var (rise, server) = AddHotSpot(week.Now.AddMinutes(isByPolicy ? Random.Next(14, 20) : Random.Next(100, 400)), isPredicted: true);
        await week.ForecastAsync();

        // Only the planner has its turn, or a policy's plan would start at once.
        await week.Plane.PlanAsync();
        await week.Book.ReadAsync();
        if (!isByPolicy && Proposed is { } plan)
        {
            await plans.ApproveAsync(plan, PlanTiming.At, week.Now.AddMinutes(30));
        }

        if (!week.Book.Going.Any(going => (going.Approval?.Policy is not null) == isByPolicy))
        {
            return;
        }

        await settings.SetPlanningAsync(isOn: Random.Chance(0.3));
        var end = rise.From.AddMinutes(Random.Next(70, 300));
        await (cause switch
        {
            Situation.LateByFreeze => settings.AddAsync(settings.Draw(isFreeze: true, week.Now, end - week.Now)),
            Situation.LateByPause => cluster.SetPauseAsync(true),
            _ => settings.KeepOneMaintenanceWindowAsync(isOpen: false, end),
        });
        await alerts.CheckLatePlanAsync(rise, server, cause);
        await settings.SetPlanningAsync(isOn: true);
    }

    /// <summary>Adds a constraint between two segments before or after a plan starts, or changes one of its migrations.</summary>
    public async Task MeddleAsync()
    {
        if (await plans.MoveAsync() is not { } plan)
        {
            return;
        }

        var isEarly = Random.Chance(0.35);
        await (isEarly ? constraints.RelateAsync(plan) : Task.CompletedTask);
        await (week.Rules.Constraints.Count == 0 ? plans.ApproveFreshAsync(plan) : plans.ApproveAsync(plan, PlanTiming.Now));
        await week.TickAsync();
        await Random.MaybeAsync(isEarly ? 0 : 0.7, () => constraints.RelateAsync(plan));
        await Random.OneOfAsync((2, migrations.PauseAsync), (1, migrations.CancelAsync), (1, () => Task.CompletedTask));
    }

    public async Task OverloadAsync()
    {
        await Random.MaybeAsync(0.7, settings.EnablePolicyAsync);
        var known = week.Book.All.Count();
        AddHotSpot(week.Now, isPredicted: false);
        for (var step = 0; step < 5 && week.Book.All.Count() == known; step++)
        {
            await week.TickAsync();
        }

        await DecideAsync(week.Book.All.Count() == known ? await plans.CreateAsync() : Proposed);
    }

    public async Task OutgrowAsync()
    {
        await cluster.EnterAsync(Mode.Scaling);
        await settings.SetScaleInAsync(isOn: false, maximum: null);
        await Random.MaybeAsync(0.4, settings.EnablePolicyAsync);
        var from = week.Now.AddMinutes(Random.Pick(15, 90));
        var leaders = Enumerable.Range(0, WeekShape.Segments).Select(week.Cluster.LeaderOf).Distinct().Count();
        var millicores = ((week.Shape.Engine == Engine.Valkey ? 0.72 : 0.58) * WeekShape.Millicores * leaders) - week.Load.Usual;
        week.Load.Rises.Add(new Rise(from, from.AddHours(3), [.. Enumerable.Range(0, WeekShape.Segments)], millicores, IsPredicted: true));
        await week.ForecastAsync();
        await cluster.HappenAsync(FormattableString.Invariant($"the load is predicted to outgrow the cluster at {from:HH:mm}"));
        await week.Plane.ProposeResizeAsync();
        await week.Book.ReadAsync();
        await DecideAsync(Proposed);

        // A resize that is stopped before its fill has empty servers to remove.
        if (Random.Chance(0.35) && week.Book.Going.FirstOrDefault(plan => plan.Summary.Resize is not null) is { } resize)
        {
            await week.RunUntilAsync(week.Now.AddHours(12), () => resize.Summary.State == PlanState.Running);
            await week.RunUntilAsync(week.Now + (WeekShape.Step * Random.Next(3)));
            await Random.MaybeAsync(0.5, () => settings.AddNearWindowAsync(isFreeze: true));
            await plans.PressAsync(resize);
            await week.RunUntilAsync(week.Now + (2 * WeekShape.Step));
            await week.TickAsync();
        }
    }

    public async Task AddNodeAsync()
    {
        await cluster.HappenAsync($"{week.Cluster.NameOf(week.Cluster.Provision())} joins");
        var node = week.Cluster.IdOf(week.Cluster.Servers[^1]);
        await week.RunUntilAsync(week.Now.AddMinutes(2));
        var outcome = await week.Plane.Bench.ForMemberAsync(node, replicas: Random.Chance(0.5), "ann", default);
        await week.RecordAsync($"request a plan for the new node: {outcome.Detail}");
        week.Book.All.FirstOrDefault(plan => plan.Id == outcome.Id && plan.Summary.RequestedBy == "ann")?.People.Add("ann");
        await DecideAsync(Proposed);
    }

    public async Task ExcludeAsync()
    {
        await constraints.ExcludeUnknownAsync();
        if (week.Cluster is ValkeyCluster valkey && Random.Chance(0.5))
        {
            var replica = Random.Pick([.. valkey.Replicas.Intersect(week.ListedServers)]);
            var constraint = await constraints.AddAsync(Restriction.Exclude, [replica]);
            valkey.Replace(replica);
            await cluster.HappenAsync($"another tool replaces {valkey.NameOf(replica)} by a new server");
            await alerts.CheckLostServerAsync(constraint);
            return;
        }

        var server = week.Cluster.LeaderOf(Random.Next(WeekShape.Segments));
        var earlier = Random.Chance(0.5) ? await plans.MoveAsync(server) : null;
        await constraints.AddAsync(Restriction.Exclude, [server]);
        await Random.MaybeAsync(0.3, () => cluster.RestartAsync(week.Rules.Mode));
        await cluster.ReaddressAsync(server);
        await Random.MaybeAsync(0.3, () => cluster.RestartAsync(week.Rules.Mode));
        await DecideAsync(earlier ?? await plans.MoveAsync(server));
    }

    private (Rise Rise, int Server) AddHotSpot(DateTimeOffset from, bool isPredicted)
    {
        var server = week.Cluster.LeaderOf(Random.Next(WeekShape.Segments));
        var segments = Random.Some(week.Cluster.SegmentsOf(server), 8);
        var rise = new Rise(from, from.AddMinutes(Random.Next(60, 180)), segments, Random.Next(620, 720), isPredicted);
        week.Load.Rises.Add(rise);
        week.Book.Disturb();
        var kind = isPredicted ? "predicted" : "unforeseen";
        week.Story.Tell(FormattableString.Invariant($"{kind} overload of {week.Cluster.NameOf(server)}, {from:HH:mm} to {rise.To:HH:mm}"));
        return (rise, server);
    }

    private Task DecideAsync(KnownPlan? plan) => plan is null ? Task.CompletedTask : plans.DecideAsync(plan);
}
