using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class ControlPlaneOptionsTests
{
    [Theory]
    [InlineData(0.0)]
    [InlineData(0.5)]
    [InlineData(-1.0)]
    [InlineData(1001.0)]
    [InlineData(double.NaN)]
    public void A_clock_that_stands_or_runs_away_is_refused(double factor) =>
        Assert.StartsWith("--clock ", Assert.Single(new ControlPlaneOptions { Clock = factor }.Problems()), StringComparison.Ordinal);

    [Theory]
    [InlineData(null, false, 1)]
    [InlineData(null, true, 144)]
    [InlineData(60.0, true, 60)]
    public void Without_a_clock_the_usual_one_runs(double? given, bool demo, double factor)
    {
        var options = new ControlPlaneOptions { Clock = given, Demo = demo };
        Assert.Empty(options.Problems());
        Assert.Equal(factor, options.ClockFactor);
    }
}
