using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Contracts;

public sealed class SimulatedWeekTests
{
    [Theory]
    [InlineData(0, 0, "No server was overloaded in the last 7 days, so plans would have prevented nothing.")]
    [InlineData(90, -5, "Plans would have prevented none of 90 minutes of overload in the last 7 days.")]
    [InlineData(90, 75, "Plans would have prevented 75 of 90 minutes of overload in the last 7 days.")]
    public void It_says_so_when_plans_would_have_brought_nothing(double overload, double prevented, string expected) =>
        Assert.Equal(expected, new SimulatedWeek(SimulationState.Done, 167, overload, prevented, null).Plans.Replace('\u00A0', ' '));

    [Fact]
    public void An_unknown_saving_is_not_zero()
    {
        var week = new SimulatedWeek(SimulationState.Running, 0, null, null, null);

        Assert.Null(week.Advice);
        Assert.Equal("The capacity advice would have saved nothing.", (week with { Savings = new(168, 3, 3, 0, null) }).Advice);
    }
}
