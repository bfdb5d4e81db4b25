using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>Has the cluster shrink, and interrupts each step of the scale-in. The steps are too short for chance to meet them.</summary>
internal sealed class ScaleInTask(Week week, PlanActions plans, SettingsActions settings, ClusterActions cluster)
{
    private const int FewestPrimaries = 3;

    private Random Random => week.Random;

    private int Primaries => week.Cluster.Servers.Count - ((week.Cluster as ValkeyCluster)?.Replicas.Count() ?? 0);

    public async Task RunAsync()
    {
        var isByPolicy = Random.Chance(0.4);
        await PrepareAsync();
        await (isByPolicy ? settings.EnablePolicyAsync() : settings.SaveAsync("delete the policy", week.Rules with { Policies = [] }));
        if (await ProposeAsync() is not { } plan)
        {
            week.Story.Tell($"no scale-in is proposed: {week.Plane.Get<ScalingJournal>().Outlook.NoResize}");
            return;
        }

        var isOpenAtFirst = Random.Chance(0.7);
        if (plan.IsGoing || Random.Chance(0.7))
        {
            await settings.KeepOneMaintenanceWindowAsync(isOpen: plan.IsGoing || isOpenAtFirst);
            await (plan.IsGoing ? Task.CompletedTask : plans.ApproveAsync(plan, PlanTiming.Window));
        }
        else
        {
            await plans.DecideAsync(plan);
        }

        // The other interruptions of the week may meet it instead.
        await Random.MaybeAsync(0.85, () => FollowAsync(plan));
    }

    private async Task PrepareAsync()
    {
        // A drain cannot take the segments of an approved plan, or those in a rollback window.
        foreach (var plan in week.Book.All.Where(plan => plan.Summary.State is PlanState.Approved or PlanState.Scheduled).ToList())
        {
            await plans.RejectAsync(plan);
        }

        await (week.Cluster.Retained.Count > 0 ? week.RunUntilAsync(week.Now.AddMinutes(11)) : Task.CompletedTask);
        if (Primaries <= Math.Max(FewestPrimaries, (week.Cluster as NodeCluster)?.Fleet.State.MetaReplicas.Count() ?? 0))
        {
            week.Cluster.Grow();
            await cluster.HappenAsync($"another tool adds {week.Cluster.NameOf(week.Cluster.Servers[^1])}");
        }

        week.Cluster.Provisioner.HandOverAll();
        await cluster.RestartAsync(Mode.Scaling);
        await week.TickAsync();
    }

    private async Task<KnownPlan?> ProposeAsync()
    {
        // A scale-in for spare capacity would need a day of history. One to a lowered maximum needs none.
        await settings.SetScaleInAsync(isOn: true, Math.Max(FewestPrimaries, Primaries - 1));
        await week.ForecastAsync();
        await week.TickAsync();
        await week.Plane.ProposeResizeAsync();
        await week.Book.ReadAsync();
        return week.Book.All.LastOrDefault(plan => plan.IsScaleIn && plan.IsOpen);
    }

    private async Task FollowAsync(KnownPlan plan)
    {
        foreach (var step in Enum.GetValues<ScaleInStep>())
        {
            await week.RunUntilAsync(week.Now.AddHours(6), () => !plan.IsGoing || week.ScaleIns.StepOf(plan) >= step);
            if (!plan.IsGoing || week.ScaleIns.StepOf(plan) != step)
            {
                continue;
            }

            if (step != ScaleInStep.Waiting && Random.Chance(0.08))
            {
                await plans.StopAsync(plan);
                await week.ScaleIns.CheckStoppedAsync(plan);
                return;
            }

            var hasWindow = plan.Approval is { Policy: not null } or { Binding: WindowBinding.Bound };

            // Few plans reach the last step with a window.
            var closing = step == ScaleInStep.Removing ? 8 : 2;
            await Random.OneOfAsync((2, FreezeAsync), (hasWindow ? closing : 0, CloseWindowAsync), (2, PauseAsync), (2, RestartAsync));
            await (plan.Summary.State == PlanState.Scheduled && hasWindow ? OpenWindowAsync() : Task.CompletedTask);
        }
    }

    private async Task FreezeAsync()
    {
        var freeze = settings.Draw(isFreeze: true, week.Now.AddMinutes(-1), TimeSpan.FromHours(1));
        await settings.AddAsync(freeze);
        await HoldAsync();
        await settings.SaveAsync($"remove {freeze}", week.Rules with { Windows = [.. week.Rules.Windows.Except([freeze])] });
    }

    private async Task CloseWindowAsync()
    {
        await settings.KeepOneMaintenanceWindowAsync(isOpen: false);
        await HoldAsync();
        await OpenWindowAsync();
    }

    private Task OpenWindowAsync() => settings.KeepOneMaintenanceWindowAsync(isOpen: true);

    private async Task PauseAsync()
    {
        await cluster.SetPauseAsync(true);
        await HoldAsync();
        await cluster.SetPauseAsync(false);
    }

    private async Task RestartAsync()
    {
        await cluster.RestartAsync(Random.Chance(0.3) ? Mode.Moves : Mode.Scaling);
        await cluster.EnterAsync(Mode.Scaling);
    }

    // A long hold outlasts the deadline of a step, which must not count it.
    private async Task HoldAsync()
    {
        for (var poll = Random.Pick(1, 2, 5); poll > 0; poll--)
        {
            await week.TickAsync();
        }

        await Random.MaybeAsync(0.3, () => week.RunUntilAsync(week.Now.AddMinutes(40)));
    }
}
