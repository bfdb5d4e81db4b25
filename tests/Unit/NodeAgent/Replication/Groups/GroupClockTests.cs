using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class GroupClockTests
{
    private const long Noon = 1_772_452_800_000;
    private const long Hour = 3_600_000;

    private readonly GroupClock clock = new();

    [Fact]
    public void As_long_as_the_clock_is_not_behind_only_what_was_seen_counts()
    {
        clock.Tick(Noon, Noon + 5, 0);
        clock.Tick(Noon, Noon + 105, 100);
        Assert.Equal(Noon, clock.At(Noon));
    }

    [Fact]
    public void Time_that_a_leader_was_ahead_does_not_stand_still_when_its_clock_is_put_right()
    {
        clock.Tick(Noon + Hour, Noon, 0);
        Assert.Equal(Noon + Hour, clock.At(Noon + Hour));

        // Ten seconds in turns of 100 ms, in which nobody writes.
        for (var now = 100; now <= 10_000; now += 100)
        {
            clock.Tick(Noon + Hour, Noon + now, now);
        }

        Assert.Equal(Noon + Hour + 9_000, clock.At(Noon + Hour));
    }

    [Fact]
    public void The_clock_catches_up_and_counts_again()
    {
        for (var now = 0L; now <= (10 * Hour) + 10_000; now += 1000)
        {
            clock.Tick(Noon + Hour, Noon + now, now);
        }

        Assert.Equal(Noon + Hour, clock.At(Noon + Hour));
    }

    [Fact]
    public void What_another_group_has_shown_does_not_come_again()
    {
        clock.Tick(Noon, Noon, 0);
        clock.Raise(Noon + 500);
        Assert.Equal(Noon + 500, clock.At(Noon));

        clock.Raise(Noon + 100);
        clock.Tick(Noon, Noon + 100, 100);
        Assert.Equal(Noon + 590, clock.At(Noon));
    }
}
