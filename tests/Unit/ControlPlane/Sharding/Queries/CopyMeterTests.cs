using ShardConsole.ControlPlane.Sharding.Queries;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

public sealed class CopyMeterTests
{
    private readonly CopyMeter meter = new();

    [Fact]
    public void A_segment_that_is_copied_between_two_samples_counts_once()
    {
        double[] rates = [Sample(0, 0), Sample(2, 64_000), Sample(4, 64_000)];

        Assert.Equal([0, 32_000, 0], rates);
    }

    [Fact]
    public void Bytes_copied_before_the_first_sample_and_a_restarted_copy_add_nothing()
    {
        double[] rates = [Sample(0, 64_000), Sample(2, 0)];

        Assert.Equal([0, 0], rates);
    }

    private double Sample(int second, long copied) => meter.Sample(
        [new MigrationStatus(7, "h", 1, default, default, default, MigrationPhase.Shadowing, false, 0, copied, 0, 64_000, 0, 0, 0, [])],
        DateTimeOffset.UnixEpoch.AddSeconds(second));
}
