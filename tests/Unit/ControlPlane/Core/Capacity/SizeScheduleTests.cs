using ShardConsole.ControlPlane.Core.Capacity;

namespace ShardConsole.Unit.ControlPlane.Core.Capacity;

public sealed class SizeScheduleTests
{
    private static readonly DateTimeOffset Zero = new(2026, 3, 4, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(15);

    [Theory]
    [InlineData(250, new float[0], 3)]
    [InlineData(300, new float[0], 3)]
    [InlineData(301, new float[0], 4)]
    [InlineData(240, new[] { 0.25f, 0.25f, 0.25f, 0.25f }, 4)]
    [InlineData(950, new[] { 0.9f }, 2)]
    public void The_need_counts_segments_that_cannot_be_split(double total, float[] shares, int primaries) =>
        Assert.Equal(primaries, new Demand(CapacityLimit.Cpu, 100, total) { Shares = shares }.Primaries());

    [Fact]
    public void Margins_and_followers_add_to_the_need()
    {
        var demand = new Demand(CapacityLimit.Cpu, 100, 400);

        Assert.Equal(
            [5, 6, 6],
            new[] { demand with { SharedMargin = 0.2 }, demand with { OwnMargin = 0.2 }, demand with { Followers = 0.5 } }.Select(
                d => d.Primaries()));
    }

    [Theory]
    [InlineData(100, 100, 3, "Minimum")]
    [InlineData(450, 100, 5, "Cpu")]
    [InlineData(450, 550, 6, "Memory")]
    public void The_scarcest_resource_is_named(double cpu, double memory, int primaries, string limit) => Assert.Equal(
        new Need(primaries, Enum.Parse<CapacityLimit>(limit)),
        new StepDemand(Zero, Step, [new(CapacityLimit.Cpu, 100, cpu), new(CapacityLimit.Memory, 100, memory)]).Need(3));

    [Theory]
    [InlineData("a scale-out starts a lead time early", "333333666633333333", "333336666633333333")]
    [InlineData("a short dip is not worth two resizes", "666633666633333333", "666666666633333333", 6)]
    [InlineData("a steep ramp is one resize", "333456777777777777", "337777777777777777")]
    [InlineData("the maximum is hard", "333399999999999999", "333555555555555555", 3, 5)]
    [InlineData("a cluster above the maximum keeps what it needs", "777777777777777777", "777777777777777777", 7, 5)]
    public void The_day_is_planned_as_a_whole(string rule, string needs, string sizes, int present = 3, int maximum = 32) => Assert.Equal(
        $"{rule}: {sizes}", $"{rule}: {string.Concat(SizeSchedule.Of(Steps(needs), new(present, 3, maximum, Step)).Sizes)}");

    [Fact]
    public void No_scale_in_starts_before_its_time()
    {
        var schedule = SizeSchedule.Of(Steps("333333333333333333"), new(6, 3, 32, Step) { ShrinksFrom = Zero.AddHours(1) });

        Assert.Equal([new SizeChange(Zero.AddHours(1), Zero.AddHours(4.5), 6, 3)], schedule.Changes);
    }

    [Theory]
    [InlineData(412, 0)]
    [InlineData(425, 1)]
    public void A_size_is_kept_while_it_is_barely_exceeded(double total, int changes) => Assert.Equal(
        changes, SizeSchedule.Of([new(Zero, Step, [new(CapacityLimit.Cpu, 100, total)])], new(4, 3, 32, Step)).Changes.Count());

    private static List<StepDemand> Steps(string needs) =>
        [.. needs.Select((need, k) => new StepDemand(Zero + (k * Step), Step, [new(CapacityLimit.Cpu, 100, (100 * (need - '0')) - 10)]))];
}
