using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Load.Intake;

public sealed class SaturationTests
{
    private readonly Saturation detector = new();

    [Theory]
    [InlineData(5000, "25 100 100 60", "-SS-")]
    [InlineData(4900, "96", "S")]
    [InlineData(5000, "94 94 96 93 90", "--SS-")]
    [InlineData(5000, "140 140 25 100 100", "-----")]
    [InlineData(5000, "100 120 120 100", "SS--")]
    [InlineData(5000, "120 100 120 100", "-SSS")]
    public void Saturation_follows_the_utilisation_of_the_last_five_seconds(int reportMs, string percents, string expected) =>
        Assert.Equal(expected, string.Concat(percents.Split(' ').Select(int.Parse).Select(p => Add(reportMs, p) ? 'S' : '-')));

    [Fact]
    public void A_node_that_is_busy_with_its_own_work_is_not_saturated() => Assert.False(Add(5000, 100, attributedShare: 0.4));

    [Fact]
    public void A_node_without_a_capacity_is_never_saturated() => Assert.False(Add(5000, 100, capacity: 0));

    [Fact]
    public void A_new_capacity_is_not_assumed_to_be_nominal()
    {
        Assert.False(Add(10_000, 200));
        Assert.True(Add(5000, 300, capacity: 300));
    }

    private bool Add(int reportMs, double millicores, double attributedShare = 0.9, double capacity = 100) =>
        detector.Add(new CpuReading(reportMs, millicores, attributedShare * millicores), capacity);
}
