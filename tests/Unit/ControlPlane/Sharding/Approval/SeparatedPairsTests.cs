using ShardConsole.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>Even segments share a shard. 0 and 2 are used together, as are 4 and 6, and 1 and 2.</summary>
public sealed class SeparatedPairsTests
{
    [Theory]
    [InlineData(new[] { 0, 2 }, false, "^$")]
    [InlineData(new[] { 0, 2, 4 }, false, @"together: segment 4 from segment 6\.")]
    [InlineData(new[] { 0, 6 }, false, @"together: segment 4 from segment 6; segment 0 from segment 2\.")]
    [InlineData(new[] { 0 }, true, @"together: slots 0–\d+ from slots \d+–\d+\.")]
    public async Task A_stored_plan_warns_of_the_pairs_that_it_separates(int[] moved, bool hasOwnLayout, string expected)
    {
        using var world = new PlanWorld();
        world.Fleet.State = world.Fleet.State with { OwnLayout = hasOwnLayout ? world.Fleet.State.Layout : null };
        world.Patterns.Known = [new(new(0), new(2), 50), new(new(4), new(6), 60), new(new(2), new(4), 1), new(new(1), new(2), 50)];
        var (plans, plan) = (new PlanStore(world.Database, new(), world.Audit, world.Fleet, world.Patterns), PlanWorld.Of("hot", moved));

        await plans.ProposeAsync(plan, new(0, null, null, 0, 0, 1, null, null, [], [], ""), "ann", default);

        var summary = PlanViews.Summary(await world.FindAsync(plan), world.Fleet.State, world.Settings.Now, plan.MadeAt);
        Assert.Matches(expected, string.Concat(summary.Warnings));
    }
}
