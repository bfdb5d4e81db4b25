using ShardConsole.ControlPlane.Fleets.Demo;

namespace ShardConsole.Unit.ControlPlane.Fleets.Demo;

public sealed class DemoCostTests
{
    [Fact]
    public void Goes_through_both_measured_rates_and_back()
    {
        var cost = DemoCost.Through((400, 300), (2400, 100));

        Assert.Equal(300, cost.EachAt(400), 1e-6);
        Assert.Equal(100, cost.EachAt(2400), 1e-6);
        Assert.Equal(1000, cost.RequestsFor(1000 * cost.EachAt(1000) / 1000), 1e-6);
    }

    [Theory]
    [InlineData(400, 20, 2400, 25)]
    [InlineData(0, 0, 2400, 25)]
    [InlineData(400, 20, 400, 20)]
    public void Never_grows_faster_than_the_requests_and_knows_something_without_a_measurement(double quiet, double quietMicros, double busy, double busyMicros)
    {
        var cost = DemoCost.Through((quiet, quietMicros), (busy, busyMicros));

        Assert.Equal(1, cost.Exponent);
        Assert.Equal(Math.Max(1, quietMicros), cost.EachAt(5000), 1e-6);
    }
}
