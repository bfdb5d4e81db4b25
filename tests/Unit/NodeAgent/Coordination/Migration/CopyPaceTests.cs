using ShardConsole.NodeAgent.Coordination.Migration;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

/// <summary>The pace of a copy, against nodes on paper: what clients wait follows from how fast is copied, and from much else.</summary>
public sealed class CopyPaceTests
{
    private const long Some = 2 * CopyPace.Least;
    private const long Disk = 6 * Some;
    private const int Before = 30;

    private readonly CopyPace pace = new();

    [Fact]
    public void One_second_in_which_clients_wait_a_little_too_long_changes_nothing_and_the_next_cuts_by_less_than_half()
    {
        Run(Before, _ => 2000, demand: 0);

        Assert.Equal([Disk, Disk, (long)(0.7 * Disk)], Run(3, _ => 10_000).Rates);
    }

    [Fact]
    public void It_settles_where_clients_wait_as_long_as_they_may_and_copies_on()
    {
        Run(Before, _ => 2000, demand: 0);
        var (rates, waits) = Run(120, r => 2000 + (r * 20_000 / Disk));

        // 5 ms are reached at 0.9 of it.
        Assert.InRange(rates[60..].Average(), 0.5 * Some, 1.6 * Some);
        Assert.InRange(waits[60..].Average(), 3000, 7500);
    }

    [Fact]
    public void A_limit_far_above_what_is_copied_is_no_head_start()
    {
        Run(Before, _ => 2000, demand: 0);
        var (rates, _) = Run(3, r => r > 5 * Some ? 50_000 : 3000);

        Assert.Equal([Disk, Disk / 2], rates[..2]);
    }

    [Fact]
    public void A_limit_that_clients_cannot_keep_without_a_copy_either_does_not_stop_it()
    {
        Run(Before, _ => 13_000, demand: 0);
        var (rates, _) = Run(60, _ => 13_000, guard: 5000);

        Assert.Equal(Disk, rates.Average());
    }

    [Fact]
    public void Load_that_rises_while_it_copies_is_told_from_the_copy_and_then_it_goes_on()
    {
        Run(Before, _ => 4000, demand: 0);
        var (rates, _) = Run(120, _ => 30_000);

        Assert.True(rates[..20].Min() < Some, "It makes way first.");
        Assert.True(rates[80..].Min() > 0.9 * Disk, "They wait as long without it.");
    }

    [Fact]
    public void When_clients_wait_no_more_it_is_soon_as_fast_as_before()
    {
        Run(Before, _ => 2000, demand: 0);
        Run(15, _ => 30_000);
        var (rates, _) = Run(40, _ => 2000);

        Assert.True(rates[0] < Some);
        Assert.Equal(Disk, rates[30]);
    }

    [Fact]
    public void A_disk_that_stands_still_now_and_then_costs_little()
    {
        Run(Before, _ => 4000, demand: 0);
        var second = 0;
        var (rates, _) = Run(100, _ => ++second % 16 == 0 ? 300_000 : 4000);

        Assert.True(rates.Average() > 0.8 * Disk, $"{rates.Average()}");
    }

    [Fact]
    public void Seconds_between_two_segments_are_not_taken_for_the_speed_of_the_copy()
    {
        Run(Before, _ => 2000, demand: 0);
        for (var i = 0; i < 20; i++)
        {
            Run(1, _ => 2000, demand: 10_000);
            Run(1, r => r > 3 * Some ? 20_000 : 3000);
        }

        Assert.InRange(pace.BytesPerSecond, 1.4 * Some, 3.6 * Some);
    }

    [Fact]
    public void It_never_stops_altogether_and_one_bad_second_in_which_little_was_copied_changes_nothing()
    {
        pace.Look(100_000, othersWait: false, 0, CopyPace.Least);
        Assert.Equal(long.MaxValue, pace.BytesPerSecond);

        Run(10, _ => 100_000);
        Assert.Equal(CopyPace.Least, pace.BytesPerSecond);
    }

    [Fact]
    public void Clients_of_the_target_count_like_its_own()
    {
        pace.Look(1000, othersWait: true, 0, Disk);
        Assert.Equal(long.MaxValue, pace.BytesPerSecond);
        pace.Look(1000, othersWait: true, 0, Disk);

        Assert.Equal(((long)(0.7 * Disk), false), (pace.BytesPerSecond, pace.ClientsWait));
    }

    [Fact]
    public void Buckets_under_way_in_all_streams_share_one_window_and_what_is_given_up_frees_it()
    {
        var budget = new CopyBudget(1_000_000, 0, windowBytes: 1000);
        budget.Send(999);
        Assert.True(budget.HasRoom);
        budget.Send(500);
        Assert.False(budget.HasRoom);
        budget.Land(500);
        Assert.Equal((999, true), (budget.UnderWay, budget.HasRoom));
    }

    /// <summary>So many seconds of a node that copies what it may, as fast as its disk, and whose clients wait as <paramref name="waits"/> says for a rate.</summary>
    private (List<long> Rates, List<long> Waits) Run(int seconds, Func<long, long> waits, long guard = 0, long demand = Disk)
    {
        var (rates, waited) = (new List<long>(), new List<long>());
        for (var i = 0; i < seconds; i++)
        {
            var copied = Math.Min(demand, pace.BytesPerSecond);
            var p99 = waits(copied);
            pace.Look(p99, othersWait: false, guard, copied);
            rates.Add(copied);
            waited.Add(p99);
        }

        return (rates, waited);
    }
}
