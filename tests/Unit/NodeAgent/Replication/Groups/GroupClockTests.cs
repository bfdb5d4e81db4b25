using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class GroupClockTests
{
    private const long Noon = 1_772_452_800_000;
    private const long Hour = 3_600_000;
    private const long NoCeiling = long.MaxValue;

    private readonly GroupClock clock = new();

    [Fact]
    public void As_long_as_the_clock_is_not_behind_only_what_was_seen_counts()
    {
        clock.Tick(Noon, Noon + 5, NoCeiling, 0);
        clock.Tick(Noon, Noon + 105, NoCeiling, 100);
        Assert.Equal(Noon, clock.At(Noon, NoCeiling));
    }

    [Fact]
    public void Time_that_a_leader_was_ahead_does_not_stand_still_when_its_clock_is_put_right()
    {
        clock.Tick(Noon + Hour, Noon, NoCeiling, 0);
        Assert.Equal(Noon + Hour, clock.At(Noon + Hour, NoCeiling));

        // Ten seconds in turns of 100 ms, in which nobody writes.
        for (var now = 100; now <= 10_000; now += 100)
        {
            clock.Tick(Noon + Hour, Noon + now, NoCeiling, now);
        }

        Assert.Equal(Noon + Hour + 9_000, clock.At(Noon + Hour, NoCeiling));
    }

    [Fact]
    public void The_clock_catches_up_and_counts_again()
    {
        for (var now = 0L; now <= (10 * Hour) + 10_000; now += 1000)
        {
            clock.Tick(Noon + Hour, Noon + now, NoCeiling, now);
        }

        Assert.Equal(Noon + Hour, clock.At(Noon + Hour, NoCeiling));
    }

    [Fact]
    public void What_another_group_has_shown_does_not_come_again()
    {
        clock.Tick(Noon, Noon, NoCeiling, 0);
        clock.Raise(Noon + 500, NoCeiling);
        Assert.Equal(Noon + 500, clock.At(Noon, NoCeiling));

        clock.Raise(Noon + 100, NoCeiling);
        clock.Tick(Noon, Noon + 100, NoCeiling, 100);
        Assert.Equal(Noon + 590, clock.At(Noon, NoCeiling));
    }

    [Fact]
    public void A_time_above_the_ceiling_is_ignored_whether_it_came_from_the_log_a_migration_or_an_own_stamp()
    {
        clock.Raise(Noon + Hour, NoCeiling);
        Assert.Equal(Noon + Hour, clock.Stamp(Noon + Hour, Noon, NoCeiling));

        Assert.Equal(Noon, clock.Stamp(Noon + Hour, Noon, Noon + 500));
        Assert.Equal(Noon + 400, clock.Stamp(Noon + 400, Noon, Noon + 500));
        Assert.Equal(Noon + 400, clock.Stamp(Noon, Noon, Noon + 500));
    }
}
