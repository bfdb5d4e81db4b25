using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class PlanTimetableTests
{
    private const int Passed = 20;
    // The whole day is planned for at once, so that nothing but the timetable decides on a start.
    private static readonly PlanningOptions Options = new() { SoonFirst = false };

    // s-01 passes its threshold from nine hours ahead on; the fleet's load is lowest five hours ahead.
    private static ClusterCase Case(int bytes = 1_000_000, int capacity = 1000) => new ClusterCase
    {
        Nodes = 3, Shards = 3, CpuMillicores = capacity, MeasuredRatio = 0.6, Shape = k => k == 16 ? 0.2 : k < Passed ? 0.6 : 1, Bytes = [.. Enumerable.Repeat((long)bytes, 8)],
    }.With(1, 30, 30, 30, 30, 30).With(2, 10).With(3, 10, 5);

    private static DateTimeOffset At(int step) => ClusterCase.Now.AddHours(step - 11);

    [Fact]
    public void The_moves_for_one_deadline_begin_together_in_the_trough() => Assert.Equal(
        [At(16), At(16), At(16)], Worded.Run(Case(bytes: 120_000_000).Plan(), Options).Plan!.Moves.Select(m => m.StartAt!.Value));

    [Fact]
    public void What_takes_long_begins_early_enough_to_be_done_before_the_limit_is_passed()
    {
        // Two moves of 2 h 47 min at 12 MB/s, with half as much in reserve: the trough, four hours before, is too late.
        var plan = Worded.Run(Case().Plan() with { SegmentBytes = [.. Enumerable.Repeat(120_000_000_000L, 8)] }, Options with { MaxBytes = long.MaxValue / 2, MaxMoves = 2 }).Plan!;

        Assert.Equal([ClusterCase.Now.AddMinutes(20), ClusterCase.Now.AddMinutes(20)], plan.Moves.Select(m => m.StartAt!.Value));
    }

    [Fact]
    public void A_lower_limit_of_a_node_lets_moves_begin_earlier()
    {
        // 2 h 47 min each at 12 MB/s, as it is above.
        var slow = Case().Plan() with { SegmentBytes = [.. Enumerable.Repeat(60_000_000_000L, 8)], NodeBytesPerSecond = 6_000_000 };
        var plan = Worded.Run(slow, Options with { MaxBytes = long.MaxValue / 2, MaxMoves = 2 }).Plan!;

        Assert.Equal([ClusterCase.Now.AddMinutes(20), ClusterCase.Now.AddMinutes(20)], plan.Moves.Select(m => m.StartAt!.Value));
    }

    [Fact]
    public void Copying_that_would_push_its_node_over_the_limit_waits_for_room()
    {
        // Two troughs as good as each other; in the first n1 carries 30 of 147 mcore, in the second 29.7, and copying costs 117.2.
        var input = new ClusterCase
        {
            Nodes = 3, Shards = 3, CpuMillicores = 210, MeasuredRatio = 0.6, Shape = k => k == 13 ? 0.2 : k == 16 ? 0.198 : k < Passed ? 0.6 : 0.95,
        }.With(1, 30, 30, 30, 30, 30).With(2, 10).With(3, 10, 5).Plan();
        DateTimeOffset First(double copying) => Worded.Run(input, Options with { CopyMillisecondsPerMegabyte = copying / 12 }).Plan!.Moves[0].StartAt!.Value;

        Assert.Equal(At(13), First(0));
        Assert.Equal(At(16), First(117.2));
    }

    [Fact]
    public void What_passes_its_limit_soon_waits_as_long_as_there_is_room_for_copying()
    {
        // s-01 passes its threshold in two hours; an hour before n1 carries 96 of 147 mcore, and 90 until then but for a trough in 25 minutes.
        var input = new ClusterCase
        {
            Nodes = 3, Shards = 3, CpuMillicores = 210, MeasuredRatio = 0.6, Shape = k => k == 5 ? 0.2 : k < 12 ? 0.6 : k == 12 ? 0.64 : 0.95,
        }.With(1, 30, 30, 30, 30, 30).With(2, 10).With(3, 10, 5).Plan();
        DateTimeOffset First(double copying) => Worded.Run(input, Options with { CopyMillisecondsPerMegabyte = copying / 12 }).Plan!.Moves[0].StartAt!.Value;

        Assert.Equal(At(12), First(0));
        Assert.Equal(ClusterCase.Now.AddMinutes(55), First(55));
    }

    [Fact]
    public void A_freeze_over_the_trough_is_kept_and_the_plan_is_still_done_in_time()
    {
        var frozen = new FrozenTime(At(12), At(19));

        var plan = Worded.Run(Case().Plan() with { Frozen = [frozen] }, Options).Plan!;

        Assert.All(plan.Moves, m => Assert.True(m.StartAt < frozen.Start || (m.StartAt >= frozen.End && m.StartAt < At(Passed)), $"{m.StartAt:u}"));
    }

    [Fact]
    public void What_is_passed_already_begins_now_and_reactive_moves_have_no_start_of_their_own()
    {
        var over = new ClusterCase { Nodes = 2 }.With(1, 60, 60, 20).With(2, 10).Plan();
        var measured = new ClusterCase { Nodes = 2, HasForecast = false }.With(1, 60, 60, 20).With(2, 10).Plan();

        Assert.All(Worded.Run(over, Options).Plan!.Moves, m => Assert.Equal(ClusterCase.Now, m.StartAt));
        Assert.All(Worded.Run(measured, Options).Plan!.Moves, m => Assert.Null(m.StartAt));
    }

    [Fact]
    public void The_hash_covers_the_start_and_a_plan_without_starts_keeps_its_hash()
    {
        var plan = Worded.Run(Case().Plan(), Options).Plan!;
        Plan With(DateTimeOffset? start) => new(plan.Kind, plan.MadeAt, plan.Epoch, plan.Reason, [.. plan.Moves.Select(m => m with { StartAt = start })], plan.Preconditions);

        Assert.NotEqual(With(null).Hash, With(At(3)).Hash);
        Assert.NotEqual(With(At(4)).Hash, With(At(3)).Hash);
        Assert.Equal(With(At(3)).Hash, With(At(3)).Hash);
    }
}
