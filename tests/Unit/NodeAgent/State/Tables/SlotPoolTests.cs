using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.Unit.NodeAgent.State.Tables;

public sealed class SlotPoolTests
{
    private readonly SlotPool pool = new(4096);

    [Theory]
    [InlineData(1, 477)]
    [InlineData(478, 988)]
    [InlineData(989, 2010)]
    [InlineData(2011, 4054)]
    [InlineData(4055, 8146)]
    [InlineData(120_000, 4054 + (32 * 4092))]
    [InlineData(17_000_000, 4054 + (5120 * 4092))]
    public void A_place_holds_what_it_is_for_and_wastes_at_most_a_quarter(int bytes, int capacity)
    {
        Assert.Equal(capacity, pool.CapacityFor(bytes));
        Assert.Equal(capacity, pool.CapacityFor(capacity));
    }

    [Fact]
    public void A_free_place_of_the_size_is_taken_again_and_the_next_larger_one_too()
    {
        var (small, capacity, isNew) = pool.Take(300);
        Assert.True(isNew);
        Assert.NotEqual(small, pool.Take(300).Id);
        pool.Give(small, capacity);
        Assert.Equal((small, capacity, false), pool.Take(200));

        pool.Give(9, 988);
        Assert.True(pool.Take(100).IsNew is false && pool.Take(100).IsNew);
        pool.Give(10, 2010);
        Assert.Equal(11, pool.Take(100).Id);
    }

    [Fact]
    public void Surplus_is_what_is_free_over_the_limit_the_most_frequent_size_first()
    {
        pool.Give(1, 477);
        pool.Give(2, 2010);
        pool.Give(3, 477);
        Assert.Equal((2, 2010), pool.TakeSurplus(1000));
        Assert.Null(pool.TakeSurplus(1000));
        Assert.Equal(954, pool.FreeBytes);
    }
}
