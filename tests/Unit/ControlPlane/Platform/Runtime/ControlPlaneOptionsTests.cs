using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class ControlPlaneOptionsTests
{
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
