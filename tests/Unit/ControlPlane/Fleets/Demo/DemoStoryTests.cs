using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Demo;

public sealed class DemoStoryTests
{
    private static readonly DateTimeOffset Origin = TestClock.Start;

    [Fact]
    public void The_story_follows_the_first_plan_into_the_sale()
    {
        var done = Plan("a", PlanState.Done, 0.1);

        Assert.Equal(DemoStage.Preparing, At(0).Stage);
        Assert.Equal(DemoStage.Preparing, At(0.2, Plan("r", PlanState.Proposed, 0.1) with { Kind = "reactive" }).Stage);
        Assert.Equal(new(DemoStage.PlanWaiting, "a", Origin.AddHours(1)), At(0.2, Plan("a", PlanState.Proposed, 0.1)));
        Assert.Equal(DemoStage.Scheduled, At(0.3, Plan("a", PlanState.Scheduled, 0.1)).Stage);
        Assert.Equal(DemoStage.Migrating, At(0.3, Plan("a", PlanState.Running, 0.1)).Stage);
        Assert.Equal(DemoStage.AwaitingSale, At(0.9, done).Stage);
        Assert.Equal(DemoStage.SaleOpen, At(1, done).Stage);
        Assert.Equal(DemoStage.Measured, At(1.5, done, Plan("b", PlanState.Proposed, 1.2)).Stage);
        Assert.Equal(DemoStage.Ended, At(20, done).Stage);
    }

    [Fact]
    public void Every_step_has_a_button_that_leads_on_and_the_tour_ends_on_the_heatmap()
    {
        foreach (var stage in Enum.GetValues<DemoStage>().Where(stage => stage != DemoStage.Ended))
        {
            foreach (var path in (string[])["", "fleet", "plans/abcd", "migrations", "heatmap"])
            {
                var step = TourStep.Of(new(stage, "abcd", Origin), path, "14:00")!;

                Assert.Equal(step.Action == TourAction.Open, step.Url is not null && Urls.Rooted(step.Url) != $"/{path}");
                Assert.Equal(stage == DemoStage.Measured && path == "heatmap", step.Action == TourAction.Finish);
            }
        }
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
        Assert.Equal(DemoStage.Ended, At(1.1, Plan("a", PlanState.Proposed, 0.1)).Stage);
        Assert.Equal(144, DemoStory.Factor(DemoStage.Ended, copying: true, 144));
    }

    [Fact]
    public void The_clock_is_slow_while_the_first_plan_waits_or_copies()
    {
        Assert.Equal(2, DemoStory.Factor(DemoStage.PlanWaiting, copying: false, 144));
        Assert.Equal(1, DemoStory.Factor(DemoStage.PlanWaiting, copying: false, 1));
        Assert.Equal(2, DemoStory.Factor(DemoStage.Migrating, copying: true, 144));
        Assert.Equal(144, DemoStory.Factor(DemoStage.Migrating, copying: false, 144));
        Assert.Equal(1000, DemoStory.Factor(DemoStage.AwaitingSale, copying: false, 144));
    }

    [Theory]
    [InlineData("", 1, "plans/abcd1234")]
    [InlineData("plans", 1, "plans/abcd1234")]
    [InlineData("plans/ffff", 1, "plans/abcd1234")]
    [InlineData("plans/abcd", 2, null)]
    [InlineData("plans/abcd1234", 2, null)]
    public void The_tour_links_to_the_waiting_plan_from_every_other_page(string path, int number, string? link)
    {
        var step = TourStep.Of(new(DemoStage.PlanWaiting, "abcd1234"), path, "14:00")!;

        Assert.Equal((number, link), (step.Number, step.Url));
    }

    private static DemoProgress At(double hours, params PlanSummary[] plans) => DemoStory.Of(plans, Origin, Origin.AddHours(hours));

    private static PlanSummary Plan(string id, PlanState state, double hours) =>
        new(id, state, Origin.AddHours(hours), "", 5, 0, 0, 2, 1, 60, 0, 1, null, null, "", state == PlanState.Done ? 5 : 0, 0, null);
}
