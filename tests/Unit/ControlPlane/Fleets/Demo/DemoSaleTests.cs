using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Demo;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Fleets.Demo;

public sealed class DemoSaleTests
{
    private static readonly DateTimeOffset Peak = new(2026, 3, 4, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("Expired", 5, 4, "SaleAnnounced")]
    [InlineData("Proposed", 5, 4, "ScaleOutWaiting")]
    [InlineData("Running", 5, 4, "Resizing")]
    [InlineData("Done", 5, 12, "ScaledOut")]
    [InlineData("Proposed", 3, 10, "SaleAnnounced")]
    [InlineData("Proposed", 3, 15, "ScaleInWaiting")]
    [InlineData("Proposed", 3, 23, "Ended")]
    [InlineData("Done", 3, 16, "Ended")]
    [InlineData("Rejected", 5, 4, "Ended")]
    public void The_stage_follows_the_latest_resize(string state, int to, int hour, string stage)
    {
        var plan = new PlanSummary(
            "a", Enum.Parse<PlanState>(state), Peak.AddHours(4), "", 0, 0, 0, 0, 0, 0, 0, 1, null, null, "", 0, 0, null)
        {
            Resize = new PlanResize(4, to, 0, []),
        };

        Assert.Equal(stage, new DemoSale(Peak).Of([plan], Peak.AddHours(hour)).Stage.ToString());
    }
}
