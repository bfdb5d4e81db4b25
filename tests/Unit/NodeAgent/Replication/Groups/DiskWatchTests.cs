using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class DiskWatchTests
{
    private readonly DiskWatch watch = new(tickMs: 100);
    private long writes;

    [Theory]
    [InlineData(400, 0, "Healthy")]
    [InlineData(1000, 0, "Slow")]
    [InlineData(3000, 0, "Stalled")]
    [InlineData(6000, 0, "Hung")]
    [InlineData(6000, 100_000_000, "Healthy")]
    public void A_write_is_rated_by_its_duration_and_size(int ms, long bytes, string state)
    {
        Write(ms, bytes);

        Assert.Equal(state, watch.State.ToString());
    }

    [Fact]
    public void A_disk_that_takes_a_second_for_every_write_is_stalled()
    {
        Repeat(6, () => Write(1000));

        Assert.Equal(DiskState.Stalled, watch.State);
    }

    [Fact]
    public void An_occasional_late_write_never_adds_up_to_a_stall() => Repeat(50, () =>
    {
        Write(1000);
        Assert.Equal(DiskState.Slow, watch.State);
        Repeat(50, () => Write(100));
    });

    [Fact]
    public void A_stalled_disk_recovers_by_timely_writes_and_not_by_idleness()
    {
        Write(6000);
        Repeat(600, () => watch.Tick(new DiskWrite(writes, IsPending: false, 0)));
        Assert.Equal(DiskState.Stalled, watch.State);

        Repeat(50, () => Write(100));
        Assert.Equal(DiskState.Stalled, watch.State);

        Repeat(60, () => Write(100));
        Assert.Equal(DiskState.Healthy, watch.State);
    }

    private static void Repeat(int times, Action action)
    {
        for (var i = 0; i < times; i++)
        {
            action();
        }
    }

    private void Write(int ms, long bytes = 0)
    {
        writes++;
        Repeat(ms / 100, () => watch.Tick(new DiskWrite(writes, IsPending: true, bytes)));
    }
}
