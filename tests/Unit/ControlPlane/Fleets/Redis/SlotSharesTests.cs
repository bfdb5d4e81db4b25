using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class SlotSharesTests
{
    [Fact]
    public void The_CPU_outside_commands_goes_mostly_to_the_slot_with_many_requests()
    {
        // Each takes half a second: 60,000 GETs with 6 % of it inside the command, and 8,000 LRANGEs with 78 %.
        SlotCounters[] slots = [new(1, 1, 30_000, 60_000 * 35, 60_000 * 100), new(2, 1, 390_000, 8000 * 50, 8000 * 5000)];

        var uses = SlotShares.Measured(slots, 1_000_000);

        Assert.Equal(1_000_000, uses.Sum(u => u.CpuMicros), 1.0);
        Assert.InRange(uses[0].CpuMicros, 420_000, 580_000);
    }

    [Fact]
    public void Swollen_command_time_is_scaled_down_to_the_servers_CPU() => Assert.Equal(
        [75.0, 25.0], SlotShares.Measured([new(1, 1, 3000, 35, 5), new(2, 1, 1000, 35, 5)], 100).Select(u => Math.Round(u.CpuMicros)));

    [Fact]
    public void A_script_that_counts_only_bytes_out_gets_its_CPU() =>
        Assert.Equal(90_000, SlotShares.Measured([new(1, 1, 0, 0, 40_000), new(2, 1, 0, 0, 0)], 90_000)[0].CpuMicros, 1.0);

    [Fact]
    public void An_idle_servers_CPU_is_not_charged_to_a_single_request() =>
        Assert.InRange(SlotShares.Measured([new(1, 1, 1, 35, 5)], 20_000)[0].CpuMicros, 1, 300);

    [Fact]
    public void Without_statistics_the_totals_follow_the_weights() => Assert.Equal(
        [new SlotUse(1, 750, 75, 15), new SlotUse(2, 250, 25, 5)],
        SlotShares.Estimated([new(1, 3, 0, 0, 0), new(2, 1, 0, 0, 0)], slot => slot.Keys, new SlotUse(0, 1000, 100, 20), 100, 0));

    [Theory]
    [InlineData(0, 20_000)]
    [InlineData(130_000, 140_000)]
    public void Without_statistics_slow_commands_are_still_the_slots_load(double inside, double charged) => Assert.Equal(
        charged, SlotShares.Estimated([new(1, 3, 0, 0, 0)], slot => slot.Keys, new SlotUse(0, 140_000, 0, 0), 100, inside)[0].CpuMicros);
}
