using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Demo;

public sealed class DemoStoryTests
{
    private static readonly DateTimeOffset Origin = TestClock.Start;

    [Fact]
    public void The_story_follows_the_first_plan_through_its_peak_to_the_comparison()
    {
        var done = Plan("a", PlanState.Done, 0.1);

        Assert.Equal(DemoStage.Preparing, At(0).Stage);
        Assert.Equal(DemoStage.Preparing, At(0.2, Plan("r", PlanState.Proposed, 0.1) with { Kind = "reactive" }).Stage);
        Assert.Equal(new(DemoStage.PlanWaiting, "a", Origin.AddHours(5)), At(0.2, Plan("a", PlanState.Proposed, 0.1)));
        Assert.Equal(DemoStage.Scheduled, At(0.3, Plan("a", PlanState.Scheduled, 0.1)).Stage);
        Assert.Equal(DemoStage.Migrating, At(0.3, Plan("a", PlanState.Running, 0.1)).Stage);
        Assert.Equal(DemoStage.AwaitingPeak, At(4.9, done).Stage);
        Assert.Equal(DemoStage.AtPeak, At(5, done).Stage);
        Assert.Equal(DemoStage.PeakPassed, At(7.5, done, Plan("b", PlanState.Proposed, 6)).Stage);
        Assert.Equal(DemoStage.Comparing, At(10, done).Stage);
        Assert.Equal(DemoStage.Ended, At(16, done).Stage);
    }

    [Fact]
    public void The_peak_is_said_to_have_passed_only_once_its_load_has_halved()
    {
        var profile = new DemoProfile(16, DemoStory.WorkloadOrigin(Origin), 0, 100, seed: 1) { BandOnWeekends = 1 };
        var hours = Enumerable.Range(0, 160).Select(tenths => tenths / 10.0);

        var passed = hours.First(hour => At(hour, Plan("a", PlanState.Done, 0)).Stage == DemoStage.PeakPassed);

        Assert.InRange(profile.Rates(Origin.AddHours(passed)).Sum(), 1, 50);
    }

    [Fact]
    public void A_replaced_plan_and_the_plans_of_an_earlier_run_do_not_count()
    {
        var progress = At(0.3, Plan("old", PlanState.Done, -9), Plan("a", PlanState.Stale, 0.1), Plan("b", PlanState.Proposed, 0.2));

        Assert.Equal((DemoStage.PlanWaiting, "b"), (progress.Stage, progress.Plan));
    }

    [Fact]
    public void The_clock_does_not_stay_slow_without_a_plan_to_decide()
    {
        Assert.Equal(DemoStage.Ended, At(0.2, Plan("a", PlanState.Rejected, 0.1)).Stage);
        Assert.Equal(DemoStage.Ended, At(1).Stage);
        Assert.Equal(DemoStage.Ended, At(5.1, Plan("a", PlanState.Proposed, 0.1)).Stage);
        Assert.Equal(144, DemoStory.Factor(DemoStage.Ended, copying: true, 144));
    }

    [Fact]
    public void The_clock_is_slow_while_the_first_plan_waits_or_copies()
    {
        Assert.Equal(4, DemoStory.Factor(DemoStage.PlanWaiting, copying: false, 144));
        Assert.Equal(1, DemoStory.Factor(DemoStage.PlanWaiting, copying: false, 1));
        Assert.Equal(4, DemoStory.Factor(DemoStage.Migrating, copying: true, 144));
        Assert.Equal(144, DemoStory.Factor(DemoStage.Migrating, copying: false, 144));
        Assert.Equal(144, DemoStory.Factor(DemoStage.Comparing, copying: false, 144));
    }

    [Theory]
    [InlineData("", 1, "plans/abcd1234")]
    [InlineData("plans", 1, "plans/abcd1234")]
    [InlineData("plans/ffff", 1, "plans/abcd1234")]
    [InlineData("plans/abcd", 2, null)]
    [InlineData("plans/abcd1234", 2, null)]
    public void The_tour_links_to_the_waiting_plan_from_every_other_page(string path, int number, string? link)
    {
        var step = TourStep.Of(new(DemoStage.PlanWaiting, "abcd1234"), path, "14:00", canRollBack: true)!;

        Assert.Equal((number, link), (step.Number, step.Link?.Url));
    }

    private static DemoProgress At(double hours, params PlanSummary[] plans) => DemoStory.Of(plans, Origin, Origin.AddHours(hours));

    private static PlanSummary Plan(string id, PlanState state, double hours) =>
        new(id, state, Origin.AddHours(hours), "", 5, 0, 0, 2, 1, 60, 0, 1, null, null, "", state == PlanState.Done ? 5 : 0, 0, null);
}
