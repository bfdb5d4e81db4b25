using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ScriptWorkTests
{
    [Theory]
    [InlineData(1, 20)]
    [InlineData(2, 1000)]
    [InlineData(3, 5000)]
    public void A_limiter_is_found_beside_a_cache_that_sends_far_more_bytes(int seed, int valueBytes)
    {
        var random = new Random(seed);
        SlotCounters[] cache =
            [.. Enumerable.Range(1, 2000).Select(s => new SlotCounters(s, 1, 2, 70, random.Next(valueBytes, 4 * valueBytes)))];

        var work = Of([new(0, 1, 0, 0, 90_000), .. cache], scripts: 5000, innerCalls: 15_000, gets: 4000);

        Assert.InRange(work.ShareOf(0), 0.9, 1);
    }

    [Fact]
    public void Queues_that_also_get_plain_commands_share_the_time_by_their_bytes()
    {
        SlotCounters[] queues = [new(0, 9, 300, 4000, 600_000), new(1, 9, 150, 2000, 300_000), new(2, 9, 150, 2000, 300_000)];

        var work = Of(queues, scripts: 2000, innerCalls: 60_000, gets: 200);

        Assert.Equal([0.5, 0.25, 0.25], work.Shares.Select(share => Math.Round(share, 2)));
    }

    [Fact]
    public void Scripts_that_use_no_key_are_blamed_on_no_slot() =>
        Assert.Equal(1, Of([new(0, 1, 4000, 128_000, 40_000)], scripts: 5000, innerCalls: 0, gets: 4000).Unplaced);

    private static ScriptWork Of(SlotCounters[] slots, long scripts, long innerCalls, long gets) => ScriptWork.Of(
        [new("evalsha", scripts, 50 * scripts), new("incr", innerCalls, innerCalls), new("get", gets, slots.Sum(slot => slot.CpuMicros))],
        slots, slots.Sum(slot => slot.BytesIn) + (100 * scripts), 0);
}
